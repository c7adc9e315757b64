package io.swarm4j.raft.internal.ratis;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when one follower last confirmed that it accepts the leader. A confirmation is a response
 * in the leader's own term, and its time is the time at which the leader created the request. To
 * see the requests and responses, this class wraps the {@link LeaderState} that Ratis's log
 * appender for the follower uses.
 *
 * <p>Ratis keeps a similar timestamp, but leases cannot rely on it. Ratis also updates its
 * timestamp when a follower rejects a request because it has another leader. This class is
 * thread-safe, and is called on Ratis's threads.
 */
final class Confirmations implements LeaderState {
  /**
   * Maximum number of unanswered requests that are tracked. It is far above the number that Ratis
   * keeps in flight, and only bounds the memory for a follower that never replies.
   */
  private static final int MAX_UNANSWERED = 1024;

  private final LeaderState leader;
  private final Consumer<FollowerInfo> furtherCheck;
  private final NavigableMap<Long, Request> unanswered = new TreeMap<>();
  private @Nullable Timestamp confirmed;

  /** The result for the reads that began after the request of the current query was created. */
  private @Nullable CompletableFuture<Long> next;

  private @Nullable Query query;

  private record Request(long term, Timestamp made) {}

  /** The result for the reads that began before the request {@code callId} was sent. */
  private record Query(long callId, CompletableFuture<Long> term) {}

  /**
   * Wraps the leader's state.
   *
   * @param furtherCheck runs whenever the appender checks the health of its follower
   */
  Confirmations(LeaderState leader, Consumer<FollowerInfo> furtherCheck) {
    this.leader = leader;
    this.furtherCheck = furtherCheck;
  }

  /**
   * Returns the age, in milliseconds, of the latest request that the follower answered while it
   * recognized this leader. Returns one day's worth of milliseconds if the follower has never done
   * so.
   */
  synchronized long unconfirmedMillis() {
    return confirmed == null ? Division.NEVER.toMillis() : confirmed.elapsedTimeMs();
  }

  /**
   * Returns a stage that completes with the leader's term when the follower confirms a request that
   * is sent after this call.
   */
  synchronized CompletionStage<Long> next() {
    if (next == null) {
      next = new CompletableFuture<>();
    }
    return next;
  }

  /** Checks whether a caller of {@link #next} waits for nothing but a new request. */
  synchronized boolean needsRequest() {
    return next != null && query == null;
  }

  @Override
  public AppendEntriesRequestProto newAppendEntriesRequestProto(
      FollowerInfo follower, List<LogEntryProto> entries, TermIndex previous, long callId) {
    AppendEntriesRequestProto request =
        leader.newAppendEntriesRequestProto(follower, entries, previous, callId);
    synchronized (this) {
      unanswered.put(callId, new Request(request.getLeaderTerm(), Timestamp.currentTime()));
      if (unanswered.size() > MAX_UNANSWERED) {
        unanswered.pollFirstEntry();
      }
      if (next != null && query == null) {
        query = new Query(callId, next);
        next = null;
      }
    }
    return request;
  }

  @Override
  public void onAppendEntriesReply(LogAppender appender, AppendEntriesReplyProto reply) {
    long callId = reply.getServerReply().getCallId();
    Query answered = null;
    synchronized (this) {
      Request request = unanswered.get(callId);
      if (request != null
          && reply.getTerm() == request.term()
          && reply.getResult() != AppendResult.NOT_LEADER) {
        confirmed = request.made();
        unanswered.headMap(callId, true).clear();
        if (query != null && callId >= query.callId()) {
          answered = query;
          query = null;
        }
      }
    }
    leader.onAppendEntriesReply(appender, reply);
    if (answered != null) {
      answered.term().complete(reply.getTerm());
    }
  }

  @Override
  public void restart(LogAppender appender) {
    leader.restart(appender);
  }

  @Override
  public void checkHealth(FollowerInfo follower) {
    leader.checkHealth(follower);
    furtherCheck.accept(follower);
  }

  @Override
  public boolean onFollowerTerm(FollowerInfo follower, long term) {
    return leader.onFollowerTerm(follower, term);
  }

  @Override
  public void onFollowerCommitIndex(FollowerInfo follower, long index) {
    leader.onFollowerCommitIndex(follower, index);
  }

  @Override
  public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
    leader.onFollowerSuccessAppendEntries(follower);
  }

  @Override
  public boolean isFollowerBootstrapping(FollowerInfo follower) {
    return leader.isFollowerBootstrapping(follower);
  }
}
