package io.swarm4j.sim;

import io.swarm4j.formation.internal.Formation;
import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.formation.internal.MemberReplacement;
import io.swarm4j.formation.internal.Standing;
import io.swarm4j.formation.internal.Standing.Activity;
import io.swarm4j.formation.internal.Standing.Phase;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the process and the disk of one member of an application cluster, so that the
 * production {@link Formation} state machine can run on them.
 *
 * <p>The object owns the member's disk, its configuration and the loop of its current process, and
 * runs on the simulation's single thread. The disk is reduced to a phase, a swarm and a node id.
 * Disk operations take a random time, so that faults can interrupt them.
 */
final class SimulatedMember implements Formation.Member {
  private static final Duration CALL_LIMIT = Duration.ofSeconds(5);
  private static final Duration MAX_STEP = Duration.ofMillis(400);

  final SimulatedMachine machine;
  private final SimulatedCluster cluster;
  private final SimulatedMembers all;
  private Disk disk = Disk.EMPTY;
  private @Nullable Loop loop;
  private @Nullable Formation formation;
  private long instance;
  private boolean manages;

  /** The version of the application that this cluster member runs when it starts. */
  int release = 1;

  /** The cluster id in the member's configuration, or an empty string if none is configured. */
  String requiredSwarm = "";

  /**
   * The member list in this member's configuration, or null if it uses the same list as the other
   * members.
   */
  @Nullable MemberList otherList;

  /** Whether the member is configured with a secret that the other members do not accept. */
  boolean otherSecret;

  /** The contents of a member's disk, which survive a restart of its process. */
  record Disk(Phase phase, @Nullable FormingSwarm swarm, @Nullable NodeId identity) {
    static final Disk EMPTY = new Disk(Phase.EMPTY, null, null);

    Disk in(Phase next) {
      return new Disk(next, swarm, identity);
    }
  }

  SimulatedMember(SimulatedCluster cluster, SimulatedMembers all, SimulatedMachine machine) {
    this.cluster = cluster;
    this.all = all;
    this.machine = machine;
  }

  String name() {
    return machine.name;
  }

  MemberList list() {
    return otherList == null ? all.list : otherList;
  }

  Disk disk() {
    return disk;
  }

  @Nullable NodeId identity() {
    return disk.identity();
  }

  boolean isUp() {
    return loop != null;
  }

  /** Returns whether the member has started its manager. */
  boolean manages() {
    return manages;
  }

  List<String> troubles() {
    return isUp() && formation != null ? formation.troubles() : List.of("it does not run");
  }

  void start() {
    if (isUp()) {
      return;
    }
    cluster.note("member " + name() + " starts with release " + release + ", " + disk.phase());
    instance = cluster.chance().nextLong();
    loop = new PausableLoop(cluster.time().newLoop(name() + "-cluster"), machine);
    formation = new Formation(loop, this, requiredSwarm);
    if (disk.phase() != Phase.EMPTY) {
      startManager();
    }
    formation.start();
  }

  /**
   * Kills the member's process. A member that was still founding or joining a swarm is left with an
   * empty disk.
   *
   * @param silently whether the agent's connection stays open, as after a power loss
   */
  void kill(boolean silently) {
    if (loop != null) {
      loop.close();
      loop = null;
      stopManager(silently);
      if (disk.phase() == Phase.ENTERING) {
        replaceDisk(Disk.EMPTY);
      }
    }
  }

  /**
   * Replaces the member's disk and discards its replicated log. The member's manager must not be
   * running.
   */
  void replaceDisk(Disk other) {
    all.forgetLog(this);
    disk = other;
  }

  /**
   * Replaces the node id on this member's simulated disk. The simulation forms a cluster with a
   * simplified model, and then switches to the real manager code. That code knows the member's
   * machine by a different node id, so the id on the disk must be replaced.
   */
  void identifyAs(NodeId id) {
    disk = new Disk(disk.phase(), disk.swarm(), id);
  }

  private void startManager() {
    manages = true;
    all.startEngine(this);
  }

  private void stopManager(boolean silently) {
    manages = false;
    if (silently) {
      cluster.power().off(machine, false);
    } else {
      cluster.power().halt(machine);
    }
  }

  @Override
  public Standing standing() {
    String swarm = disk.swarm() == null ? "" : disk.swarm().id;
    return new Standing(instance, list(), disk.phase(), swarm, activity(), false, "", 0);
  }

  private Activity activity() {
    FormingSwarm swarm = disk.swarm();
    if (!manages || swarm == null) {
      return Activity.STOPPED;
    }
    if (all.hasEngine(swarm)) {
      if (machine.manager == null) {
        return Activity.LEADERLESS;
      } else if (machine.manager.isLeading()) {
        return Activity.LEADING;
      }
      return cluster.leaderFor(machine) == null ? Activity.LEADERLESS : Activity.FOLLOWING;
    }
    SimulatedMember leader = swarm.leader();
    if (leader == null
        || !swarm.hasVoter(this)
        || !cluster.network().connects(name(), leader.name())) {
      return Activity.LEADERLESS;
    }
    return equals(leader) ? Activity.LEADING : Activity.FOLLOWING;
  }

  @Override
  public boolean seesAllMembers() {
    FormingSwarm swarm = Objects.requireNonNull(disk.swarm());
    if (all.hasEngine(swarm)) {
      return machine.manager != null
          && MemberReplacement.hasAllVoters(machine.manager.store().view(), list());
    }
    return activity() != Activity.LEADERLESS && swarm.size() >= list().size();
  }

  @Override
  public CompletionStage<List<String>> addresses() {
    return CompletableFuture.completedFuture(all.addressesFor(this));
  }

  @Override
  public CompletionStage<Standing> ask(String address) {
    Disk own = disk;
    return call(address, other -> CompletableFuture.completedFuture(other.standingFor(own)));
  }

  private Standing standingFor(Disk asker) {
    boolean replaced =
        name().equals(cluster.leaderName())
            && asker.identity() != null
            && all.hasEngine(asker.swarm())
            && MemberReplacement.isReplaced(cluster.view(), asker.identity());
    return replaced ? standing().replacingAsker() : standing();
  }

  /**
   * Calls another member over the simulated network. The result completes on the loop of the
   * caller's current process, and fails if no response arrives within five seconds.
   */
  private <T> CompletionStage<T> call(
      String address, Function<SimulatedMember, CompletionStage<T>> request) {
    Loop own = Objects.requireNonNull(loop);
    long caller = instance;
    SimulatedMember other = all.at(address);
    if (other == null || other.otherSecret != otherSecret) {
      return later(() -> {
        throw new UnavailableException("no member answers at " + address);
      });
    }
    SimulatedNetwork.Channel back = cluster.network().channel(other.name(), name());
    CompletableFuture<T> answer = new CompletableFuture<>();
    Function<String, Runnable> fail =
        why -> () -> answer.completeExceptionally(new UnavailableException(why));
    own.schedule(CALL_LIMIT, fail.apply("no answer"));
    Runnable serve =
        () -> {
          Objects.requireNonNull(other.formation).greetedBy(caller);
          request
              .apply(other)
              .whenComplete((value, failure) -> {
                Runnable end =
                    failure == null ? () -> answer.complete(value) : fail.apply("refused");
                back.send(() -> own.execute(end));
              });
        };
    cluster
        .network()
        .channel(name(), other.name())
        .send(() -> {
          if (other.loop == null) {
            back.send(() -> own.execute(fail.apply("connection refused")));
          } else {
            other.loop.execute(serve);
          }
        });
    return answer;
  }

  /** Runs {@code work} after a random delay, so that faults can occur before it completes. */
  private <T> CompletionStage<T> later(Supplier<T> work) {
    CompletableFuture<T> done = new CompletableFuture<>();
    Objects.requireNonNull(loop)
        .schedule(
            cluster.chance().between(Duration.ZERO, MAX_STEP),
            () -> {
              try {
                done.complete(work.get());
              } catch (UnavailableException failed) {
                done.completeExceptionally(failed);
              }
            });
    return done;
  }

  private CompletionStage<?> step(Runnable work) {
    return later(() -> {
      work.run();
      return disk;
    });
  }

  @Override
  public CompletionStage<?> found(String ownAddress) {
    FormingSwarm swarm = all.newSwarm(this);
    NodeId id = cluster.ids().node();
    return enter(new Disk(Phase.ENTERING, swarm, id), () -> swarm.add(this, id));
  }

  @Override
  public CompletionStage<?> join(String leader, String ownAddress) {
    return call(leader, other -> all.admit(other, this))
        .thenCompose(admitted -> enter(admitted, () -> all.addVoter(this)));
  }

  private CompletionStage<?> enter(Disk entering, Runnable becomeVoter) {
    disk = entering;
    return step(
            () -> {
              becomeVoter.run();
              startManager();
            })
        .thenCompose(_ -> step(() -> disk = disk.in(Phase.FORMING)))
        .whenComplete((_, failure) -> {
          if (failure != null) {
            empty();
          }
        });
  }

  private void empty() {
    stopManager(false);
    replaceDisk(Disk.EMPTY);
  }

  @Override
  public CompletionStage<?> confirm() {
    all.formed(this);
    return step(() -> disk = disk.in(Phase.FORMED));
  }

  @Override
  public CompletionStage<?> resume() {
    return step(this::startManager);
  }

  @Override
  public CompletionStage<?> discard(String why) {
    cluster.note("member " + name() + " empties its disk: " + why);
    return step(this::empty);
  }

  @Override
  public void warn(String conflict) {
    cluster.note("member " + name() + " warns: " + conflict);
  }

  @Override
  public void delayed(String reason, boolean expected) {
    cluster.note("member " + name() + " is delayed: " + reason);
  }
}
