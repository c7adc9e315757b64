package io.swarm4j;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Injects network and process faults into a real swarm, for tests. Obtain an instance from {@link
 * Swarm#faults()} of a swarm that was started with {@link Swarm.Builder#faults faults(true)}, or as
 * a parameter of a JUnit {@code SwarmTest}.
 *
 * <pre>{@code
 * Faults faults = swarm.faults();
 * try (Faults.Active cut = faults.partition(List.of("w1"), List.of("m1", "w2"))) {
 *   // Node w1 cannot reach the other nodes inside this block.
 * }
 * try (Faults.Active slow = faults.between("gateway", "orders").latency(Duration.ofMillis(300))) {
 *   // Each round trip between the two services takes 600 ms longer.
 * }
 * }</pre>
 *
 * <p>A fault is in effect when its method returns, and lasts until it is closed. A network fault
 * affects open connections, new connections and datagrams, whether they go directly to a task, to a
 * virtual address or through a published port. A fault between nodes also affects heartbeats, task
 * assignments and the replication of the managers' log. The faults have the same names as those
 * that {@link io.swarm4j.sim.InjectedFault} offers for a simulated swarm.
 *
 * <p>The target of a fault is the name of a node ({@code w1}), a service ({@code shop_orders}, or
 * {@code orders} if only one stack has such a service) or a slot ({@code orders.2}). The target of
 * a network fault or an outage includes tasks that start later. If a node and a service have the
 * same name, write {@code node:name} or {@code service:name}.
 *
 * <p>All methods throw {@link io.swarm4j.model.NotFoundException} for an unknown name. They throw
 * {@link io.swarm4j.model.ConflictException} for an ambiguous name, and for a fault that cannot be
 * enforced on a task, such as a partition that a native program could bypass. A rejected fault
 * changes nothing. An interrupt does not abort a method. The method completes, and the thread keeps
 * its interrupt status.
 *
 * <p>Implementations are thread-safe. See {@code docs/faults.md} in the manual.
 *
 * @since 0.3.0
 */
public interface Faults {
  /**
   * The name that stands for all clients outside the swarm, such as an application in the test's
   * JVM. It matches every connection to a published port on any node, unless a task has opened the
   * connection. It also matches the traffic between the test's machine, or the engine's host, and
   * the own address of a {@linkplain Swarm.Builder#containers container}.
   *
   * <pre>{@code
   * try (var cut = swarm.faults().between(Faults.APPLICATION, "postgres").partition()) {
   *   // Calls from the test to PostgreSQL hang until their timeout.
   * }
   * }</pre>
   *
   * <p>The other side of the fault must publish a port or be a container, unless the {@link #proxy}
   * is open. Otherwise the fault is refused.
   *
   * @since 0.5.0
   */
  String APPLICATION = "@application";

  /**
   * Blocks all traffic between two groups. The traffic is dropped silently, without a reset.
   * Connection attempts time out, datagrams are lost, and open connections stall and then resume
   * when the fault ends.
   *
   * @param some the names of the nodes, services or slots on one side
   * @param others the names of the nodes, services or slots on the other side
   * @return the fault, which ends when it is closed
   * @throws io.swarm4j.model.InvalidSpecException if a group is empty, or if a name is in both
   *     groups
   */
  Active partition(List<String> some, List<String> others);

  /**
   * Blocks all traffic between a node, service or slot and everything else, as a {@linkplain
   * #partition partition} does.
   *
   * @param name the name of the node, service or slot
   * @return the fault, which ends when it is closed
   */
  Active isolation(String name);

  /**
   * Blocks the traffic in one direction. Open connections still carry data in the opposite
   * direction. No new connection can be established, because a handshake needs both directions.
   *
   * @param from the name of the node, service or slot whose outgoing traffic is blocked
   * @param to the name of the node, service or slot that no longer receives this traffic
   * @return the fault, which ends when it is closed
   */
  Active cut(String from, String to);

  /**
   * Blocks all outgoing traffic of a node, service or slot, as a {@linkplain #cut one-way cut}
   * does.
   *
   * @param name the name of the node, service or slot
   * @return the fault, which ends when it is closed
   */
  Active muteness(String name);

  /**
   * Blocks all incoming traffic of a node, service or slot, as a {@linkplain #cut one-way cut}
   * does.
   *
   * @param name the name of the node, service or slot
   * @return the fault, which ends when it is closed
   */
  Active deafness(String name);

  /**
   * Selects the traffic between two nodes, services or slots, so that a fault can be injected into
   * it. It does not matter which side has opened a connection. If both names are the same service,
   * the traffic among the tasks of that service is selected.
   *
   * @param one the name of the node, service or slot on one side
   * @param other the name of the node, service or slot on the other side
   * @return the link between the two sides, which has no fault yet
   */
  Link between(String one, String other);

  /**
   * Suspends the processes of a slot or service, as a long garbage collection pause would. For a
   * node, this suspends all its tasks, its agent and its manager.
   *
   * @param name the name of the node, service or slot
   * @return the fault, which resumes the processes when it is closed
   * @throws io.swarm4j.model.ConflictException if the service or slot has no running task, or if a
   *     task is Java code in this JVM, whose threads cannot be suspended
   */
  Active freeze(String name);

  /**
   * Kills the running tasks of a slot or service, or the agent and manager of a node.
   *
   * <p>The swarm replaces killed tasks as it does after any crash. If the managers are reachable,
   * they already know that the tasks have ended when this method returns. When a node is killed,
   * its tasks keep running, and a new agent takes them over when the fault ends.
   *
   * @param name the name of the node, service or slot
   * @return the fault; closing it restarts a killed node, and has no effect for killed tasks
   * @throws io.swarm4j.model.ConflictException if the service or slot has no running task, or if
   *     the node is not running
   */
  Active kill(String name);

  /**
   * Kills the running tasks of a slot or service, and keeps them down until the fault ends. The
   * tasks then start again with their files, whatever their restart policy says.
   *
   * <pre>{@code
   * try (var down = swarm.faults().outage("postgres")) {
   *   // Connections to PostgreSQL are refused.
   * }
   * swarm.services().awaitConverged("shop_postgres", Duration.ofMinutes(1));
   * }</pre>
   *
   * <p>While all slots of a service are down, its published ports refuse connections.
   *
   * @param name the name of the service or slot
   * @return the fault; closing it lets the tasks start, and does not wait until they are ready
   * @throws io.swarm4j.model.ConflictException if no task runs, if the service is a job, or if a
   *     task would lose its files. Programs and containers of a test keep their files if their
   *     compose file has Compose's meaning
   * @throws io.swarm4j.model.InvalidSpecException if the name is that of a node
   * @since 0.7.0
   */
  default Active outage(String name) {
    throw new UnsupportedOperationException("outage");
  }

  /**
   * Kills the running tasks of a slot or service and erases their files, so that their successors
   * start with an empty disk. That includes the content of the named volumes that the tasks can
   * write to, even if other services share them. Bind mounts are never touched.
   *
   * @param name the name of the service or slot
   * @throws io.swarm4j.model.ConflictException if no task runs, or if a task is neither a {@link
   *     Program} nor a {@linkplain Swarm.Builder#containers container of a test}
   * @since 0.5.0
   */
  default void loseDisk(String name) {
    throw new UnsupportedOperationException("loseDisk");
  }

  /**
   * Simulates a power failure of a node. The node's tasks are killed, and their peers receive no
   * response. Ending the fault starts the node again, and waits until the node is ready if it can
   * reach the managers.
   *
   * @param node the name of the node
   * @return the fault; closing it starts the node again
   */
  Active powerOff(String node);

  /**
   * Restarts a node that was powered off, killed or {@linkplain Nodes#halt halted}. This method
   * does nothing if the node is running.
   *
   * @param node the host name of the node
   * @throws io.swarm4j.model.InvalidSpecException if the name is that of a service or slot
   */
  void powerOn(String node);

  /**
   * Simulates a {@linkplain #powerOff power failure} of the node whose manager is currently the
   * leader.
   *
   * @return the fault, which powers the node on when it is closed
   * @throws io.swarm4j.model.UnavailableException if the swarm has no leader
   */
  Active leaderLoss();

  /**
   * Declares that the native programs of a service only accept connections and never open any, as
   * is typical of a database.
   *
   * <p>Swarm4J cannot intercept the connections that a native program opens. It therefore rejects a
   * network fault that such a connection could bypass. This declaration allows such faults for the
   * service.
   *
   * @param service the name of the service
   * @throws io.swarm4j.model.InvalidSpecException if the name is that of a node or slot
   */
  void serverOnly(String service);

  /**
   * Returns the address of a SOCKS5 proxy through which the test's own clients reach the services
   * by their names, on any TCP port. Its connections count as those of {@link #APPLICATION}.
   *
   * <pre>{@code
   * var proxy = new java.net.Proxy(java.net.Proxy.Type.SOCKS, swarm.faults().proxy());
   * var orders = new java.net.Socket(proxy);
   * orders.connect(java.net.InetSocketAddress.createUnresolved("orders", 8080));
   * }</pre>
   *
   * <p>The first call opens the proxy at a free port of 127.0.0.1, where it stays until the swarm
   * closes. The proxy needs no login, and leads only to the tasks of this swarm that belong to no
   * tenant. See {@code docs/containers-in-tests.md} in the manual for the settings of common
   * clients.
   *
   * @return the address of this swarm's proxy
   * @throws io.swarm4j.model.ConflictException if the swarm has no data plane in user space
   * @since 0.8.0
   */
  default InetSocketAddress proxy() {
    throw new UnsupportedOperationException("proxy");
  }

  /**
   * Ends all faults, and waits until the nodes are ready again.
   *
   * @throws io.swarm4j.model.ConflictException if a task that started during a fault may have been
   *     unaffected by it, such as a native program whose connections cannot be intercepted. All
   *     faults have still ended
   */
  void heal();

  /** {@return the start and end events of all faults so far, oldest first} */
  List<Event> timeline();

  /**
   * Returns a message for each network fault that has ended without affecting any connection. This
   * usually means that the test has named the wrong nodes or services as the fault's two sides.
   * There is also a message if {@link Services#connect} has bypassed a network fault, or if a
   * freeze or a disk loss has missed a task that was not running. The messages are also logged as
   * warnings, and printed to standard error. They are followed by a message for each loss of a
   * helper container or of the container engine.
   *
   * @return the messages of each kind, oldest first
   * @since 0.5.0
   */
  default List<String> warnings() {
    return List.of();
  }

  /**
   * The network traffic in both directions between two nodes, services or slots, into which faults
   * can be injected. Obtain an instance from {@link Faults#between}.
   */
  interface Link {

    /**
     * Blocks all traffic between the two sides, as {@link Faults#partition} does.
     *
     * @return the fault, which ends when it is closed
     */
    Active partition();

    /**
     * Delays the data in each direction, so that a round trip is delayed by twice the given time.
     * The delays of several faults add up.
     *
     * @param oneWay the delay in each direction
     * @return the fault, which ends when it is closed
     * @throws io.swarm4j.model.InvalidSpecException if the delay is negative or longer than one
     *     hour
     */
    Active latency(Duration oneWay);

    /**
     * Limits the data rate in each direction. All connections between the tasks of the two sides
     * share the limit.
     *
     * @param bytesPerSecond the maximum rate in each direction
     * @return the fault, which ends when it is closed
     * @throws io.swarm4j.model.InvalidSpecException if the rate is not positive
     */
    Active bandwidth(long bytesPerSecond);

    /**
     * Resets the open TCP connections between the two sides, and resets new connections for as long
     * as the fault lasts.
     *
     * @return the fault, which ends when it is closed
     */
    Active reset();
  }

  /** A fault that is in effect until it is closed. */
  interface Active extends AutoCloseable {

    /**
     * Ends the fault. Further calls have no effect.
     *
     * @throws io.swarm4j.model.ConflictException if a task that started during the fault may have
     *     been unaffected by it, such as a native program whose connections cannot be intercepted.
     *     It is also thrown if the loss of a helper container or of the container engine has ended
     *     the fault early. The fault has still ended
     */
    @Override
    void close();
  }

  /**
   * An entry of the {@linkplain Faults#timeline timeline}, which records that a fault has begun or
   * ended.
   *
   * @param at the time of the event
   * @param text a description of the event, such as {@code begins: isolation of w1}
   */
  record Event(Instant at, String text) {}
}
