package io.swarm4j.internal.runtime;

import io.swarm4j.model.Ip;
import io.swarm4j.model.TaskId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Applies injected network faults to the IP packets between containers, and between a container and
 * the application. While no fault concerns the two sides, their packets stay on the engine's
 * network. Otherwise the packets are diverted through this JVM. Implementations are thread-safe.
 */
public interface PacketFaults {

  /** The network namespace of a container. */
  interface Namespace {
    /** Returns the namespace's IPv4 address on each network of the engine, by network name. */
    Map<String, Ip> addresses();

    /**
     * Diverts the packets for the given peers to {@code receiver}, and stops diverting all other
     * packets. This method blocks until the change is in force.
     *
     * @param sourceByPeer maps the address of each peer to this namespace's address on that network
     * @param receiver receives each diverted packet, and must not block
     */
    void divert(Map<Ip, Ip> sourceByPeer, Consumer<byte[]> receiver) throws IOException;

    /**
     * Returns the gateways of the namespace's networks, and the addresses of names such as {@code
     * host.docker.internal}, which the engine may translate to the test's machine. This method
     * blocks.
     */
    Set<Ip> hostAddresses() throws IOException;

    /**
     * Diverts the packets from and to the given peers outside the engine, and stops diverting those
     * of all other such peers. A packet continues on its way when it is {@linkplain #deliver
     * delivered}. Queries to a name server are spared. This method blocks.
     *
     * @param receiver receives each diverted packet, and must not block
     */
    void divertOutside(Set<Ip> peers, Consumer<byte[]> receiver) throws IOException;

    /** Passes a packet to the namespace as if it had arrived there. This method does not block. */
    void deliver(byte[] packet);

    /**
     * Returns the open TCP connections of the namespace that can be diverted. This method blocks.
     */
    List<Connection> connections() throws IOException;
  }

  /** The two ends of a socket, as the namespace that owns the socket sees them. */
  record Connection(InetSocketAddress local, InetSocketAddress remote) {}

  /**
   * Attributes the traffic of a namespace to a task, and blocks until the current faults are in
   * force for the task. Call this method before the task starts. A later call for the same
   * namespace replaces the task.
   *
   * @throws io.swarm4j.model.ConflictException if a current fault cannot be applied
   */
  void attach(TaskId task, Namespace namespace);

  /**
   * Records that a task uses the namespace of another task, and has no addresses of its own. This
   * method blocks until the current faults are in force for the task.
   */
  void share(TaskId task, Namespace namespace);

  /** Forgets a namespace that no longer exists. This method blocks. */
  void detach(Namespace namespace);
}
