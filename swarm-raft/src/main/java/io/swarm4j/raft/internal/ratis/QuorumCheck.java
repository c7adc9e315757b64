package io.swarm4j.raft.internal.ratis;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.internal.Callbacks;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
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
 * of every version answer it.
 */
public final class QuorumCheck {
  /**
   * The last log position that this class puts into its Raft pre-vote requests. The requests serve
   * only to learn the terms of the other members. This position is older than every real entry, so
   * no member grants the pre-vote or resets its election timer.
   */
  private static final TermIndex NO_LOG = TermIndex.valueOf(0, 0);

  private static final long NO_ANSWER = -1;

  private final Division division;
  private final Executor blocking;
  private final Map<RaftPeerId, Peer> peers = new ConcurrentHashMap<>();

  /**
   * Creates a quorum check that has at most one query in flight for each peer, and that runs these
   * queries on {@code blocking}.
   */
  public QuorumCheck(Division division, Executor blocking) {
    this.division = division;
    this.blocking = blocking;
  }

  /**
   * Starts asking all Raft members for their current terms. The returned round uses only the
   * answers to queries that are sent after this call.
   */
  public Round begin() {
    Round round = new Round();
    for (RaftPeer member : division.ratis().getRaftConf().getCurrentPeers()) {
      // Starts asking the member for its Raft term. The returned future is not needed here, because
      // the Round object stores it.
      var unused = round.termOf(member);
    }
    return round;
  }

  /**
   * Collects the current Raft term of each member, in order to confirm one linearizable read. This
   * class is not thread-safe.
   */
  public final class Round {
    private final Map<RaftPeerId, CompletableFuture<Long>> terms = new HashMap<>();

    private Round() {}

    private CompletableFuture<Long> termOf(RaftPeer member) {
      return terms.computeIfAbsent(
          member.getId(),
          id ->
              id.equals(division.ratis().getId())
                  ? CompletableFuture.completedFuture(division.ratis().getInfo().getCurrentTerm())
                  : peers.computeIfAbsent(id, Peer::new).term());
    }

    /**
     * Waits asynchronously until a majority of the current members has reported the given term.
     * During a membership change, a majority of the previous members is required too.
     *
     * @return a future that completes on confirmation, or fails with {@link UnavailableException}
     *     as soon as a majority is no longer possible
     */
    public CompletableFuture<@Nullable Void> confirm(long term) {
      RaftConfiguration members = division.ratis().getRaftConf();
      CompletableFuture<@Nullable Void> present = majority(members.getCurrentPeers(), term);
      Collection<RaftPeer> former = members.getPreviousPeers();
      return former.isEmpty() ? present : CompletableFuture.allOf(present, majority(former, term));
    }

    private CompletableFuture<@Nullable Void> majority(Collection<RaftPeer> members, long term) {
      CompletableFuture<@Nullable Void> result = new CompletableFuture<>();
      int needed = members.size() / 2 + 1;
      if (members.isEmpty()) {
        result.completeExceptionally(unconfirmed());
      }
      AtomicInteger agreeing = new AtomicInteger();
      AtomicInteger possible = new AtomicInteger(members.size());
      for (RaftPeer member : members) {
        Callbacks.thenAccept(
            termOf(member),
            answer -> {
              if (answer == term) {
                if (agreeing.incrementAndGet() == needed) {
                  result.complete(null);
                }
              } else if (possible.decrementAndGet() < needed) {
                result.completeExceptionally(unconfirmed());
              }
            });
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
