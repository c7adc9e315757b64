package io.swarm4j.sim;

import io.swarm4j.agent.internal.Agent;
import io.swarm4j.agent.internal.RecordedVolumes;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.time.Loop;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.ReadBarrier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A machine of a simulated swarm. It holds the components of the running node process, and the
 * identity and runtime that outlive a crash of that process.
 */
final class SimulatedMachine {
  final String name;
  final String address;
  final Loop hardware;
  final SimulatedDisk disk = new SimulatedDisk();
  SimulatedRuntime runtime;

  /** What the running agent knows of the records of its volumes. */
  RecordedVolumes records = new RecordedVolumes();

  /** The name under which the machine's next process registers, or null if it was never renamed. */
  @Nullable String hostname;

  /** The role in which the machine's process runs, which may lag behind the committed state. */
  NodeRole role;

  @SuppressWarnings("NullAway.Init") // The id is assigned before the agent starts.
  NodeId id;

  @Nullable Loop agentLoop;
  @Nullable Loop watchdog;
  @Nullable Agent agent;
  @Nullable Manager manager;
  @Nullable ManagerAssembly assembly;
  @Nullable Forwarder forwarder;
  @Nullable ReadBarrier reads;

  /** The agent's most recent connection to a manager. */
  Managers.@Nullable Link link;

  /** Whether a leader has opened a session with the agent since the agent last started. */
  boolean registered;

  /**
   * Whether the agent is stopping its tasks for a graceful shutdown, after which the machine is
   * powered off.
   */
  boolean closing;

  /** Whether the agent is preparing a restart in place, after which its process ends. */
  boolean restarting;

  /** Whether the next process starts as soon as the restarting process has ended. */
  boolean startsAgain;

  /** Whether the machine's process is paused. */
  boolean paused;

  /** The work that became due while the process was paused, and that runs when it resumes. */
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
