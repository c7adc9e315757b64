package io.swarm4j.sim.internal;

import io.swarm4j.assembly.internal.Forwarder;
import io.swarm4j.assembly.internal.ReadBarrier;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.time.Time;
import java.util.concurrent.CompletionStage;

/** Performs the calls of a {@link Workload} through the API of one manager. */
public interface RegisterClient extends AutoCloseable {
  /**
   * Creates clients. The core module does not know the public API, so the simulation's {@code
   * SimulatedParts} implements this interface if it does.
   */
  interface Factory {
    /**
     * Creates a client of a simulated manager.
     *
     * @param node the host name of the node whose labels serve as registers
     */
    RegisterClient connect(
        Time time, Manager manager, Forwarder forwarder, ReadBarrier reads, String node);
  }

  /**
   * Performs a call. Rejections and unknown outcomes are returned as results, and the stage fails
   * only for an error that the call must never produce.
   */
  CompletionStage<Operation.Result> perform(Operation operation);

  @Override
  void close();
}
