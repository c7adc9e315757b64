package io.swarm4j.agent.internal;

import io.swarm4j.model.Ip;
import io.swarm4j.model.TaskId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives runtimes the relays through which a task's traffic must pass so that injected network
 * faults can affect it. A task's name resolver implements this interface exactly when its swarm has
 * fault injection enabled. Implementations must be thread-safe.
 *
 * <p>A destination is the address of a task, service or node within the swarm, even on a machine
 * where all tasks share 127.0.0.1. A relay is a port on 127.0.0.1. A null result means that no
 * fault can apply, as for the task's own address or an address outside the swarm. The runtime then
 * connects as it would without fault injection.
 */
public interface Relays {

  /**
   * Declares that the runtime will send all of a task's traffic through relay ports, where injected
   * network faults take effect. Call this method before the task starts.
   */
  void covers(TaskId task);

  /**
   * Reports that a container has a {@code network_mode} whose network the swarm does not control.
   */
  void hasForeignNetwork(TaskId task);

  /**
   * Registers the addresses to which a task may connect without passing through the fault-injecting
   * relays. A runtime calls this method if it cannot redirect the task's traffic, but knows the
   * possible destinations.
   *
   * @param destinations supplies the addresses that were passed to the task or to which the task is
   *     connected. Each address is mapped to the reason why it is listed. Port 0 stands for any
   *     port. The supplier blocks while the task runs
   */
  void calls(TaskId task, Supplier<Map<InetSocketAddress, String>> destinations);

  /**
   * Registers a callback through which fault injection can make a task lose its files. A runtime
   * calls this method if it is able to erase those files.
   *
   * @param eraseAtEnd receives true if the runtime must erase the task's files once the task's
   *     processes have ended, and false if it must keep them
   */
  void hasDisk(TaskId task, Consumer<Boolean> eraseAtEnd);

  /**
   * Records that a task's Java code has resolved a host name to the address of another task,
   * service or node. The code may now connect to that address directly, without requesting a fault
   * injection relay. Injected network faults would not affect such a connection.
   */
  void resolved(TaskId task);

  /**
   * Returns the address of a proxy for a single TCP connection that the task is about to open. The
   * proxy applies injected network faults to the connection. Returns null if no fault can apply.
   * This method blocks briefly.
   *
   * <p>During a partition, the returned address does not answer, so that the connection attempt
   * times out.
   *
   * @throws java.net.ConnectException if the destination refuses the connection
   */
  @Nullable InetSocketAddress connect(TaskId task, InetSocketAddress destination)
      throws IOException;

  /**
   * Returns the address of a fault injection relay through which the task can open any number of
   * TCP connections to the destination. Returns null if no injected fault can affect these
   * connections. The address stays valid while the task runs.
   */
  @Nullable InetSocketAddress streams(TaskId task, InetSocketAddress destination)
      throws IOException;

  /**
   * Returns the relay to which the task must send its datagrams for the destination. Returns null
   * if no injected fault can affect these datagrams.
   *
   * <p>Replies come from the same relay, which stays valid while the task runs. The receiver sees
   * the task's address with a different port, as if the task were behind NAT.
   */
  @Nullable InetSocketAddress datagrams(TaskId task, InetSocketAddress destination)
      throws IOException;

  /**
   * Returns the address of the task for which a relay has opened a TCP connection from the given
   * local port, or null if no relay uses that port. This identifies clients when all tasks share
   * 127.0.0.1.
   */
  @Nullable Ip caller(int machinePort);

  /**
   * Returns the address of the task that originally sent a relayed datagram. Replies must be sent
   * to that address, with {@code machinePort} as the port.
   *
   * @param machinePort the local port from which the relay sent the datagram
   * @return the task's address, or null if no relay uses that port
   */
  @Nullable Ip sender(int machinePort);
}
