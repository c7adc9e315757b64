package io.swarm4j.sim;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.ManagerStatus;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Commit;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Makes simulated machines follow promotions and demotions in the committed state. A promoted
 * machine starts its manager once it has been added as a voter, and a demoted machine stops its
 * manager. A machine that is down or unreachable changes its role when it returns.
 */
final class SimulatedRoles {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final SimulatedCluster cluster;
  private final SimulatedConsensus consensus;
  private final Loop loop;
  private final Set<String> pending = new HashSet<>();

  SimulatedRoles(SimulatedCluster cluster, SimulatedConsensus consensus, Loop loop) {
    this.cluster = cluster;
    this.consensus = consensus;
    this.loop = loop;
  }

  /**
   * Returns whether a machine has the manager role and is a voter, regardless of whether it is
   * running.
   */
  boolean isManager(SimulatedMachine machine) {
    return machine.role == NodeRole.MANAGER && consensus.isVoter(machine.name);
  }

  /**
   * Starts to promote or demote each simulated machine whose node has a new role in the given
   * commit.
   */
  void committed(Commit commit) {
    commit
        .changes()
        .forEach(change -> {
          if (change.before() instanceof Node before
              && change.after() instanceof Node after
              && before.role() != after.role()) {
            String name = cluster.machineOf(after.id());
            if (name != null) {
              follow(cluster.machine(name));
            }
          }
        });
  }

  /**
   * Starts to turn a simulated machine into a manager or a worker, to match the role that the
   * swarm's state gives its node. The attempt is repeated every second until the machine has that
   * role.
   */
  void follow(SimulatedMachine machine) {
    if (!isInRole(machine) && pending.add(machine.name)) {
      check(machine.name);
    }
  }

  private boolean isInRole(SimulatedMachine machine) {
    boolean shall = shallManage(machine);
    return shall == isManager(machine) && shall == (machine.manager != null);
  }

  private boolean shallManage(SimulatedMachine machine) {
    Node node = cluster.view().node(machine.id);
    return node == null ? machine.role == NodeRole.MANAGER : node.role() == NodeRole.MANAGER;
  }

  private void check(String name) {
    loop.schedule(
        cluster.network().latency(name, ""),
        () -> {
          if (!cluster.machines().contains(name) || isInRole(cluster.machine(name))) {
            pending.remove(name);
          } else {
            change(cluster.machine(name));
            loop.schedule(POLL_INTERVAL, () -> check(name));
          }
        });
  }

  private void change(SimulatedMachine machine) {
    if (!machine.isUp() || cluster.leaderFor(machine) == null) {
      return;
    }
    if (machine.manager != null) {
      cluster.power().stopManager(machine);
      machine.role = NodeRole.WORKER;
      cluster.note(machine.name + " is a worker");
    }
    if (shallManage(machine)) {
      cluster.submit(tx -> announce(tx, machine)).thenAccept(_ -> enter(machine));
    }
  }

  /**
   * Stores the manager address of a promoted machine. The request is rejected unless both the
   * current role and the desired role of the node are manager.
   */
  private static Node announce(Transaction tx, SimulatedMachine machine) {
    Node node = tx.node(machine.id);
    if (node == null || node.role() != NodeRole.MANAGER || node.spec().role() != NodeRole.MANAGER) {
      throw new PermissionDeniedException(machine.name + " is not to be a manager");
    }
    return tx.put(node.withManager(new ManagerStatus(false, true, machine.address)));
  }

  private void enter(SimulatedMachine machine) {
    try {
      if (machine.isUp() && machine.manager == null) {
        consensus.enter(machine.name);
        machine.role = NodeRole.MANAGER;
        cluster.power().startManager(machine);
        cluster.note(machine.name + " is a manager");
      }
    } catch (UnavailableException later) {
      cluster.note(machine.name + " is not let in: " + later.getMessage());
    }
  }
}
