package io.swarm4j.sim;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.sim.registers.RegisterClient;
import io.swarm4j.sim.registers.Registers;
import io.swarm4j.time.Time;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.ReadBarrier;
import java.util.function.BiConsumer;

/** Adds the client programs of the scenarios to the simulated swarm. */
public final class ScenarioEngine extends SimulatedEngine
    implements SimulatedCallers.Factory, RegisterClient.Factory {
  @Override
  public SimulatedCallers callers(Time time, BiConsumer<String, String> breach) {
    return new ScenarioClients(time, breach, backend -> backend);
  }

  @Override
  public RegisterClient connect(
      Time time, Manager manager, Forwarder forwarder, ReadBarrier reads, String node) {
    ReplicaBackend backend = new ReplicaBackend(manager, forwarder, reads);
    return Registers.of(time, backend, backend, node);
  }
}
