package io.swarm4j.agent.jvm;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.Relays;
import io.swarm4j.agent.internal.TaskAddresses;
import io.swarm4j.model.Ip;
import io.swarm4j.model.TaskId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the addresses at which a task reaches other tasks. If fault injection is enabled, the
 * connections are routed through a relay.
 */
final class Peers {
  private final TaskContext context;
  private final TaskId task;
  private final @Nullable Relays relays;

  /**
   * Counts lookups in order to rotate the returned addresses, because clients usually take the
   * first address of a name.
   */
  private final AtomicInteger lookups = new AtomicInteger();

  Peers(TaskContext context) {
    this.context = context;
    this.task = context.task().id();
    this.relays = context.names() instanceof Relays present ? present : null;
    if (relays != null) {
      relays.covers(task);
    }
  }

  /** Implements {@link JvmTask#resolveAll}. */
  List<InetAddress> resolve(String host) throws UnknownHostException {
    List<InetAddress> found = lookUp(host);
    if (relays != null && !TaskAddresses.of(context).containsAll(found)) {
      relays.resolved(task);
    }
    return found;
  }

  /** Implements {@link JvmTask#reach}. */
  InetSocketAddress reach(String host, int port) throws IOException {
    List<InetAddress> found = lookUp(host);
    InetSocketAddress relay = relays == null ? null : relays.streams(task, choose(found, port));
    return relay != null ? relay : TaskAddresses.reach(context, found, port);
  }

  /**
   * Returns the socket address at which this task can connect to a port of {@code host}. The caller
   * must connect immediately, and only once. {@link #reach} returns an address that can be reused.
   */
  InetSocketAddress forOneConnection(String host, int port) throws IOException {
    List<InetAddress> found = lookUp(host);
    InetSocketAddress relay = relays == null ? null : relays.connect(task, choose(found, port));
    return relay != null ? relay : TaskAddresses.reach(context, found, port);
  }

  private List<InetAddress> lookUp(String host) throws UnknownHostException {
    List<InetAddress> found = new ArrayList<>(TaskAddresses.resolve(context, host));
    Collections.rotate(found, -lookups.getAndIncrement());
    return found;
  }

  /**
   * Chooses one of the addresses to which a host name has resolved. An address is preferred if the
   * port is known to be open on it. Otherwise the first address is chosen.
   */
  private InetSocketAddress choose(List<InetAddress> addresses, int port) {
    PortMap shared = TaskAddresses.sharedBy(context);
    InetAddress chosen =
        addresses.stream()
            .filter(address -> shared == null || shared.find(Ip.of(address), port) != null)
            .findFirst()
            .orElse(addresses.getFirst());
    return new InetSocketAddress(chosen, port);
  }
}
