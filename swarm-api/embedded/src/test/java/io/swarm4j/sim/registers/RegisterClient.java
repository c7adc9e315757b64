package io.swarm4j.sim.registers;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.time.Time;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.ReadBarrier;
import java.util.concurrent.CompletionStage;

/**
 * Performs the reads and writes of a linearizability test ({@link Workload}) through the API of one
 * manager.
 */
public interface RegisterClient extends AutoCloseable {
  /** Lets the parts of a simulation supply the clients, with or without a defect. */
  interface Factory {
    /**
     * Creates a client that performs the reads and writes of the linearizability test through a
     * simulated manager.
     *
     * @param node the host name of the node whose labels the test reads and writes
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
