package io.swarm4j.sim;

import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.internal.Agent;
import io.swarm4j.agent.internal.RecordedVolumes;
import io.swarm4j.agent.internal.RuntimeWithRecords;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.assembly.internal.ElectionNotice;
import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.assembly.internal.ManagerRoster;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.RoleChanges;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Epochs;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.SwarmClock;
import io.swarm4j.write.internal.ReadBarrier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Starts, stops, pauses and kills the manager and the agent on the machines of a simulated swarm.
 *
 * <p>The class wires the production manager and agent to the simulated log and network. It stores
 * them in the {@link SimulatedMachine}, and keeps no state about machines itself. Every start
 * creates new components and loops, so only the simulated disk, and the tasks if the power stayed
 * on, survive a restart. All methods run on the simulation's single thread.
 */
final class MachinePower {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(15);
  private final SimulatedCluster cluster;
  private final SimulatedConsensus consensus;
  private final SimulatedRoles roles;
  // The source of request ids. The ids only need to be unique, so the seed is fixed.
  private final Chance requestNumbers = Chance.seeded(0);

  MachinePower(SimulatedCluster cluster, SimulatedConsensus consensus, SimulatedRoles roles) {
    this.cluster = cluster;
    this.consensus = consensus;
    this.roles = roles;
  }

  void startManager(SimulatedMachine machine) {
    Loop loop = newLoop(machine, "-manager");
    SimulatedParts parts = cluster.options().parts();
    List<Reconciler> components = new ArrayList<>(parts.components());
    components.add(new RoleChanges(id -> removeVoter(machine.name, id)));
    SimulatedMembers members = cluster.membersIfAny();
    if (members != null) {
      components.add(new ManagerRoster(node -> members.observe(machine, node)));
    }
    ManagerAssembly assembly =
        new ManagerAssembly(
            cluster.time(),
            new SwarmClock(loop),
            cluster.time().newChance(),
            parts.log(machine.name, consensus.start(machine.name, loop)),
            parts.gate(machine.name, cluster.balancers().gate()),
            parts::readmits,
            cluster.supervision().watched(components));
    Manager manager = assembly.manager();
    machine.assembly = assembly;
    SimulatedLeaderLink link = new SimulatedLeaderLink(cluster, machine, loop);
    ReadBarrier reads = new ReadBarrier(manager, () -> link.readIndex(manager));
    machine.reads = reads;
    machine.forwarder = assembly.forwardOver(link, reads::caughtUp, requestNumbers);
    machine.manager = manager;
    machine.components = components;
    cluster.supervision().follow(machine.name, manager);
    manager
        .store()
        .onCommit(commit -> {
          if (manager.isLeading()) {
            cluster.balancers().committed(machine.name, commit.after());
            roles.committed(commit);
          }
        });
    manager
        .store()
        .onLeadership(
            new ElectionNotice(
                manager.store(),
                term -> {
                  if (machine.agent != null) {
                    machine.agent.leaderElected(term);
                  }
                },
                () -> machine.agent != null && machine.agent.keepsUsage()));
    manager.open();
  }

  private Loop newLoop(SimulatedMachine machine, String suffix) {
    Loop loop = cluster.time().newLoop(machine.name + suffix);
    cluster.time().skew(loop, machine.skew);
    return new PausableLoop(loop, machine);
  }

  private CompletionStage<Void> removeVoter(String asker, NodeId manager) {
    String name = cluster.machineOf(manager);
    return name == null ? CompletableFuture.completedFuture(null) : consensus.remove(asker, name);
  }

  void stopManager(SimulatedMachine machine) {
    if (machine.forwarder != null) {
      machine.forwarder.close();
    }
    if (machine.reads != null) {
      machine.reads.close();
    }
    machine.reads = null;
    machine.forwarder = null;
    machine.assembly = null;
    if (machine.manager != null) {
      machine.manager.loop().close();
      machine.manager = null;
      machine.components = List.of();
    }
  }

  void startNode(SimulatedMachine machine) {
    if (machine.hostname != null) {
      machine.runtime.describeAs(machine.runtime.describe().withHostname(machine.hostname));
    }
    Loop loop = newLoop(machine, "-agent");
    Loop watchdog = newLoop(machine, "-lease");
    machine.agentLoop = loop;
    machine.watchdog = watchdog;
    machine.runtime.mount(machine.disk);
    machine.records = new RecordedVolumes();
    machine.agent =
        new AgentAssembly(
                machine.id,
                machine.address,
                new RuntimeWithRecords(machine.disk.attachedTo(machine.runtime), machine.records),
                UnaryOperator.identity())
            .agent(
                cluster.options().parts().agentLoop(machine.name, loop),
                watchdog,
                cluster.time().newChance(),
                new SimulatedManagers(
                    cluster, machine, () -> loop.equals(machine.agentLoop), this::arriving),
                NameResolver.NONE);
    cluster.balancers().restarted(machine.name);
    machine.agent.start();
  }

  private void arriving(SimulatedMachine machine, ToNode message) {
    if (machine.assembly != null) {
      machine.assembly.syncClockFrom(message);
    }
    if (message instanceof ToNode.Assignments assignments) {
      cluster.supervision().arriving(machine, assignments);
    } else if (message instanceof ToNode.Registered && !machine.registered) {
      machine.registered = true;
      cluster.supervision().registered();
    }
  }

  /**
   * Stops the manager and the agent of a machine abruptly.
   *
   * @param withTasks whether the machine also loses power, which destroys its tasks
   */
  void stop(SimulatedMachine machine, boolean withTasks) {
    stopManager(machine);
    if (machine.agentLoop != null) {
      machine.agentLoop.close();
    }
    if (machine.watchdog != null) {
      machine.watchdog.close();
    }
    machine.watchdog = null;
    machine.agent = null;
    machine.link = null;
    machine.registered = false;
    machine.closing = false;
    machine.restarting = false;
    machine.agentLoop = null;
    if (withTasks) {
      cluster.supervision().losesPower(machine);
      machine.runtime.powerOff();
    }
    cluster.balancers().review();
  }

  void off(SimulatedMachine machine, boolean losesState) {
    if (machine.isUp()) {
      cluster.note(
          "machine " + machine.name + " loses power" + (losesState ? " and its disk" : ""));
      stop(machine, true);
      consensus.crashed(machine.name, losesState);
    }
  }

  /**
   * Powers a machine off after closing its agent's connection, so that the leader notices the
   * disconnection.
   */
  void halt(SimulatedMachine machine) {
    if (machine.link != null) {
      machine.link.close();
    }
    off(machine, false);
  }

  /**
   * Shuts a machine down gracefully. The agent stops its tasks and reports them, then the machine
   * is powered off and {@code afterwards} runs. Does nothing if the machine is down or already
   * shutting down.
   */
  void shutDown(SimulatedMachine machine, Runnable afterwards) {
    Agent agent = machine.agent;
    if (agent == null || machine.closing) {
      return;
    }
    cluster.note("machine " + machine.name + " shuts down");
    machine.closing = true;
    agent
        .shutDown(CLOSE_LIMIT)
        .thenRunAsync(
            () -> {
              if (agent.equals(machine.agent)) {
                off(machine, false);
                // Run the action outside the future, which would swallow its exceptions.
                cluster.users().execute(afterwards);
              }
            },
            cluster.users());
  }

  /**
   * Ends a machine's process as {@code swarm4j restart} does. The process keeps running if no
   * leader confirms the wait.
   */
  void restartInPlace(SimulatedMachine machine, Duration wait) {
    Agent agent = machine.agent;
    if (agent == null || machine.closing || machine.restarting) {
      return;
    }
    machine.restarting = true;
    machine.startsAgain = false;
    agent
        .prepareRestart(wait)
        .whenComplete((_, refusal) ->
            cluster
                .users()
                .execute(() -> {
                  if (agent.equals(machine.agent)) {
                    machine.restarting = false;
                    if (refusal == null) {
                      endForRestart(machine);
                    }
                  }
                }));
  }

  private void endForRestart(SimulatedMachine machine) {
    if (machine.link != null) {
      machine.link.close();
    }
    kill(machine);
    if (machine.startsAgain) {
      cluster.powerOn(machine.name);
    }
  }

  void kill(SimulatedMachine machine) {
    if (machine.isUp()) {
      cluster.note("the engine on " + machine.name + " is killed");
      cluster.supervision().losesAgent(machine);
      stop(machine, false);
      consensus.crashed(machine.name, false);
    }
  }

  /** Freezes a machine's process, as a long garbage collection pause does. */
  void pause(SimulatedMachine machine) {
    machine.paused = true;
    cluster.supervision().losesAgent(machine);
    cluster.network().mute(machine.name);
    cluster.network().deafen(machine.name);
  }

  void resume(SimulatedMachine machine) {
    if (machine.paused) {
      machine.paused = false;
      cluster.network().reconnect(machine.name);
      machine.backlog.forEach(Runnable::run);
      machine.backlog.clear();
    }
  }

  /**
   * Replaces a machine with a new process that starts from a copy of its disk. The original is
   * disconnected, but its agent and its tasks keep running.
   *
   * @return an action that powers off the original
   */
  Runnable copy(SimulatedMachine machine) {
    Loop agentLoop = machine.agentLoop;
    Loop watchdog = machine.watchdog;
    if (agentLoop == null || watchdog == null || machine.closing) {
      return () -> {};
    }
    cluster.note("a copy of " + machine.name + " takes its place");
    SimulatedRuntime runtime = machine.runtime;
    machine.agentLoop = null;
    machine.watchdog = null;
    machine.runtime = cluster.newRuntime(machine);
    stop(machine, false);
    consensus.crashed(machine.name, false);
    on(machine);
    return () -> {
      agentLoop.close();
      watchdog.close();
      runtime.powerOff();
    };
  }

  /** Restarts all running managers from a backup. Agents and tasks keep running. */
  void restore(View backup) {
    cluster.note("the backup of revision " + backup.revision() + " is restored");
    List<SimulatedMachine> managers =
        cluster.machines().stream()
            .map(cluster::machine)
            .filter(each -> each.manager != null)
            .toList();
    managers.forEach(this::stopManager);
    View restored = Epochs.begin(backup, cluster.time().now());
    consensus.restore(restored);
    cluster.supervision().restored(restored);
    cluster.balancers().restored(restored.revision());
    managers.forEach(this::startManager);
  }

  void on(SimulatedMachine machine) {
    machine.startsAgain = true;
    if (machine.closing) {
      off(machine, false); // The graceful shutdown has not finished yet, so cut it short.
    }
    if (!machine.isUp()) {
      cluster.note("machine " + machine.name + " starts");
      if (machine.runtime.isPoweredOff()) {
        machine.runtime = cluster.newRuntime(machine);
      }
      if (roles.isManager(machine)) {
        startManager(machine);
      } else {
        // Resets the role to worker. A former manager may have been removed from the Raft group
        // while its machine was down.
        machine.role = NodeRole.WORKER;
      }
      startNode(machine);
    }
  }
}
