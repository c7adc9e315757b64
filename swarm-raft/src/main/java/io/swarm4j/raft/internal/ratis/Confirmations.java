package io.swarm4j.raft.internal.ratis;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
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
 * Stands between a leader and the appender of one follower, and notes when the latest request was
 * made that the follower has answered in the leader's own term. Ratis keeps such a time too, but
 * also counts the refusals of followers that have another leader. Thread-safe.
 */
final class Confirmations implements LeaderState {
  /** Far more than Ratis has under way; a dead follower answers none. */
  private static final int MAX_UNANSWERED = 1024;

  private final LeaderState leader;
  private final NavigableMap<Long, Request> unanswered = new TreeMap<>();
  private @Nullable Timestamp confirmed;

  private record Request(long term, Timestamp made) {}

  Confirmations(LeaderState leader) {
    this.leader = leader;
  }

  /** For how long the follower has not confirmed the leader, in milliseconds. */
  synchronized long unconfirmedMillis() {
    return confirmed == null ? Division.NEVER.toMillis() : confirmed.elapsedTimeMs();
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
    }
    return request;
  }

  @Override
  public void onAppendEntriesReply(LogAppender appender, AppendEntriesReplyProto reply) {
    long callId = reply.getServerReply().getCallId();
    synchronized (this) {
      Request request = unanswered.get(callId);
      if (request != null
          && reply.getTerm() == request.term()
          && reply.getResult() != AppendResult.NOT_LEADER) {
        confirmed = request.made();
        unanswered.headMap(callId, true).clear();
      }
    }
    leader.onAppendEntriesReply(appender, reply);
  }

  @Override
  public void restart(LogAppender appender) {
    leader.restart(appender);
  }

  @Override
  public void checkHealth(FollowerInfo follower) {
    leader.checkHealth(follower);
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
