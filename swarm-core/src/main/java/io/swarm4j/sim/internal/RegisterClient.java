package io.swarm4j.sim.internal;

import io.swarm4j.assembly.internal.Forwarder;
import io.swarm4j.assembly.internal.ReadBarrier;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.time.Time;
import java.util.concurrent.CompletionStage;

/** Carries out the calls of a {@link Workload} through the API of one manager. */
public interface RegisterClient extends AutoCloseable {
  /** The parts of a simulation implement it if they know the API, which the core does not. */
  interface Factory {
    /**
     * A client of a simulated manager.
     *
     * @param node host name of the node whose labels are registers
     */
    RegisterClient connect(
        Time time, Manager manager, Forwarder forwarder, ReadBarrier reads, String node);
  }

  /** Fails only for an error that this call must never get. */
  CompletionStage<Operation.Result> perform(Operation operation);

  @Override
  void close();
}
