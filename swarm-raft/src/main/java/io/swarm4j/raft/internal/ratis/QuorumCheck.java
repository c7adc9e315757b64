package io.swarm4j.raft.internal.ratis;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Confirms for a linearizable read that a majority of the Raft group is still in a given term. This
 * proves that no newer leader had been elected when the read began. This class is thread-safe.
 *
 * <p>Ratis's own check is not sufficient. Ratis contacts a majority only once for each commit
 * index, and answers further reads at that index immediately, even on a leader that has been
 * replaced.
 *
 * <p>The member that serves the read therefore asks the other members for their terms. It does so
 * with a pre-vote request that cannot be granted. Such a request has no side effects, and managers
 * of every version answer it. A leader first asks through its {@link Appenders} instead, whose
 * streams are already open.
 *
 * <p>A read asks as few members as possible. The leader's reply with the commit index counts as its
 * confirmation, so a follower in a group of three asks nobody. Otherwise a read first asks the
 * members that confirmed the previous read, and asks the rest if one of those fails or is slow. The
 * timer decides only whom to ask, never whether a read is confirmed.
 */
public final class QuorumCheck {
  /**
   * The last log position that this class puts into its Raft pre-vote requests. The requests serve
   * only to learn the terms of the other members. This position is older than every real entry, so
   * no member grants the pre-vote or resets its election timer.
   */
  private static final TermIndex NO_LOG = TermIndex.valueOf(0, 0);

  private static final long NO_ANSWER = -1;

  /** How long a read waits for the members that it has asked first, before it asks the rest. */
  private static final Duration DELAY_BEFORE_ASKING_ALL = Duration.ofMillis(2);

  /**
   * How long a read at the leader waits for the followers' confirmations before it sends pre-votes
   * to all voters. With a longer delay, the leader would keep asking a distant follower although a
   * nearer follower is available.
   */
  private static final Duration DELAY_BEFORE_PRE_VOTES = Duration.ofMillis(10);

  private final Division division;
  private final Appenders appenders;
  private final Executor blocking;
  private final Loop timers;
  private final Map<RaftPeerId, Peer> peers = new ConcurrentHashMap<>();

  /** The peers whose answers confirmed the latest read. */
  private volatile Set<RaftPeerId> quickest = Set.of();

  /**
   * Creates a quorum check that has at most one query in flight for each peer, and that runs these
   * queries on {@code blocking}.
   */
  public QuorumCheck(Division division, Appenders appenders, Executor blocking, Loop timers) {
    this.division = division;
    this.appenders = appenders;
    this.blocking = blocking;
    this.timers = timers;
  }

  /**
   * Starts asking Raft members for their current terms. The returned round uses only the answers to
   * queries that are sent after this call.
   */
  public Round begin() {
    Round round = new Round();
    quickest.forEach(round::askFirst);
    return round;
  }

  /** Collects the current Raft terms of the members, in order to confirm one linearizable read. */
  public final class Round {
    /** The term of each member. A future completes only if its member has been asked. */
    private final Map<RaftPeerId, CompletableFuture<Long>> terms = new ConcurrentHashMap<>();

    private final Set<RaftPeerId> asked = ConcurrentHashMap.newKeySet();

    private final Set<RaftPeerId> askedByAppender = ConcurrentHashMap.newKeySet();

    private Round() {}

    private CompletableFuture<Long> termOf(RaftPeerId member) {
      return terms.computeIfAbsent(member, _ -> new CompletableFuture<>());
    }

    private void askFirst(RaftPeerId member) {
      appenders
          .confirm(member)
          .ifPresentOrElse(
              term -> {
                askedByAppender.add(member);
                term.thenAccept(termOf(member)::complete);
              },
              () -> ask(member));
    }

    private boolean wasAsked(RaftPeerId member) {
      return asked.contains(member) || askedByAppender.contains(member);
    }

    private void ask(RaftPeerId member) {
      if (asked.add(member)) {
        Callbacks.thenAccept(
            peers.computeIfAbsent(member, Peer::new).term(), termOf(member)::complete);
      }
    }

    private void assume(RaftPeerId member, long term) {
      asked.add(member);
      termOf(member).complete(term);
    }

    /**
     * Waits asynchronously until a majority of the current members has reported the given term.
     * During a membership change, a majority of the previous members is required too. Call this
     * method once, after the leader has supplied the commit index.
     *
     * @param term a term of which this member had applied an entry before it contacted the leader
     * @return a future that completes on confirmation, or fails with {@link UnavailableException}
     *     as soon as a majority is no longer possible
     */
    public CompletableFuture<@Nullable Void> confirm(long term) {
      RaftPeerId self = division.ratis().getId();
      RaftPeerId leader = division.ratis().getInfo().getLeaderId();
      long ownTerm = division.ratis().getInfo().getCurrentTerm();
      assume(self, ownTerm);
      // If this member is still in the term, it has contacted the only leader of that term. That
      // member was still leading when it replied, so it had not voted in a newer term either.
      if (leader != null && ownTerm == term) {
        assume(leader, term);
      }

      RaftConfiguration members = division.ratis().getRaftConf();
      CompletableFuture<@Nullable Void> present = majority(members.getCurrentPeers(), term);
      Collection<RaftPeer> former = members.getPreviousPeers();
      CompletableFuture<@Nullable Void> result =
          former.isEmpty() ? present : CompletableFuture.allOf(present, majority(former, term));
      return result.thenRun(() ->
          quickest =
              terms.keySet().stream()
                  .filter(id -> !id.equals(self) && !id.equals(leader))
                  .filter(id -> termOf(id).getNow(NO_ANSWER) == term)
                  .collect(Collectors.toUnmodifiableSet()));
    }

    private CompletableFuture<@Nullable Void> majority(Collection<RaftPeer> peers, long term) {
      List<RaftPeerId> members = peers.stream().map(RaftPeer::getId).toList();
      CompletableFuture<@Nullable Void> result = new CompletableFuture<>();
      int needed = members.size() / 2 + 1;
      if (members.isEmpty()) {
        result.completeExceptionally(unconfirmed());
      }
      Runnable askAll =
          () -> {
            if (!result.isDone()) {
              members.forEach(this::ask);
            }
          };
      AtomicInteger agreeing = new AtomicInteger();
      AtomicInteger possible = new AtomicInteger(members.size());
      for (RaftPeerId member : members) {
        Callbacks.thenAccept(
            termOf(member),
            answer -> {
              if (answer == term) {
                if (agreeing.incrementAndGet() == needed) {
                  result.complete(null);
                }
              } else if (possible.decrementAndGet() < needed) {
                result.completeExceptionally(unconfirmed());
              } else {
                askAll.run();
              }
            });
      }
      if (members.stream().filter(this::wasAsked).count() < needed) {
        askAll.run();
      } else if (!result.isDone()) {
        Duration delay =
            askedByAppender.isEmpty() ? DELAY_BEFORE_ASKING_ALL : DELAY_BEFORE_PRE_VOTES;
        Timer slow = timers.schedule(delay, askAll);
        Callbacks.whenComplete(result, (_, _) -> slow.cancel());
      }
      return result;
    }
  }

  private static UnavailableException unconfirmed() {
    return new UnavailableException(
        "The swarm does not have a leader that a majority confirms. It's possible that too few"
            + " managers are online. Make sure more than half of the managers are online.");
  }

  /**
   * Asks one other manager for its Raft term, with at most one request in flight. All callers that
   * need the term while a request is in flight wait for the next request, and share its response.
   */
  private final class Peer {
    private final RaftPeerId id;
    private @Nullable CompletableFuture<Long> next;
    private boolean asking;

    Peer(RaftPeerId id) {
      this.id = id;
    }

    CompletableFuture<Long> term() {
      CompletableFuture<Long> mine;
      synchronized (this) {
        if (next == null) {
          next = new CompletableFuture<>();
        }
        mine = next;
        if (asking) {
          return mine;
        }
        asking = true;
      }
      askNext();
      return mine;
    }

    private void askNext() {
      CompletableFuture<Long> answer;
      synchronized (this) {
        answer = next;
        next = null;
        asking = answer != null;
      }
      if (answer == null) {
        return;
      }
      try {
        blocking.execute(() -> answered(answer, ask()));
      } catch (RejectedExecutionException closed) {
        answered(answer, NO_ANSWER);
      }
    }

    private void answered(CompletableFuture<Long> answer, long term) {
      askNext(); // Do this first, because complete() runs the waiting reads on this thread.
      answer.complete(term);
    }

    private long ask() {
      try {
        return division.preVote(id, NO_LOG).getTerm();
      } catch (IOException | RuntimeException unreachable) {
        return NO_ANSWER;
      }
    }
  }
}
