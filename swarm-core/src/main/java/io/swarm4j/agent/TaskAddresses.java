package io.swarm4j.agent;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.UnavailableException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The addresses on which a task that shares the host's network stack can listen. */
public final class TaskAddresses {
  private static final Ip LOCALHOST = Ip.v4(127, 0, 0, 1);

  private TaskAddresses() {}

  /**
   * The task's addresses on this machine, in the order of its networks; 127.0.0.1 if it has none.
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
   * The address that a task's status names for balancers: its first one if that is routed, as in a
   * swarm with containers. Null for a loopback address, which they take by themselves.
   */
  public static @Nullable Ip routed(TaskContext context) {
    InetAddress first = first(context);
    return first.isLoopbackAddress() ? null : Ip.of(first);
  }

  /** Where ports are if the task shares its address with others; null if it does not. */
  public static @Nullable PortMap sharedBy(TaskContext context) {
    return context.task().attachments().isEmpty() ? null : context.names().ports();
  }

  /** The addresses that the task has within the swarm, whether it can listen on them or not. */
  public static List<Ip> assigned(TaskContext context) {
    return context.task().attachments().stream().map(Attachment::address).toList();
  }

  /** Where the task listens when it listens on {@code port}. */
  public static InetSocketAddress own(TaskContext context, int port) {
    PortMap shared = sharedBy(context);
    InetSocketAddress elsewhere =
        shared == null ? null : shared.find(assigned(context).get(0), port);
    return elsewhere == null ? new InetSocketAddress(first(context), port) : elsewhere;
  }

  /**
   * Where the task reaches {@code port} of one of {@code addresses}.
   *
   * @param addresses what {@link #resolve} has found
   * @throws ConnectException if nothing in the swarm listens there, as far as that is known
   */
  public static InetSocketAddress reach(TaskContext context, List<InetAddress> addresses, int port)
      throws ConnectException {
    PortMap shared = sharedBy(context);
    InetAddress first = addresses.get(0);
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

  /** The first of {@link #of}. */
  public static InetAddress first(TaskContext context) {
    return of(context).get(0);
  }

  /**
   * The addresses behind {@code host} as the task sees them: names of the swarm first, then {@code
   * localhost}, which is the task itself, and literal addresses.
   *
   * @throws UnknownHostException if the name is unknown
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
      return List.of(InetAddress.getByName(host)); // a literal: no look-up leaves the swarm
    }
    throw new UnknownHostException(
        host + ": no such name on the networks of task " + context.name());
  }

  private static List<Ip> find(TaskContext context, String host) throws UnknownHostException {
    try {
      return context
          .names()
          .resolve(host, context.task().attachments().stream().map(Attachment::network).toList());
    } catch (UnavailableException silent) {
      throw new UnknownHostException(host + ": no manager can be asked: " + silent.getMessage());
    }
  }
}
