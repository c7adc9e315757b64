package io.swarm4j.sim;

import io.swarm4j.agent.Agent;
import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.assembly.internal.Forwarder;
import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.assembly.internal.ReadBarrier;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A machine of a simulated swarm: what runs on it, and what outlives a crash. */
final class SimulatedMachine {
  final String name;
  final String address;
  final Loop hardware;
  SimulatedRuntime runtime;

  /** The role that its process knows. */
  NodeRole role;

  @SuppressWarnings("NullAway.Init") // set when it joins, before it is powered on
  NodeId id;

  @Nullable Loop agentLoop;
  @Nullable Loop watchdog;
  @Nullable Agent agent;
  @Nullable Manager manager;
  @Nullable ManagerAssembly assembly;
  @Nullable Forwarder forwarder;
  @Nullable ReadBarrier reads;

  /** The newest connection of its agent. */
  Managers.@Nullable Link link;

  /** Whether a leader has opened a session with the current life of its agent. */
  boolean registered;

  /** Whether its agent is ending its tasks, after which the power goes off. */
  boolean closing;

  /** Whether its process is frozen. */
  boolean paused;

  /** What its process does when it is frozen no more. */
  final List<Runnable> backlog = new ArrayList<>();

  List<? extends Reconciler> components = List.of();
  Duration skew = Duration.ZERO;

  SimulatedMachine(
      String name, NodeRole role, String address, Loop hardware, SimulatedRuntime runtime) {
    this.name = name;
    this.role = role;
    this.address = address;
    this.hardware = hardware;
    this.runtime = runtime;
  }

  boolean isUp() {
    return agent != null;
  }
}
