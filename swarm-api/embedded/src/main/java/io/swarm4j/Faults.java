package io.swarm4j;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Injects faults into a real swarm, under the names that {@link io.swarm4j.sim.InjectedFault} has
 * for a simulated one. Thread-safe.
 *
 * <pre>{@code
 * try (var cut = faults.partition(List.of("w1"), List.of("m1", "w2"))) { ... }
 * try (var slow = faults.between("gateway", "orders").latency(Duration.ofMillis(300))) { ... }
 * }</pre>
 *
 * <p>A fault is in force when its method returns, and lasts until it is closed. It acts on open and
 * new connections and on datagrams: from task to task, to virtual addresses, and behind published
 * ports. Between nodes it also acts on heartbeats, assignments and the managers' log.
 *
 * <p>A name is that of a node ({@code w1}), a service ({@code shop_orders}, or {@code orders} if
 * only one stack has it) or a slot ({@code orders.2}). It includes tasks that start later. Where a
 * node and a service have the same name, write {@code node:name} or {@code service:name}.
 *
 * <p>Methods throw {@link io.swarm4j.model.NotFoundException} for an unknown name, and {@link
 * io.swarm4j.model.ConflictException} for a fault that cannot reach a task, such as a partition
 * that a native program could cross. A refused fault changes nothing.
 */
public interface Faults {

  /**
   * Nothing passes between two groups. Peers meet silence, not a reset: attempts to connect time
   * out, datagrams are lost, and open connections continue where they were once the fault ends.
   */
  Active partition(List<String> some, List<String> others);

  /** A {@linkplain #partition partition} between a node, service or slot and everything else. */
  Active isolation(String name);

  /**
   * Nothing passes in one direction. Open connections still carry the other; no new one comes
   * about, because a handshake needs both.
   */
  Active cut(String from, String to);

  /** A {@linkplain #cut one-way cut} from {@code name} to everything else. */
  Active muteness(String name);

  /** A {@linkplain #cut one-way cut} from everything else to {@code name}. */
  Active deafness(String name);

  /**
   * The traffic between two nodes, services or slots, whichever of them has connected. With one
   * service on both sides, it is the traffic among its tasks.
   */
  Link between(String one, String other);

  /**
   * Suspends the processes of a slot or service, like a long pause of the garbage collector. On a
   * node it suspends all tasks, the agent and the manager. Refused for Java code in this JVM.
   */
  Active freeze(String name);

  /**
   * Kills the running tasks of a slot or service, which the swarm replaces as after any crash. On a
   * node it kills the agent and the manager: the tasks continue, and a new agent takes them over
   * when the fault ends. If the managers can be reached, they know of killed tasks on return.
   */
  Active kill(String name);

  /**
   * A node loses power: its tasks are gone, and their peers meet silence. It starts again when the
   * fault ends, which waits until the node is ready if it can reach the managers.
   */
  Active powerOff(String node);

  /** Starts a node again that was powered off, killed or {@linkplain Nodes#halt halted}. */
  void powerOn(String node);

  /** The node of the leading manager {@linkplain #powerOff loses power}. */
  Active leaderLoss();

  /**
   * Declares that the native programs of a service accept connections, but open none, as a database
   * does. Faults then reach all their traffic, and are no longer refused because of them.
   */
  void serverOnly(String service);

  /** Ends all faults, and waits until the nodes are ready again. */
  void heal();

  /** The beginnings and ends of all faults so far, oldest first. */
  List<Event> timeline();

  /** The traffic between two sides, in both directions. */
  interface Link {

    /** See {@link Faults#partition}. */
    Active partition();

    /** Delays data in each direction, so a round trip takes twice as long. Latencies add up. */
    Active latency(Duration oneWay);

    /** Limits each direction, for all connections of tasks together. */
    Active bandwidth(long bytesPerSecond);

    /** Resets open TCP connections, and new ones for as long as the fault lasts. */
    Active reset();
  }

  /** A fault that is in force. */
  interface Active extends AutoCloseable {

    /**
     * Ends the fault. Idempotent.
     *
     * @throws io.swarm4j.model.ConflictException after ending it, if a task that it could not reach
     *     has started meanwhile
     */
    @Override
    void close();
  }

  /**
   * A fault has begun or ended.
   *
   * @param text such as {@code begins: isolation of w1}
   */
  record Event(Instant at, String text) {}
}
