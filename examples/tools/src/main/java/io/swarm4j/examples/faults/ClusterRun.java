package io.swarm4j.examples.faults;

import io.swarm4j.examples.faults.FencedResource.Holder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Injects random faults into a {@link MemberCluster}, one at a time. After each fault, the
 * application's singleton and all its shards must be running again, and be evenly distributed over
 * the members.
 *
 * <p>This object owns the cluster. It also owns a private network for partitions, if the process
 * has the privileges to create one. The calling thread injects the faults. The seed determines the
 * choice of faults, but the processes run in real time, so a run cannot be reproduced exactly.
 */
final class ClusterRun implements AutoCloseable {
  private static final Duration CLOCK_STEP = Duration.ofSeconds(10);

  private final Path directory;
  private final int size;
  private final Random random;
  private final Duration failover;
  private final Consumer<String> log;
  private final MemberCluster cluster;
  private final BrokenMemberFaults broken;
  private @Nullable Switchboard network;
  private @Nullable AddressFaults addresses;
  private @Nullable RecoveryFaults recovery;
  private @Nullable LoopDisks disks;
  private List<String> backup = List.of();
  private Instant backedUp = Instant.MIN;

  private int takeovers;
  private int timely;

  enum Kind {
    KILL,
    PAUSE,
    PARTITION,
    LOST_DISK,
    COPIED_DISK,
    UPGRADE,
    SWAPPED_ADDRESSES,
    ROTATED_ADDRESSES,
    REUSED_ADDRESS,
    FOREIGN_ADDRESS,
    POWER_FAILURE,
    TORN_TAILS,
    MISSED_GROWTH,
    BACKUP_WITHOUT_MAJORITY,
    MISTAKEN_RESTORE,
    RIVAL_FOR_A_WORKER,
    FULL_DISK,
    HANGING_DISK,
    ONE_WAY_PARTITION,
    CPU_QUOTA;

    /** Checks whether the fault is a sequence of steps on a private network, without an action. */
    boolean isSequence() {
      return compareTo(SWAPPED_ADDRESSES) >= 0;
    }
  }

  /**
   * An additional event, such as an operator's action, that occurs while a member's fault lasts.
   */
  enum Action {
    NOTHING,
    DRAIN,
    REMOVAL,
    CLOCK_BACK,
    CLOCK_AHEAD,
    OTHER_FAILOVER,
    OTHER_SECRET,
    OTHER_LIST,
    RESTORE,
    BACKUP
  }

  ClusterRun(Path directory, int size, long seed, Duration failover, Consumer<String> log) {
    this.directory = directory;
    this.size = size;
    this.random = new Random(seed);
    this.failover = failover;
    this.log = log;
    this.cluster = new MemberCluster(directory, failover, period(failover), size);
    this.broken = new BrokenMemberFaults(cluster, size, failover, random);
  }

  /**
   * Returns the interval between runs of the scheduled job, in seconds. At least two runs are due
   * within {@code failover}, which is the time allowed for moving work off a lost node.
   */
  private static int period(Duration failover) {
    return IntStream.of(30, 10, 5, 2)
        .filter(seconds -> 2L * seconds <= failover.toSeconds())
        .findFirst()
        .orElse(1);
  }

  /**
   * Injects up to {@code faults} faults of the selected kinds, one after another. During each
   * simple fault, performs a random action, such as draining a node. Returns the violated
   * guarantees, or an empty list if there were none.
   */
  List<String> run(int faults, List<Kind> selected) throws IOException, InterruptedException {
    List<Kind> kinds = new ArrayList<>(selected);
    List<Action> actions = new ArrayList<>(List.of(Action.values()));
    if (LoopDisks.isPossible()) {
      disks = new LoopDisks(directory);
    } else {
      log.accept(
          "skipping power failures and failing disks, because they need root and loop devices");
      kinds.removeAll(
          List.of(Kind.POWER_FAILURE, Kind.TORN_TAILS, Kind.FULL_DISK, Kind.HANGING_DISK));
    }
    if (!Switchboard.hasFirewall()
        && kinds.removeAll(List.of(Kind.ONE_WAY_PARTITION, Kind.RIVAL_FOR_A_WORKER))) {
      log.accept("skipping one-way partitions and rivals for a worker, because they need nftables");
    }
    if (!CpuQuota.isPossible() && kinds.remove(Kind.CPU_QUOTA)) {
      log.accept("skipping CPU quotas, because they need root and control groups");
    }
    if (Switchboard.isPossible()) {
      network = new Switchboard();
      addresses = new AddressFaults(cluster.managers(), network, directory, random);
      recovery = new RecoveryFaults(cluster, size, network, random);
    } else {
      log.accept(
          "skipping partitions, copied disks, address changes, resizing and the checks of"
              + " backups, because they need root and iproute2");
      kinds.removeIf(Kind::isSequence);
      actions.remove(Action.BACKUP);
      kinds.removeAll(List.of(Kind.PARTITION, Kind.COPIED_DISK));
    }
    if (kinds.isEmpty()) {
      return List.of("none of the faults " + selected + " is possible on this machine");
    }
    List<String> found = new ArrayList<>();
    try {
      cluster.start(network, disks);
      for (int done = 0; done < faults && cluster.violations().isEmpty(); done++) {
        if (done % kinds.size() == 0) {
          Collections.shuffle(kinds, random);
        }
        Kind kind = kinds.get(done % kinds.size());
        Action action =
            kind.isSequence() ? Action.NOTHING : actions.get(random.nextInt(actions.size()));
        log.accept(done + 1 + ": " + strike(kind, action));
        cluster.awaitShares();
        cluster.awaitWatches();
        cluster.requireNotes(1 + random.nextInt(size));
      }
      Instant end = Instant.now();
      cluster.await("the scheduled runs until " + end, () -> cluster.resource().hasRunSince(end));
      cluster.awaitRequests(end);
    } catch (IllegalStateException | IOException stuck) {
      found.add(String.valueOf(stuck.getMessage()));
    }
    found.addAll(cluster.violations());
    log.accept(cluster.resource().report());
    log.accept(cluster.ledger().report());
    log.accept(
        cluster.notes().size()
            + " notes were confirmed; "
            + (recovery == null ? 0 : recovery.checkedBackups())
            + " backups were restored beside the cluster and compared with them");
    log.accept(timely + " of " + takeovers + " takeovers were within the failover time");
    return found;
  }

  /**
   * Injects one fault into a cluster member, and performs {@code action} while the fault lasts.
   * Returns a description of what happened once the fault has ended. The affected member is the
   * leader with a probability of one half.
   */
  private String strike(Kind kind, Action action) throws IOException, InterruptedException {
    if (action == Action.RESTORE) {
      backUpAndMoveOn();
    }
    int leader = cluster.leader();
    int member = random.nextBoolean() ? leader : others(leader).get(random.nextInt(size - 1));
    Thread.sleep(random.nextInt(300));

    String outcome =
        switch (kind) {
          case KILL -> kill(member, false, action);
          case LOST_DISK -> kill(member, true, action);
          case PAUSE -> pause(member, action);
          case PARTITION -> partition(member, action);
          case COPIED_DISK -> copy(member, action);
          case UPGRADE -> upgrade(member, action);
          case SWAPPED_ADDRESSES -> Objects.requireNonNull(addresses).swap(member);
          case ROTATED_ADDRESSES -> Objects.requireNonNull(addresses).rotateAll();
          case REUSED_ADDRESS -> Objects.requireNonNull(addresses).reuse();
          case FOREIGN_ADDRESS -> Objects.requireNonNull(addresses).lendToAnotherSwarm(member);
          case POWER_FAILURE, TORN_TAILS ->
              Objects.requireNonNull(recovery)
                  .cutPower(Objects.requireNonNull(disks), kind == Kind.TORN_TAILS);
          case MISSED_GROWTH -> Objects.requireNonNull(recovery).resizeWithout(member);
          case BACKUP_WITHOUT_MAJORITY -> Objects.requireNonNull(recovery).backUpAlone(member);
          case MISTAKEN_RESTORE -> Objects.requireNonNull(recovery).restoreOn(member);
          case RIVAL_FOR_A_WORKER ->
              new WorkerFaults(cluster, size, Objects.requireNonNull(network), directory)
                  .offerRivalAt(member);
          case FULL_DISK -> broken.fillDisk(member, Objects.requireNonNull(disks));
          case HANGING_DISK -> broken.hangDisk(member, Objects.requireNonNull(disks));
          case ONE_WAY_PARTITION -> broken.closePorts(member, Objects.requireNonNull(network));
          case CPU_QUOTA -> broken.throttle(member);
        };
    undo(action, member);
    if (List.of(Kind.ROTATED_ADDRESSES, Kind.REUSED_ADDRESS, Kind.POWER_FAILURE, Kind.TORN_TAILS)
        .contains(kind)) {
      return text(kind) + ": " + outcome;
    }
    return text(kind)
        + " of "
        + MemberCluster.name(member)
        + (member == leader ? ", the leader" : "")
        + (action == Action.NOTHING ? "" : ", with " + text(action))
        + ": "
        + outcome;
  }

  /**
   * Takes a backup, and then restarts a random member to make the backup outdated. The restart
   * replaces the member's tasks, so the swarm issues leases and fencing tokens that the backup does
   * not contain.
   */
  private void backUpAndMoveOn() throws IOException, InterruptedException {
    backUp(1 + random.nextInt(size));
    int member = 1 + random.nextInt(size);
    cluster.terminate(member);
    cluster.restart(member);
    cluster.awaitShares();
  }

  /**
   * Erases the disks of all members other than {@code member}, and restarts them. The first of them
   * starts from the backup, and the rest with empty disks.
   */
  private void restoreOthers(int member) throws IOException, InterruptedException {
    List<Integer> others = others(member);
    for (int other : others) {
      discard(other);
    }
    cluster.loseDisksOfAddedMembers();
    cluster.resource().restored(backedUp.minus(failover), Instant.now());
    cluster.notes().restored(backedUp, Instant.now());
    cluster.ledger().restored(backedUp, Instant.now());
    cluster.restart(others.get(0), backup);
    for (int other : others.subList(1, others.size())) {
      cluster.restart(other);
    }
  }

  /** Returns the numbers of all other members, beginning with the next number. */
  private List<Integer> others(int member) {
    return IntStream.range(member, member + size - 1).mapToObj(each -> each % size + 1).toList();
  }

  private void discard(int member) throws IOException, InterruptedException {
    cluster.process(member).kill();
    cluster.loseDisk(member);
  }

  private static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private String kill(int member, boolean losesDisk, Action action)
      throws IOException, InterruptedException {
    Instant killed = Instant.now();
    cluster.process(member).kill();
    if (losesDisk) {
      cluster.loseDisk(member);
    }
    String outcome = waitOutFault(member, killed, action, false);
    cluster.restart(member);
    return outcome;
  }

  private void backUp(int member) throws IOException {
    backedUp = Instant.now();
    backup = cluster.backup(member);
  }

  private String pause(int member, Action action) throws IOException, InterruptedException {
    Instant from = Instant.now();
    cluster.process(member).signal("STOP");
    try {
      return waitOutFault(member, from, action, false);
    } finally {
      cluster.process(member).signal("CONT");
      cluster.resource().paused(MemberCluster.name(member), from, Instant.now());
    }
  }

  private String partition(int member, Action action) throws IOException, InterruptedException {
    Switchboard cables = Objects.requireNonNull(network);
    cables.pull(member);
    String outcome = waitOutFault(member, Instant.now(), action, true);
    cables.plugIn(member);
    return outcome;
  }

  private String copy(int member, Action action) throws IOException, InterruptedException {
    Map<String, Holder> held = cluster.heldBy(member);
    try (ManagerProcess original = cluster.replaceByCopy(member, Objects.requireNonNull(network))) {
      act(action, member, original);
      cluster.await(
          "a successor for each part of the original",
          () ->
              held.entrySet().stream()
                  .allMatch(
                      part -> cluster.resource().hasSuccessor(part.getKey(), part.getValue())));
      // Waits long enough that the original process would write again if it were still working.
      Thread.sleep(failover.toMillis());
    }
    return "the copy replaced the original";
  }

  private String upgrade(int member, Action action) throws IOException, InterruptedException {
    Duration gap = cluster.terminate(member);
    act(action, member, null);
    cluster.upgrade(member);
    cluster.restart(member);
    return "its work was interrupted for " + gap.toMillis() + " ms";
  }

  /**
   * Performs {@code action} while a member is faulty, and then waits until it is time to end the
   * fault. In a third of the calls, the wait has a random length below the configured failover
   * time. In the other calls, it lasts until other members have taken over the faulty member's
   * work.
   *
   * @param listens whether the faulty member still accepts commands on its standard input
   * @return a description of the outcome
   */
  private String waitOutFault(int member, Instant since, Action action, boolean listens)
      throws IOException, InterruptedException {
    Map<String, Holder> held = cluster.heldBy(member);
    Duration promised = cluster.longestFailover();
    act(action, member, listens ? cluster.process(member) : null);
    if (random.nextInt(3) == 0) {
      long millis = random.nextLong(failover.toMillis());
      Thread.sleep(millis);
      return "the fault ended after " + millis + " ms";
    }
    Duration takeover = cluster.awaitTakeover(member, held, since);
    // Counts the failover, and whether it met the guaranteed time. A restore from a backup is left
    // out, because it has no guaranteed failover time.
    if (action != Action.RESTORE) {
      takeovers++;
      timely += takeover.compareTo(promised) <= 0 ? 1 : 0;
    }
    return "its work ran elsewhere after " + takeover.toMillis() + " ms";
  }

  /**
   * Performs an action, such as a drain, while a fault affects one cluster member. Requests to the
   * swarm are sent through another member.
   *
   * @param struck the affected member's process, or null if it no longer accepts commands. If it is
   *     null, an action that shifts the clock is applied to another member instead.
   */
  private void act(Action action, int member, @Nullable ManagerProcess struck)
      throws IOException, InterruptedException {
    String name = MemberCluster.name(member);
    ManagerProcess other = nextMember(member);
    ManagerProcess clock = struck == null ? other : struck;
    switch (action) {
      case NOTHING -> {}
      case DRAIN -> cluster.awaitAnswer(others(member).get(0), "availability " + name + " DRAIN");
      case REMOVAL -> {
        cluster.awaitAnswer(others(member).get(0), "demote " + name);
        Instant end = Instant.now().plus(failover);
        while (!other.ask("remove " + name).startsWith("OK") && Instant.now().isBefore(end)) {
          // Waits before retrying the removal. The swarm refuses to remove a node while that node's
          // status is still ready.
          Thread.sleep(20);
        }
      }
      case CLOCK_BACK -> clock.require("clock " + CLOCK_STEP.negated());
      case CLOCK_AHEAD -> clock.require("clock " + CLOCK_STEP);
      case OTHER_FAILOVER -> cluster.changeFailover(member);
      case OTHER_SECRET -> cluster.changeSecret(member);
      case OTHER_LIST -> cluster.changeList(member);
      case RESTORE -> restoreOthers(member);
      case BACKUP -> backUp(others(member).get(0));
    }
  }

  /** Reverts an action, so that the cluster has all its members again. */
  private void undo(Action action, int member) throws IOException, InterruptedException {
    switch (action) {
      case NOTHING -> {}
      case DRAIN ->
          cluster.awaitAnswer(
              others(member).get(0), "availability " + MemberCluster.name(member) + " ACTIVE");
      case REMOVAL -> {
        discard(member);
        cluster.restart(member);
      }
      case RESTORE -> {
        // The struck member may have joined the restored cluster before the other members did.
        // Erasing its disk could then take one of only two votes, and the quorum would be lost.
        for (int other : others(member)) {
          cluster.awaitHealth(other);
        }
        discard(member);
        cluster.restart(member);
      }
      case BACKUP -> Objects.requireNonNull(recovery).check(backup, backedUp);
      case CLOCK_BACK, CLOCK_AHEAD -> {
        cluster.process(member).require("clock " + Duration.ZERO);
        nextMember(member).require("clock " + Duration.ZERO);
      }
      case OTHER_FAILOVER, OTHER_SECRET -> cluster.restart(member);
      case OTHER_LIST -> {
        cluster.restart(member);
        // Sleeps for a fixed time instead of waiting for the member to become healthy. The member's
        // current list of members contains an address that never answers.
        Thread.sleep(failover.toMillis());
        cluster.changeList(member);
        cluster.restart(member);
      }
    }
  }

  private ManagerProcess nextMember(int member) {
    return cluster.process(others(member).get(0));
  }

  @Override
  public void close() throws IOException, InterruptedException {
    cluster.close();
    if (network != null) {
      network.close();
    }
    if (disks != null) {
      disks.close();
    }
  }
}
