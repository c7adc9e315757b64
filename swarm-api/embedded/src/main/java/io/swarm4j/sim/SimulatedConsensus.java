package io.swarm4j.sim;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.sim.SimulatedLog.Proposal;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.DiskTimeout;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Models the observable behavior of the managers' consensus protocol. Each term has one leader, and
 * an entry commits once a majority has it on disk. Followers can lag, and a deposed leader learns
 * late that it was replaced.
 *
 * <p>The class owns the voters, the current term and leader, the entries in flight and the
 * committed log. It runs on the simulation's single thread. It computes the outcome of the protocol
 * from latencies, partitions and disks instead of exchanging messages. That is cheap, but it does
 * not test the Raft implementation.
 *
 * <p>When a leader is lost, the entries that a majority has survive and the others are dropped.
 * Occasionally a dropped entry of an earlier term still reaches the log later, and every replica
 * must then reject it.
 */
final class SimulatedConsensus {
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(1_000);
  private static final Duration MAX_TIMEOUT = Duration.ofMillis(2_000);
  private static final Duration MAX_DELAY_OF_STALE = Duration.ofMillis(500);
  private static final double STALE_ENTRIES = 0.5;

  private final VirtualTime time;
  private final Loop loop;
  private final Chance chance;
  private final SimulatedNetwork network;
  private final int fullEntrySize;
  private final Supplier<ClusterSpec> settings;
  private final Voters voters;
  private final ArrayDeque<Proposal> inFlight = new ArrayDeque<>();
  private final CommittedItems items = new CommittedItems();
  private long term;
  private int restores;
  private @Nullable SimulatedLog leader;
  private Timer election = Timer.NONE;
  private boolean electionPlanned;

  SimulatedConsensus(
      VirtualTime time,
      SimulatedNetwork network,
      List<String> managers,
      int fullEntrySize,
      Supplier<ClusterSpec> settings) {
    this.settings = settings;
    this.time = time;
    this.loop = time.newLoop("consensus");
    this.chance = time.newChance();
    this.network = network;
    this.fullEntrySize = fullEntrySize;
    this.voters = new Voters(network, managers);
    network.onChange(this::review);
  }

  int fullEntrySize() {
    return fullEntrySize;
  }

  /** Returns whether a machine is a voter, regardless of whether it is running. */
  boolean isVoter(String name) {
    return voters.named(name) != null;
  }

  int voterCount() {
    return voters.all().size();
  }

  /**
   * Adds a machine as a voter with an empty disk.
   *
   * @throws UnavailableException if there is no leader
   */
  void enter(String name) {
    if (!isHealthy()) {
      throw new UnavailableException("there is no leader that could let " + name + " in");
    }
    voters.enter(name);
    review();
  }

  /**
   * Removes a voter and discards its disk. If the voter is the leader, it only steps down, and the
   * next leader must repeat the removal.
   *
   * @param asker the manager that requests the removal, which must be the leader
   * @return a stage that fails with {@link UnavailableException} if the voter was not removed, for
   *     example because the remaining voters would have no quorum
   */
  CompletionStage<Void> remove(String asker, String name) {
    SimulatedLog now = leader;
    Voter leaving = voters.named(name);
    if (leaving == null) {
      return CompletableFuture.completedFuture(null);
    }
    if (now == null || !isHealthy() || !now.voter.name.equals(asker)) {
      return refused(asker + " does not lead");
    }
    String obstacle = voters.obstacleToRemoval(now.voter, leaving);
    if (!obstacle.isEmpty()) {
      return refused(obstacle);
    }
    if (now.voter == leaving) {
      depose();
      return refused("it leads, and hands over first");
    }
    voters.remove(leaving);
    SimulatedLog gone = leaving.log;
    if (gone != null) {
      gone.loop.execute(gone::lose);
    }
    review();
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.schedule(network.reliableLatency(asker, name), () -> done.complete(null));
    return done;
  }

  private static CompletionStage<Void> refused(String why) {
    return CompletableFuture.failedFuture(new UnavailableException(why));
  }

  /** Returns the name of the current leader, or null if there is none. */
  @Nullable String leader() {
    return leader == null ? null : leader.voter.name;
  }

  /** Creates the log for a newly started process of a manager. */
  SimulatedLog start(String name, Loop managersLoop) {
    Voter voter = Objects.requireNonNull(voters.named(name), name);
    SimulatedLog log = new SimulatedLog(this, voter, managersLoop);
    voter.log = log;
    return log;
  }

  void opened(SimulatedLog log) {
    if (term == 0) {
      if (voters.allOpen()) {
        elect();
      }
    } else {
      review();
    }
  }

  /**
   * Handles a manager that has closed its log gracefully. If the manager was the leader, a
   * successor is elected immediately.
   */
  void left(Voter voter, View state) {
    voter.store(state);
    voter.log = null;
    if (leader != null && leader.voter == voter) {
      elect();
    }
    review();
  }

  /**
   * Handles the crash of a manager's process.
   *
   * @param losesState whether the manager also loses its disk
   */
  void crashed(String name, boolean losesState) {
    Voter voter = voters.named(name);
    if (voter == null) {
      return;
    }
    SimulatedLog log = voter.log;
    if (log != null && log.isOpen()) {
      voter.store(log.replica().state());
    }
    voter.log = null;
    if (losesState) {
      voter.storedState = View.EMPTY;
      voter.term = 0;
      voter.applied = 0;
    }
    review();
  }

  /**
   * Replaces the contents of every voter's disk with the given state. No manager may be running.
   * The terms begin again, as in the new Raft group of a real restore.
   */
  void restore(View state) {
    leader = null;
    inFlight.clear();
    restores++;
    term = 1;
    items.restore(state, term);
    for (Voter voter : voters.all()) {
      voter.log = null;
      voter.storedState = state;
      voter.term = term;
      voter.applied = items.end();
    }
  }

  /** Deposes the leader and schedules an election. */
  void depose() {
    SimulatedLog old = leader;
    if (old != null) {
      leader = null;
      resolveInFlight();
      notifyDeposed(old);
      review();
    }
  }

  /** Handles a manager that gives up its leadership because it cannot write. */
  void resigned(SimulatedLog log) {
    log.lose();
    if (log == leader) {
      leader = null;
      resolveInFlight();
      review();
    }
  }

  void disk(String name, Duration delay, boolean full) {
    Voter voter = voters.named(name);
    if (voter == null) {
      return;
    }
    voter.diskDelay = delay;
    voter.diskFull = full;
    voter.diskHangs = false;
    review();
  }

  /** Makes a voter's disk complete no writes until the next call of {@link #disk}. */
  void hangDisk(String name) {
    Voter voter = voters.named(name);
    if (voter != null) {
      voter.diskHangs = true;
      review();
    }
  }

  void propose(Proposal proposal) {
    if (proposal.proposer != leader) {
      if (proposal.entry.term() < term && chance.withProbability(STALE_ENTRIES)) {
        appendLater(proposal.entry);
      }
      // Ignores the proposal, because the proposer is no longer the leader. The proposer is
      // notified of that later.
      return;
    }
    inFlight.add(proposal);
    plan(proposal);
  }

  /**
   * Computes when a majority will have an entry on disk and when the leader will learn of it, and
   * schedules the commit. The entry stays unscheduled while no majority can write it.
   */
  private void plan(Proposal proposal) {
    String from = proposal.proposer.voter.name;
    long now = time.elapsed().toNanos();
    Voter proposer = proposal.proposer.voter;
    if (proposer.isStalledFor(diskTimeout())) {
      loop.schedule(diskTimeout(), () -> stepDownIfDiskStalled(proposal));
    }
    long own = proposer.diskHangs ? Long.MAX_VALUE : now + proposer.diskDelay.toNanos();
    List<long[]> acks = new ArrayList<>();
    for (Voter other : voters.all()) {
      if (other != proposer && other.canWrite() && network.connects(from, other.name)) {
        long there =
            now + network.reliableLatency(from, other.name).toNanos() + other.diskDelay.toNanos();
        acks.add(new long[] {there, there + network.reliableLatency(other.name, from).toNanos()});
      }
    }
    int needed = voters.majority() - 1;
    if (acks.size() < needed) {
      return;
    }
    acks.sort((a, b) -> Long.compare(a[1], b[1]));
    proposal.durableAt = needed == 0 ? own : Math.max(own, acks.get(needed - 1)[0]);
    if (acks.size() > needed && proposer.isStalledFor(diskTimeout())) {
      // Counts the entry as durable once enough followers have stored it to form a majority on
      // their own. The leader's disk is stalled, so the entry does not wait for it.
      proposal.durableAt = acks.get(needed)[0];
    }
    proposal.committedAt = needed == 0 ? own : Math.max(own, acks.get(needed - 1)[1]);
    // Delays this proposal until all earlier proposals are committed, because entries commit in
    // order.
    for (Proposal before : inFlight) {
      if (before == proposal) {
        break;
      }
      proposal.durableAt = Math.max(proposal.durableAt, before.durableAt);
      proposal.committedAt = Math.max(proposal.committedAt, before.committedAt);
    }
    if (proposal.committedAt != Long.MAX_VALUE) {
      loop.schedule(Duration.ofNanos(proposal.committedAt - now), this::commitDue);
    }
  }

  /**
   * Deposes the leader if its stalled disk has kept this proposal from committing within the disk
   * timeout. The leader stays in office unless a reachable majority of the voters have responsive
   * disks.
   */
  private void stepDownIfDiskStalled(Proposal proposal) {
    SimulatedLog log = proposal.proposer;
    if (inFlight.contains(proposal) && voters.isOvertaken(log.voter, diskTimeout())) {
      depose();
    }
  }

  private Duration diskTimeout() {
    FailoverTiming timing = FailoverTiming.of(settings.get());
    return DiskTimeout.of(timing == null ? MIN_TIMEOUT : timing.electionTimeout());
  }

  private void commitDue() {
    long now = time.elapsed().toNanos();
    while (!inFlight.isEmpty() && inFlight.peek().committedAt <= now) {
      Proposal head = inFlight.remove();
      items.add(term, head.entry);
      head.proposer.loop.execute(() -> {
        deliver(head.proposer, items.end());
        head.proposer.answer(head);
      });
    }
    voters.all().forEach(this::replicateTo);
  }

  private void append(LogEntry entry) {
    items.add(term, entry);
    voters.all().forEach(this::replicateTo);
  }

  private void appendLater(LogEntry entry) {
    int group = restores;
    loop.schedule(
        chance.between(Duration.ZERO, MAX_DELAY_OF_STALE),
        () -> {
          if (group == restores) {
            append(entry);
          }
        });
  }

  /**
   * Schedules the delivery of the committed log entries that the voter's manager has not applied
   * yet.
   */
  private void replicateTo(Voter voter) {
    SimulatedLog log = voter.log;
    if (log == null || !log.isOpen() || voter.applied >= items.end() || leader == null) {
      return;
    }
    if (log == leader) {
      log.loop.execute(() -> deliver(log, items.end()));
    } else if (!voter.replicating
        && voter.canWrite()
        && network.connects(leader.voter.name, voter.name)) {
      voter.replicating = true;
      long upTo = items.end();
      Duration delay = network.reliableLatency(leader.voter.name, voter.name).plus(voter.diskDelay);
      loop.schedule(
          delay,
          () -> {
            voter.replicating = false;
            if (voter.log == log) {
              log.loop.execute(() -> deliver(log, upTo));
            }
            log.loop.execute(() -> replicateTo(voter));
          });
    }
  }

  private void deliver(SimulatedLog log, long upTo) {
    items.deliver(log, upTo);
    if (log == leader) {
      items.compact(log);
    }
  }

  /**
   * Reacts to a change in the simulated network, the disks or the running processes. A healthy
   * leader resumes replication. If there is no healthy leader, an election is scheduled.
   */
  void review() {
    if (term == 0) {
      return;
    }
    if (isHealthy()) {
      inFlight.stream().filter(p -> p.committedAt == Long.MAX_VALUE).forEach(this::plan);
      voters.all().forEach(this::replicateTo);
    } else if (!electionPlanned) {
      electionPlanned = true;
      election =
          loop.schedule(
              failureDetectionDelay(),
              () -> {
                electionPlanned = false;
                if (!isHealthy()) {
                  elect();
                }
                review();
              });
    }
  }

  /**
   * Returns a random duration that the followers need to detect a failed leader. This is one to two
   * seconds by default. If the swarm has a failover time configured, the duration is one to four
   * election timeouts, which covers the worst case of Ratis.
   */
  private Duration failureDetectionDelay() {
    FailoverTiming timing = FailoverTiming.of(settings.get());
    return timing == null
        ? chance.between(MIN_TIMEOUT, MAX_TIMEOUT)
        : chance.between(timing.electionTimeout(), timing.electionTimeout().multipliedBy(4));
  }

  /**
   * Returns how long ago a majority last confirmed that the manager of the given log is the leader.
   * If the swarm has a failover time configured, half an election timeout is added to the result.
   * This models a real leader, which sends its heartbeats only at that interval.
   */
  Duration unconfirmedFor(SimulatedLog log) {
    if (log == leader && isHealthy()) {
      log.confirmed = time.elapsed();
    }
    FailoverTiming timing = FailoverTiming.of(settings.get());
    Duration beat = timing == null ? Duration.ZERO : timing.electionTimeout().dividedBy(2);
    return time.elapsed().minus(log.confirmed).plus(beat);
  }

  private boolean isHealthy() {
    return leader != null && leader.voter.log == leader && voters.canLead(leader.voter);
  }

  private void elect() {
    List<Voter> able = voters.candidates();
    List<Voter> prompt = able.stream().filter(v -> !v.isStalledFor(diskTimeout())).toList();
    // Prefer fast disks, because the first candidate to store its vote wins.
    List<Voter> candidates = prompt.isEmpty() ? able : prompt;
    SimulatedLog old = leader;
    if (candidates.isEmpty()) {
      leader = null;
      resolveInFlight();
      if (old != null) {
        notifyDeposed(old);
      }
      return;
    }
    SimulatedLog next =
        Objects.requireNonNull(candidates.get(chance.nextInt(candidates.size())).log);
    resolveInFlight();
    leader = next;
    long newTerm = ++term;
    items.beginTerm(newTerm);
    next.loop.execute(() -> {
      if (leader == next && term == newTerm) {
        deliver(next, items.end());
        next.gain(newTerm);
      }
    });
    if (old != null && old != next) {
      notifyDeposed(old);
    }
    voters.all().forEach(this::replicateTo);
  }

  /**
   * Decides what happens to the entries that were still uncommitted when the leader was lost.
   * Entries that a majority has on disk are committed. Each other entry is either dropped or, at
   * random, appended to the log after a delay, when it is already stale.
   */
  private void resolveInFlight() {
    long now = time.elapsed().toNanos();
    boolean survives = true;
    for (Proposal proposal : inFlight) {
      survives &= proposal.durableAt <= now;
      if (survives) {
        items.add(term, proposal.entry);
      } else if (chance.withProbability(STALE_ENTRIES)) {
        appendLater(proposal.entry);
      }
    }
    inFlight.clear();
  }

  /**
   * Schedules the moment at which a replaced leader learns that it no longer leads. If the new
   * leader can reach the old leader, the delay is the network latency between them. Otherwise the
   * delay is the time that a manager needs to detect a failure.
   */
  private void notifyDeposed(SimulatedLog old) {
    Duration patience =
        leader != null && network.connects(leader.voter.name, old.voter.name)
            ? network.reliableLatency(leader.voter.name, old.voter.name)
            : failureDetectionDelay();
    loop.schedule(
        patience,
        () ->
            old.loop.execute(() -> {
              if (old != leader) {
                old.lose();
              }
            }));
  }

  void snapshotAtNextCommit() {
    items.forgetAllSoon();
  }

  void close() {
    election.cancel();
  }
}
