package io.swarm4j.sim;

import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.formation.internal.MemberReplacement;
import io.swarm4j.formation.internal.Standing.Activity;
import io.swarm4j.formation.internal.Standing.Phase;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.ManagerStatus;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.sim.SimulatedMember.Disk;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates how copies of one application form a swarm from a configured list of addresses, and
 * injects faults into those copies. Each copy is called a member, and becomes a manager of the
 * swarm.
 *
 * <p>All members start powered off, with empty disks. This class owns the members, and any
 * duplicate members that a test starts with empty disks. It also keeps the disks that a fault has
 * taken from members, so that a later fault can put them back. It runs on the simulation's single
 * thread.
 *
 * <p>While a swarm is forming, it is represented by the simplified model {@link FormingSwarm}. The
 * first swarm that finishes forming switches to the real manager code, with a state that contains
 * only the managers. If a second swarm finishes forming, an invariant is violated.
 */
final class SimulatedMembers {
  final MemberList list;
  private final SimulatedCluster cluster;
  private final SimulatedConsensus consensus;
  private final Map<String, SimulatedMember> members = new LinkedHashMap<>();
  private final Map<String, Disk> lostDisks = new HashMap<>();
  private final List<SimulatedMember> copies = new ArrayList<>();
  private final DeclaredWorkerInvariants workers;
  private @Nullable FormingSwarm formed;
  private int founded;

  SimulatedMembers(SimulatedCluster cluster, SimulatedConsensus consensus) {
    this.cluster = cluster;
    this.consensus = consensus;
    this.workers = new DeclaredWorkerInvariants(cluster);
    for (String name : cluster.options().managerNames()) {
      members.put(name, new SimulatedMember(cluster, this, cluster.machine(name)));
      cluster.power().off(cluster.machine(name), false);
    }
    list = MemberList.of(members.values().stream().map(each -> each.machine.address).toList());
  }

  SimulatedMember named(String name) {
    return Objects.requireNonNull(members.get(name), name);
  }

  @Nullable SimulatedMember at(String address) {
    return Stream.concat(members.values().stream(), copies.stream())
        .filter(each -> each.machine.address.equals(address))
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns the addresses that a cluster member gets when it resolves the DNS names of all members.
   * A duplicate member that {@link #switchNames} has started gets the addresses of the duplicates.
   * Any other member gets the entries of its configured member list.
   */
  List<String> addressesFor(SimulatedMember member) {
    return copies.contains(member)
        ? copies.stream().map(each -> each.machine.address).toList()
        : member.list().entries();
  }

  DeclaredWorkerInvariants workers() {
    return workers;
  }

  /** Returns how many swarms the members have founded. */
  int founded() {
    return founded;
  }

  // The following methods start members and inject faults.

  void start(String name) {
    resume(name);
    if (named(name).machine.closing) {
      // The member is still shutting down gracefully, so it is killed before it is started again.
      named(name).kill(false);
    }
    if (!named(name).isUp()) {
      // Reports the outage to the invariant checker for singletons and jobs. The checker only
      // polls, so it could miss a short outage.
      workers.disturbed();
    }
    named(name).start();
  }

  /**
   * Simulates a change of the cluster members' DNS names to point at new machines. For each member,
   * this method starts a duplicate with an empty disk. When a duplicate resolves the names, it gets
   * the addresses of the duplicates. The original members still get the original addresses. Does
   * nothing before the swarm is formed.
   *
   * @param withClusterId whether the duplicates are configured with the id of the existing swarm
   */
  void switchNames(boolean withClusterId) {
    if (formed == null) {
      return;
    }
    for (int i = copies.size(); i < list.size(); i++) {
      String name = "copy" + (i + 1);
      SimulatedMachine old = List.copyOf(members.values()).get(i).machine;
      // Reuses the simulated hardware and runtime of the original member for its duplicate. This is
      // safe because the duplicate never runs a manager or an agent.
      SimulatedMachine machine =
          new SimulatedMachine(
              name, NodeRole.MANAGER, "10.253.0." + (i + 1), old.hardware, old.runtime);
      SimulatedMember copy = new SimulatedMember(cluster, this, machine);
      copy.requiredSwarm = withClusterId ? formed.id : "";
      copies.add(copy);
    }
    copies.forEach(SimulatedMember::start);
  }

  void stopCopies() {
    copies.forEach(copy -> copy.kill(false));
  }

  /**
   * Kills a cluster member's process, unless that would cost the cluster its quorum permanently.
   * This risk exists only for a member that is still creating or joining a swarm, because such a
   * member restarts with an empty disk.
   */
  void kill(String name, boolean silently) {
    SimulatedMember member = named(name);
    if (member.isUp() && (member.disk().phase() != Phase.ENTERING || canLose(member))) {
      cluster.note("member " + name + " is killed");
      member.kill(silently);
      resume(name);
    }
  }

  /** Shuts a member down gracefully and restarts it with the given application version. */
  void upgrade(String name, int release) {
    SimulatedMember member = named(name);
    member.release = release;
    Runnable restart =
        () -> {
          kill(name, false);
          start(name);
        };
    if (member.machine.isUp() && member.disk().phase() != Phase.ENTERING) {
      workers.disturbed();
      cluster.power().shutDown(member.machine, restart);
    } else {
      restart.run();
    }
  }

  /**
   * Restarts a simulated member with a different configured list of member addresses.
   *
   * @param longer true to give the member a list with one extra address, at which nothing runs.
   *     False to give it the cluster's normal list again
   */
  void changeList(String name, boolean longer) {
    List<String> entries = new ArrayList<>(list.entries());
    entries.add("10.253.1.1");
    named(name).otherList = longer ? MemberList.of(entries) : null;
    upgrade(name, named(name).release);
  }

  /**
   * Restarts a simulated member with a different cluster secret.
   *
   * @param own true to give the member a secret that the other members reject, or false to give it
   *     the secret that they use
   */
  void changeSecret(String name, boolean own) {
    named(name).otherSecret = own;
    upgrade(name, named(name).release);
  }

  /**
   * Kills a cluster member and erases its disk. Does nothing if all members have already joined the
   * swarm and the other members would not form a majority.
   */
  void loseDisk(String name) {
    if (canLose(named(name))) {
      destroyDisk(name);
    }
  }

  /** Kills a member and erases its disk, even if the swarm loses its quorum as a result. */
  void destroyDisk(String name) {
    SimulatedMember member = named(name);
    cluster.note("member " + name + " loses its disk");
    member.kill(false);
    resume(name);
    if (member.disk().phase() != Phase.EMPTY) {
      lostDisks.put(name, member.disk());
    }
    member.replaceDisk(Disk.EMPTY);
  }

  /**
   * Kills a cluster member and replaces its disk with the disk that it lost most recently, as if
   * restoring an outdated backup.
   *
   * <p>Does nothing unless the node identity on the old disk has since been removed from the swarm.
   * Also does nothing if the swarm would lose its quorum without this member.
   */
  void restoreOldDisk(String name) {
    Disk old = lostDisks.get(name);
    if (old != null
        && hasEngine(old.swarm())
        && cluster.leader() != null
        && cluster.view().node(Objects.requireNonNull(old.identity())) == null
        && canLose(named(name))) {
      destroyDisk(name);
      cluster.note("member " + name + " gets an old disk back");
      named(name).replaceDisk(old);
    }
  }

  private boolean canLose(SimulatedMember member) {
    FormingSwarm swarm = formed != null ? formed : member.disk().swarm();
    if (swarm == null || (formed == null && swarm.size() < list.size())) {
      return true;
    }
    return members.values().stream()
            .filter(other -> !other.equals(member) && other.disk().phase() != Phase.ENTERING)
            .filter(other -> formed != null ? hasVote(other) : swarm.hasVoter(other))
            .count()
        >= list.majority();
  }

  /** Freezes a member's process, as a long garbage collection pause does. */
  void pause(String name) {
    SimulatedMachine machine = named(name).machine;
    if (named(name).isUp() && !machine.paused) {
      cluster.note("member " + name + " is paused");
      cluster.power().pause(machine);
    }
  }

  void resume(String name) {
    SimulatedMachine machine = named(name).machine;
    if (machine.paused) {
      cluster.note("member " + name + " is paused no more");
      workers.resumed(name);
      cluster.power().resume(machine);
    }
  }

  /** Returns the reasons why the cluster has not settled, or an empty list if it has. */
  List<String> problems() {
    List<String> found = new ArrayList<>(workers.problems());
    members.forEach(
        (name, member) -> member.troubles().forEach(each -> found.add(name + ": " + each)));
    if (cluster.view().nodes().size() != list.size()) {
      found.add("the swarm has " + cluster.view().nodes().size() + " nodes");
    }
    return found;
  }

  // The following methods model the swarms that the cluster members create and join.

  FormingSwarm newSwarm(SimulatedMember founder) {
    FormingSwarm swarm = new FormingSwarm("s" + ++founded, cluster.network());
    cluster.note("member " + founder.name() + " founds swarm " + swarm.id);
    return swarm;
  }

  boolean hasEngine(@Nullable FormingSwarm swarm) {
    return swarm != null && swarm.equals(formed);
  }

  /**
   * Handles a cluster member's report that its swarm has formed and is ready for the application.
   *
   * <p>Until the first report, the simulation runs only a simplified model of cluster formation.
   * The first report starts the real manager code. A later report for a different swarm is an
   * invariant violation, because the members must never form two swarms.
   */
  void formed(SimulatedMember member) {
    FormingSwarm swarm = Objects.requireNonNull(member.disk().swarm());
    if (formed == null) {
      cluster.note("swarm " + swarm.id + " is formed");
      formed = swarm;
      for (SimulatedMember each : members.values()) {
        if (swarm.hasVoter(each)) {
          each.identifyAs(each.machine.id);
          startEngine(each);
        } else {
          consensus.crashed(each.name(), true);
        }
      }
    } else if (!hasEngine(swarm)) {
      cluster
          .supervision()
          .breach(
              "there is never a second swarm",
              member.name() + " uses swarm " + swarm.id + " after " + formed.id);
    }
  }

  private boolean hasVote(SimulatedMember member) {
    return hasEngine(member.disk().swarm())
        && member.machine.id.equals(member.identity())
        && consensus.isVoter(member.name());
  }

  void startEngine(SimulatedMember member) {
    SimulatedMachine machine = member.machine;
    if (member.manages() && hasVote(member) && !machine.isUp()) {
      machine.role = NodeRole.MANAGER;
      machine.runtime = cluster.newRuntime(machine);
      if (cluster.options().parts() instanceof SimulatedApplication application) {
        machine.runtime.describeAs(
            application.describe(machine.runtime.describe(), member.release));
      }
      cluster.power().on(machine);
    }
  }

  void forgetLog(SimulatedMember member) {
    if (formed != null) {
      consensus.crashed(member.name(), true);
    }
  }

  /**
   * Handles, on the leader, the request of a cluster member ({@code claimant}) to join the swarm as
   * a manager.
   *
   * @return the disk contents with which the member joins, or a failure if the member must retry
   */
  CompletionStage<Disk> admit(SimulatedMember leader, SimulatedMember claimant) {
    FormingSwarm swarm = leader.disk().swarm();
    if (swarm == null || leader.standing().activity() != Activity.LEADING) {
      return CompletableFuture.failedFuture(new UnavailableException("it does not lead"));
    }
    if (!hasEngine(swarm)) {
      return claimant.disk().phase() != Phase.EMPTY || swarm.removeFormer(claimant)
          ? CompletableFuture.failedFuture(new UnavailableException("it makes room"))
          : CompletableFuture.completedFuture(
              new Disk(Phase.ENTERING, swarm, cluster.ids().node()));
    }
    SimulatedMachine machine = claimant.machine;
    return Objects.requireNonNull(leader.machine.manager)
        .control()
        .submit(tx ->
            Optional.ofNullable(
                MemberReplacement.claim(
                    tx,
                    leader.list(),
                    machine.address,
                    machine.name,
                    spec -> node(tx, machine, spec))))
        .thenApply(node -> new Disk(Phase.ENTERING, swarm, node.orElseThrow().id()));
  }

  private Node node(Transaction tx, SimulatedMachine machine, NodeSpec spec) {
    ManagerStatus status = new ManagerStatus(false, false, machine.address);
    return AgentAssembly.newNode(
        cluster.ids().node(), machine.name, spec, machine.address, tx.now(), status);
  }

  /**
   * Makes a cluster member whose join request was accepted a voter of the Raft group.
   *
   * @throws UnavailableException if the member cannot reach a leader, or its node is no longer
   *     meant to be a manager
   */
  void addVoter(SimulatedMember member) {
    FormingSwarm swarm = Objects.requireNonNull(member.disk().swarm());
    NodeId id = Objects.requireNonNull(member.identity());
    if (!hasEngine(swarm)) {
      SimulatedMember leader = swarm.leader();
      if (leader == null || !cluster.network().connects(member.name(), leader.name())) {
        throw new UnavailableException("no leader");
      }
      swarm.add(member, id);
      return;
    }
    Node node = cluster.leader() == null ? null : cluster.view().node(id);
    if (node == null
        || node.spec().role() != NodeRole.MANAGER
        || cluster.leaderFor(member.machine) == null) {
      throw new UnavailableException("no leader has a place for it");
    }
    if (consensus.isVoter(member.name())) {
      cluster
          .supervision()
          .breach("a lost disk has no vote", member.name() + " joins while its old node votes");
    }
    consensus.enter(member.name());
    cluster.identify(member.machine, id);
  }

  /**
   * Returns the status that the leader would report for a manager, including whether the leader can
   * reach it. The {@code ManagerRoster} uses this status.
   */
  ManagerStatus observe(SimulatedMachine leader, Node node) {
    String name = cluster.machineOf(node.id());
    boolean votes = name != null && consensus.isVoter(name);
    boolean reachable =
        name != null
            && node.status().state() == NodeState.READY
            && cluster.machine(name).manager != null
            && cluster.network().connects(leader.name, name);
    String address = Objects.requireNonNull(node.manager()).address();
    return new ManagerStatus(node.id().equals(leader.id), reachable, address, votes ? address : "");
  }
}
