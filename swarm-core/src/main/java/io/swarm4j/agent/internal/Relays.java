package io.swarm4j.agent.internal;

import io.swarm4j.model.Ip;
import io.swarm4j.model.TaskId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The relays at which injected faults act on the traffic of tasks. A task's name resolver
 * implements this if, and only if, its swarm has faults switched on. Thread-safe.
 *
 * <p>A destination is an address as the swarm knows it: that of a task, service or node, also where
 * all share 127.0.0.1. A relay is a port of 127.0.0.1. A null result means that no fault can apply,
 * as with the task's own address or one outside the swarm: the runtime does what it does without
 * faults.
 */
public interface Relays {

  /** Declares, before a task starts, that its runtime asks for the relay of all its traffic. */
  void covers(TaskId task);

  /**
   * Declares that a task's traffic passes no relay, but that its runtime knows where it can go.
   *
   * @param destinations those that the task was given or is connected to, with port 0 for any;
   *     blocks while the task runs
   */
  void calls(TaskId task, Supplier<Set<InetSocketAddress>> destinations);

  /**
   * Notes that code in this JVM has got the bare address of a peer. Unless it asks for relays, too,
   * its traffic passes none.
   */
  void resolved(TaskId task);

  /**
   * Where one TCP connection has to go, which the task opens right now. Blocks for a moment. During
   * a partition the result does not answer, so that the attempt times out.
   *
   * @throws java.net.ConnectException if the destination refuses the connection
   */
  @Nullable InetSocketAddress connect(TaskId task, InetSocketAddress destination)
      throws IOException;

  /** Where any number of TCP connections have to go; valid as long as the task runs. */
  @Nullable InetSocketAddress streams(TaskId task, InetSocketAddress destination)
      throws IOException;

  /**
   * Where datagrams have to go, and replies come from; valid as long as the task runs. The receiver
   * sees the task's address with another port, as behind a NAT.
   */
  @Nullable InetSocketAddress datagrams(TaskId task, InetSocketAddress destination)
      throws IOException;

  /**
   * Where all share 127.0.0.1: the task for which a relay has connected from a port of the machine;
   * null if none has.
   */
  @Nullable Ip caller(int machinePort);

  /** The same for datagrams. Replies go to that address with that port. */
  @Nullable Ip sender(int machinePort);
}
