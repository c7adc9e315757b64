package io.swarm4j;

import io.swarm4j.agent.Runtime;
import io.swarm4j.model.NodeId;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A data plane that does nothing, combined with a simulated runtime. Tests override the methods
 * that they need.
 */
public abstract class IdleDataPlane implements RuntimeFactory, NodeNetwork {

  @Override
  public Runtime create(NodeOptions node, Time time, Loop loop) {
    return new SimulatedRuntime(loop, time.newChance(), Map.of());
  }

  @Override
  public NodeNetwork network() {
    return this;
  }

  @Override
  public String address() {
    return "127.0.0.1";
  }

  @Override
  public void begin(NodeId node, Supplier<View> states, ChangeFeed feed) {}

  @Override
  public CompletionStage<List<Difference>> diagnose(boolean repair) {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  public long appliedRevision() {
    return 0;
  }

  @Override
  public CompletionStage<Void> inForce(long revision) {
    return CompletableFuture.completedFuture(null);
  }
}
