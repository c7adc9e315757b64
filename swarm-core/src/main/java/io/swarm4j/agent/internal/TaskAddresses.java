package io.swarm4j.agent.internal;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.UnavailableException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the addresses at which a task listens and reaches other tasks, for runtimes whose tasks
 * share the host's network stack.
 */
public final class TaskAddresses {
  private static final Ip LOCALHOST = Ip.v4(127, 0, 0, 1);

  private TaskAddresses() {}

  /**
   * Returns the addresses on this machine to which the task can bind, in the order of its networks.
   * Returns only 127.0.0.1 if the task has no such address of its own.
   */
  public static List<InetAddress> of(TaskContext context) {
    PortMap shared = sharedBy(context);
    if (shared != null) {
      return List.of(shared.machine());
    }
    List<InetAddress> own =
        context.task().attachments().stream()
            .map(Attachment::address)
            .filter(context.names()::isLocal)
            .map(Ip::toInetAddress)
            .toList();
    return own.isEmpty() ? List.of(LOCALHOST.toInetAddress()) : own;
  }

  /**
   * Returns the address that the task's status should report, so that load balancers can reach the
   * task. This is the task's first address, unless that is a loopback address. A task has a
   * routable address, for example, in a swarm that also runs containers.
   *
   * <p>Returns null for a loopback address, because load balancers do not need the status to find
   * such a task.
   *
   * @since 0.3.0
   */
  public static @Nullable Ip routed(TaskContext context) {
    InetAddress first = first(context);
    return first.isLoopbackAddress() ? null : Ip.of(first);
  }

  /**
   * Returns the map from the ports of tasks to the ports of this machine. The map is used when
   * tasks share 127.0.0.1 instead of having their own addresses. Returns null if this task does not
   * share that address.
   *
   * @since 0.2.0
   */
  public static @Nullable PortMap sharedBy(TaskContext context) {
    return context.task().attachments().isEmpty() ? null : context.names().ports();
  }

  /**
   * Returns the addresses that the swarm has assigned to the task, whether or not the task can bind
   * to them.
   *
   * @since 0.2.0
   */
  public static List<Ip> assigned(TaskContext context) {
    return context.task().attachments().stream().map(Attachment::address).toList();
  }

  /**
   * Returns the socket address on this machine that corresponds to the task's own {@code port}.
   *
   * @since 0.2.0
   */
  public static InetSocketAddress own(TaskContext context, int port) {
    PortMap shared = sharedBy(context);
    InetSocketAddress elsewhere =
        shared == null ? null : shared.find(assigned(context).getFirst(), port);
    return elsewhere == null ? new InetSocketAddress(first(context), port) : elsewhere;
  }

  /**
   * Returns the socket address to which the task must connect in order to reach {@code port} on one
   * of {@code addresses}. If all tasks share 127.0.0.1, the port is translated to the port of this
   * machine on which the destination really listens.
   *
   * @param addresses the addresses that {@link #resolve} has returned for the destination
   * @throws ConnectException if ports are translated, and no task or service listens on that port
   *     of the destination
   * @since 0.2.0
   */
  public static InetSocketAddress reach(TaskContext context, List<InetAddress> addresses, int port)
      throws ConnectException {
    PortMap shared = sharedBy(context);
    InetAddress first = addresses.getFirst();
    if (shared == null) {
      return new InetSocketAddress(first, port);
    }
    if (first.equals(shared.machine())) {
      return own(context, port);
    }
    for (InetAddress address : addresses) {
      InetSocketAddress found = shared.find(Ip.of(address), port);
      if (found != null) {
        return found;
      }
    }
    if (first.isLoopbackAddress()) {
      throw new ConnectException(
          "no program listens on port " + port + " of " + first.getHostAddress());
    }
    return new InetSocketAddress(first, port);
  }

  /** Returns the first address on this machine to which the task can bind. See {@link #of}. */
  public static InetAddress first(TaskContext context) {
    return of(context).getFirst();
  }

  /**
   * Resolves a host name from the task's point of view. The swarm's names are tried first, then
   * {@code localhost}, which means the task itself, and finally IP literals. External DNS is not
   * queried.
   *
   * @throws UnknownHostException if the name is unknown, or no manager is reachable to resolve it
   */
  public static List<InetAddress> resolve(TaskContext context, String host)
      throws UnknownHostException {
    List<Ip> found = find(context, host);
    if (!found.isEmpty()) {
      return found.stream().map(Ip::toInetAddress).toList();
    }
    if (host.equals("localhost")) {
      return List.of(first(context));
    }
    if (host.matches("[0-9.]+") || host.contains(":")) {
      // The host is an IP literal, so this does not query DNS.
      return List.of(InetAddress.getByName(host));
    }
    throw new UnknownHostException(
        host
            + ": no such name on the networks of task "
            + context.name()
            + "; check the name, and attach both services to the same network");
  }

  private static List<Ip> find(TaskContext context, String host) throws UnknownHostException {
    try {
      return context
          .names()
          .resolve(host, context.task().attachments().stream().map(Attachment::network).toList());
    } catch (UnavailableException silent) {
      throw new UnknownHostException(
          host
              + ": the name cannot be resolved because no manager is reachable: "
              + silent.getMessage());
    }
  }
}
