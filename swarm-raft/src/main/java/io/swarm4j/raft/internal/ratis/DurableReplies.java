package io.swarm4j.raft.internal.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member from promising anything that a power failure could make it forget. Raft requires
 * that, and Ratis has three gaps.
 *
 * <p>When a follower appends on the receiving thread, as {@code RatisSettings} asks, Ratis
 * acknowledges an entry at once if the entry is already in its cache, even if the disk has not
 * stored it yet. This happens when a leader repeats entries after a broken connection.
 *
 * <p>Ratis also keeps acknowledging entries in a term that it has failed to store. And it can vote
 * for a new leader between checking and appending the former leader's entries, so that the vote
 * ignores them.
 */
public final class DurableReplies implements ServerInterceptor {
  private volatile @Nullable Member member;

  private record Member(RaftServer server, RaftGroupId group) {}

  /** Names the member whose replies are checked. Must be called before the server starts. */
  public void begin(RaftServer server, RaftGroupId group) {
    member = new Member(server, group);
  }

  /**
   * Checks whether a reply acknowledges entries or a term that are not on the member's disk, or
   * entries of a term that the member has left.
   */
  public static boolean isPremature(AppendEntriesReplyProto reply, RaftServer.Division member) {
    if (reply.getResult() != AppendResult.SUCCESS) {
      return false;
    }
    return reply.getMatchIndex() >= firstUnsynced(member)
        || reply.getTerm() > new RatisDisk(member).written().term()
        || (!reply.getIsHearbeat() && hasEnded(reply.getTerm(), member));
  }

  private static long firstUnsynced(RaftServer.Division member) {
    return member.getStateMachine() instanceof LeaderRequests.Owner owner
        ? owner.leaderRequests().truncation().firstUnsynced(member.getRaftLog())
        : member.getRaftLog().getFlushIndex() + 1;
  }

  private static boolean hasEnded(long term, RaftServer.Division member) {
    if (!member.getInfo().isFollower()) {
      // A candidate that closes itself holds the lock, and waits for this thread.
      return term < member.getInfo().getCurrentTerm();
    }
    synchronized (member) { // Ratis holds this lock while it decides a vote.
      return term < member.getInfo().getCurrentTerm();
    }
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return next.startCall(new CheckedCall<>(call), headers);
  }

  private RaftServer.Division division() throws IOException {
    Member begun = Objects.requireNonNull(member);
    return begun.server().getDivision(begun.group());
  }

  /** Returns the reply, or a refusal that makes the leader send the entries again. */
  private AppendEntriesReplyProto durable(AppendEntriesReplyProto reply) throws IOException {
    RaftServer.Division division = division();
    // This is read first, so that the leader repeats an entry even if its sync ends right now.
    long unsynced = firstUnsynced(division);
    if (!isPremature(reply, division)) {
      return reply;
    }
    return reply.toBuilder()
        .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
        .setResult(AppendResult.INCONSISTENCY)
        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
        .setNextIndex(unsynced)
        .build();
  }

  private final class CheckedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

    CheckedCall(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    @SuppressWarnings("unchecked") // The replacement has the type of the original.
    public void sendMessage(A reply) {
      try {

        super.sendMessage(
            reply instanceof AppendEntriesReplyProto answer ? (A) durable(answer) : reply);
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }
}
