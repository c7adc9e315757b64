package io.swarm4j.node.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.BrokenNotice;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.model.internal.Trouble.Cause;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.raft.internal.RaftMember;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.CpuShare;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a manager is broken, and whether it must give up its workers or its leadership.
 * See {@code docs/replication.md#when-a-manager-is-broken}.
 *
 * <p>The checks run on a loop of their own, which does not access the disk. Durations are measured
 * by counting checks, so a pause of the JVM makes no manager broken. The results may be read on any
 * thread.
 *
 * <p>The checks read the manager only through the methods from {@link #id} on, which tests
 * override.
 */
class ManagerHealth {
  private static final Logger LOG = LoggerFactory.getLogger(MemberNode.class);

  private static final Duration PERIOD = Duration.ofMillis(500);

  /** The least time that a node may need for a connection, however short the failover time is. */
  private static final Duration MIN_CONNECT_TIME = Duration.ofSeconds(5);

  /** The time for which a former leader that could not be called must also miss entries. */
  private static final Duration CONFIRMATION = Duration.ofSeconds(1);

  private static final Duration MIN_BLOCKED_TIME = Duration.ofSeconds(10);
  private static final Duration BLOCKED_UNTIL_RESTART = Duration.ofMinutes(5);
  private static final Duration FIRST_HANDOVER_PAUSE = Duration.ofMinutes(5);

  /** Takes the place of the failover time in a swarm that has Docker's timeouts. */
  private static final Duration DEFAULT_FAILOVER = Duration.ofSeconds(30);

  private static final int CONNECT_MILLIS = 500;
  private static final int CHECKS_PER_LOOP_PROBE = 4;

  /**
   * Another voter, as the leader sees it.
   *
   * @param answers whether the voter answers the leader's calls
   * @param calls whether the voter's own calls reach the leader
   * @param broken whether the voter has reported a fault of its own
   */
  record Voter(String id, boolean answers, boolean calls, boolean broken) {}

  private final ManagerPart part;
  private final MemberNode node;
  private final Streak busy = new Streak();
  private final Streak blocked = new Streak();
  private final Streak broken = new Streak();
  private final Streak uncalled = new Streak();
  private final Streak settled = new Streak();
  private String lastLeader = "";
  private Duration handoverPause = FIRST_HANDOVER_PAUSE;
  private Duration untilNextHandover = Duration.ZERO;
  private Duration untilUncallableIsForgotten = PERIOD.negated();
  private volatile @Nullable Trouble cause;
  private volatile boolean givesUpWorkers;
  private volatile boolean uncallable;

  private volatile boolean loopProbeQueued;
  private boolean hasBacklog;
  private volatile String unreachableLeader = "";
  private int checks;
  private long lastRevision;
  private final Set<NodeId> callers = ConcurrentHashMap.newKeySet();
  private final AtomicInteger pendingReads = new AtomicInteger();
  private volatile boolean readFailed;
  private volatile boolean readAnswered;

  /** The time for which a condition has held at every check. */
  private static final class Streak {
    private Duration length = Duration.ZERO;

    boolean update(boolean holds, Duration limit) {
      update(holds ? PERIOD : Duration.ZERO);
      return exceeds(limit);
    }

    /** Extends the streak by the time of a check, or ends the streak if that time is zero. */
    void update(Duration step) {
      length = step.isZero() ? step : length.plus(step);
    }

    boolean exceeds(Duration limit) {
      return length.compareTo(limit) > 0;
    }
  }

  ManagerHealth(ManagerPart part, MemberNode node) {
    this.part = part;
    this.node = node;
  }

  /** Starts the checks, which end when the loop is closed. */
  void start(Loop loop) {
    loop.schedule(PERIOD, () -> check(loop));
  }

  /** Returns the reason why the manager is broken. */
  Optional<Trouble> cause() {
    return Optional.ofNullable(cause);
  }

  boolean givesUpWorkers() {
    return givesUpWorkers;
  }

  /** Checks whether this manager leads although most of the voters cannot call it. */
  boolean isUncallable() {
    return uncallable;
  }

  private void check(Loop loop) {
    loop.schedule(PERIOD, () -> check(loop));
    Duration failover = failover();
    Duration connectTime = Collections.max(List.of(failover, MIN_CONNECT_TIME));
    Trouble found = findCause(connectTime);
    if (found != null && cause == null) {
      LOG.warn("this manager is broken, and steps aside if that lasts: {}", found.message());
    } else if (found == null && cause != null) {
      LOG.info("this manager works again");
    }
    cause = found;
    givesUpWorkers = broken.update(found != null, failover.dividedBy(2));
    checkLeadership(loop, connectTime);
  }

  private @Nullable Trouble findCause(Duration connectTime) {
    busy.update(isLoopBusy() ? weighted() : Duration.ZERO);
    Trouble own = fault().orElse(null);
    if (own == null && busy.exceeds(Collections.max(List.of(connectTime, MIN_BLOCKED_TIME)))) {
      own =
          new Trouble(
              busy.exceeds(BLOCKED_UNTIL_RESTART) ? Cause.BLOCKED_FOR_GOOD : Cause.BLOCKED,
              "the thread of this manager is blocked, so it applies no more entries. Take a thread dump, and restart the node if the problem lasts");
    }
    Trouble direction =
        own == null && !isLeading() && hasSession() ? blockedDirection().orElse(null) : null;
    // The voters have already failed to call this manager for the whole time while it was leading.
    boolean wasUncallable = !untilUncallableIsForgotten.isNegative();
    untilUncallableIsForgotten = untilUncallableIsForgotten.minus(PERIOD);
    blocked.update(direction == null ? Duration.ZERO : weighted());
    return blocked.exceeds(wasUncallable ? CONFIRMATION : connectTime) ? direction : own;
  }

  private Duration weighted() {
    return Duration.ofNanos(Math.max(1, (long) (PERIOD.toNanos() * cpuWeight())));
  }

  /**
   * Passes the leadership to the next healthy voter in the order of the ids, so that each voter
   * gets a turn. A manager does that once, and then pauses unless some leader has worked meanwhile.
   * The leadership therefore comes to rest even if no voter can be called.
   */
  private void checkLeadership(Loop loop, Duration connectTime) {
    List<Voter> voters = isLeading() ? voters() : List.of();
    int needed = (voters.size() + 1) / 2;
    boolean few =
        voters.stream().filter(Voter::calls).count() < needed
            && voters.stream().filter(Voter::answers).count() >= needed;
    uncallable = uncalled.update(few, connectTime);
    if (uncallable) {
      untilUncallableIsForgotten = connectTime.multipliedBy(3);
    }
    String leader = leader();
    boolean works =
        leader.equals(lastLeader) && (isLeading() ? !few && cause == null : hasSession());
    lastLeader = leader;
    // A leader that cannot be called hands over before it has worked for this long.
    if (settled.update(works, connectTime.multipliedBy(3))) {
      handoverPause = FIRST_HANDOVER_PAUSE;
      untilNextHandover = Duration.ZERO;
    }
    untilNextHandover = untilNextHandover.minus(PERIOD);
    List<String> successors =
        voters.stream().filter(voter -> voter.answers() && !voter.broken()).map(Voter::id).toList();
    Trouble trouble = cause;
    // If the disk has stalled, the log hands over by itself, but only if the other disks work.
    boolean mustHandOver =
        givesUpWorkers && trouble != null && trouble.cause() != Cause.DISK_STALLED;
    if ((uncallable || mustHandOver) && untilNextHandover.isNegative() && !successors.isEmpty()) {
      String successor =
          successors.stream()
              .filter(id -> id.compareTo(id()) > 0)
              .findFirst()
              .orElse(successors.getFirst());
      LOG.warn(
          "this manager hands the leadership to {}, because {}",
          successor,
          uncallable || trouble == null ? "the other managers cannot call it" : trouble.message());
      untilNextHandover = handoverPause;
      handoverPause = handoverPause.multipliedBy(2);
      transferLeadership(successor, () -> loop.execute(() -> retryIfLeading(connectTime)));
    }
  }

  private void retryIfLeading(Duration delay) {
    if (isLeading()) {
      untilNextHandover = delay;
      handoverPause = FIRST_HANDOVER_PAUSE;
    }
  }

  /** Records a call of another manager. May be called on any thread. */
  void calledBy(NodeId manager) {
    callers.add(manager);
  }

  /**
   * Records a read that needs the leader's answer, and returns its result. May be called on any
   * thread.
   */
  CompletionStage<Void> track(CompletionStage<Void> read) {
    pendingReads.incrementAndGet();
    return read.whenComplete((_, failure) -> {
      readFailed = failure != null;
      readAnswered = failure == null;
      pendingReads.decrementAndGet();
    });
  }

  String id() {
    return part.id().toString();
  }

  /** Returns the swarm's failover time, or a substitute if the swarm has none. */
  Duration failover() {
    View view = part.view();
    return Objects.requireNonNullElse(
        view.revision() == 0 ? null : view.cluster().spec().failover(), DEFAULT_FAILOVER);
  }

  /** Returns a fault that is certain, such as a failed log. */
  Optional<Trouble> fault() {
    return node.troubles().fault(part);
  }

  /** Returns the part of a period that counts, which is less than 1 if CPU time is short. */
  double cpuWeight() {
    return CpuShare.weight();
  }

  /** Checks whether the manager's loop has yet to reach the latest probe. */
  boolean hasBacklog() {
    return hasBacklog;
  }

  String unreachableLeader() {
    return unreachableLeader;
  }

  /** Checks whether the manager's loop has yet to run a probe that this method has queued. */
  boolean isLoopBusy() {
    // A loop that is working through a backlog of entries is slow, but not blocked.
    long revision = part.view().revision();
    boolean busy = loopProbeQueued && revision == lastRevision;
    lastRevision = revision;
    hasBacklog = loopProbeQueued;
    if (!loopProbeQueued && ++checks % CHECKS_PER_LOOP_PROBE == 0) {
      loopProbeQueued = true;
      part.manager().loop().execute(() -> loopProbeQueued = false);
    }
    return busy;
  }

  boolean isLeading() {
    return part.id().equals(part.group().leader());
  }

  /** Returns the id of the leader, or an empty string if the manager knows of none. */
  String leader() {
    return Objects.toString(part.group().leader(), "");
  }

  boolean hasSession() {
    return node.hasSession();
  }

  /** Describes the direction in which the Raft connection of a follower with a session fails. */
  Optional<Trouble> blockedDirection() {
    NodeId leader = part.group().leader();
    if (leader == null) {
      return Optional.of(
          new Trouble(
              Cause.NO_ENTRIES,
              "this manager reaches the leader, but receives no entries from it. Check that the firewall lets the other managers connect to "
                  + part.group().address()));
    }
    // A connection is tried only while reads get no answer, so an idle manager opens none.
    boolean unanswered = (readFailed || pendingReads.get() > 0) && !readAnswered;
    readAnswered = false;
    return Optional.ofNullable(unanswered ? part.view().node(leader) : null)
        .map(Node::manager)
        .map(Node.ManagerStatus::raft)
        .filter(address -> !address.isEmpty() && !accepts(address))
        .map(this::cannotConnectTo);
  }

  private Trouble cannotConnectTo(String address) {
    unreachableLeader = address;
    return new Trouble(
        Cause.LEADER_UNREACHABLE,
        "this manager cannot connect to the leader's Raft port at "
            + address
            + ". Check the firewall");
  }

  private boolean accepts(String address) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(HostPort.parse(address).resolve(), CONNECT_MILLIS);
      readFailed = false;
      return true;
    } catch (IOException | SwarmException unreachable) {
      return false;
    }
  }

  /** Returns the other voters of a leader, sorted by id. */
  List<Voter> voters() {
    if (node.awaitsFormation()) {
      return List.of(); // The members open their sessions only when the cluster has formed.
    }
    View view = part.view();
    String own = part.group().address().toString();
    List<Voter> voters = new ArrayList<>();
    for (RaftMember member : part.group().members()) {
      Node voter = view.node(NodeId.parse(member.id()));
      if (voter != null && !voter.id().equals(part.id())) {
        boolean ready = voter.status().state() == Node.NodeState.READY;
        boolean complains = ready && BrokenNotice.cannotReach(voter.description(), own);
        boolean calls = callers.remove(voter.id()) || ready;
        voters.add(
            new Voter(
                member.id(),
                member.reachable(),
                calls && !complains,
                ready && !complains && BrokenNotice.isIn(voter.description())));
      }
    }
    return voters;
  }

  /** Starts to transfer the leadership, and runs {@code onFailure} on any thread if that fails. */
  void transferLeadership(String successor, Runnable onFailure) {
    Callbacks.whenComplete(
        part.group().transferLeadership(successor),
        (_, failure) -> {
          if (failure != null) {
            onFailure.run();
          }
        });
  }
}
