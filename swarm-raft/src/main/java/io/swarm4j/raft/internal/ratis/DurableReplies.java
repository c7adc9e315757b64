package io.swarm4j.raft.internal.ratis;

import io.swarm4j.store.internal.DirectorySync;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member from promising anything that a power failure could make it forget. Raft requires
 * that, and Ratis has two gaps.
 *
 * <p>When a follower appends on the receiving thread, as {@code RatisSettings} asks, Ratis
 * acknowledges an entry at once if the entry is already in its cache, even if the disk has not
 * stored it yet. This happens when a leader repeats entries after a broken connection.
 *
 * <p>Ratis stores a vote by renaming a file, and does not sync the directory. After a power
 * failure, the member could vote for a second candidate in the same term.
 */
public final class DurableReplies implements ServerInterceptor {
  private volatile @Nullable Member member;

  private record Member(RaftServer server, RaftGroupId group) {}

  /** Names the member whose replies are checked. Must be called before the server starts. */
  public void begin(RaftServer server, RaftGroupId group) {
    member = new Member(server, group);
  }

  /** Checks whether a reply acknowledges entries that are not on the member's disk yet. */
  public static boolean isPremature(AppendEntriesReplyProto reply, RaftServer.Division member) {
    return reply.getResult() == AppendResult.SUCCESS
        && reply.getMatchIndex() > member.getRaftLog().getFlushIndex();
  }

  /** Makes the member's vote durable, if the reply grants one. Blocks while the disk syncs. */
  public static void syncVote(
      RequestVoteRequestProto request, RequestVoteReplyProto reply, RaftServer.Division member)
      throws IOException {
    if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
      DirectorySync.sync(member.getRaftStorage().getStorageDir().getCurrentDir().toPath());
    }
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    CheckedCall<Q, A> checked = new CheckedCall<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(checked, headers)) {
      @Override
      public void onMessage(Q request) {
        if (request instanceof RequestVoteRequestProto vote) {
          checked.vote = vote;
        }
        super.onMessage(request);
      }
    };
  }

  private RaftServer.Division division() throws IOException {
    Member begun = Objects.requireNonNull(member);
    return begun.server().getDivision(begun.group());
  }

  /** Returns the reply, or a refusal that makes the leader send the entries again. */
  private AppendEntriesReplyProto durable(AppendEntriesReplyProto reply) throws IOException {
    RaftServer.Division division = division();
    if (!isPremature(reply, division)) {
      return reply;
    }
    return reply.toBuilder()
        .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
        .setResult(AppendResult.INCONSISTENCY)
        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
        .setNextIndex(division.getRaftLog().getFlushIndex() + 1)
        .build();
  }

  private final class CheckedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private volatile @Nullable RequestVoteRequestProto vote;

    CheckedCall(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    @SuppressWarnings("unchecked") // The replacement has the type of the original.
    public void sendMessage(A reply) {
      try {
        if (reply instanceof RequestVoteReplyProto answer) {
          syncVote(Objects.requireNonNull(vote), answer, division());
        }
        super.sendMessage(
            reply instanceof AppendEntriesReplyProto answer ? (A) durable(answer) : reply);
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }
}
