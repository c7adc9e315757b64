package io.swarm4j.examples.bench;

import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.Runtime;
import io.swarm4j.model.NodeId;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A runtime with simulated tasks and a stub data plane. Like a node with the kernel data plane, the
 * node gets overlay addresses and receives the network state, but it configures nothing and carries
 * no traffic.
 */
final class SimulatedHost implements RuntimeFactory, NodeNetwork {
  private volatile Supplier<View> states = () -> View.EMPTY;

  /** Returns the network state that this node has received. */
  View view() {
    return states.get();
  }

  @Override
  public Runtime create(NodeOptions node, Time time, Loop loop) {
    return SimulatedRuntime.instant(loop, time.newChance());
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
  public void begin(NodeId node, Supplier<View> followed, ChangeFeed feed) {
    states = followed;
  }

  @Override
  public CompletionStage<List<Difference>> diagnose(boolean repair) {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  public long appliedRevision() {
    return view().revision();
  }

  @Override
  public CompletionStage<Void> inForce(long revision) {
    return CompletableFuture.completedFuture(null);
  }
}
