package io.swarm4j.raft.internal.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Lets a member vote although it has missed a change of the voters, as Raft requires.
 *
 * <p>Ratis refuses a candidate that is not in the voter's own configuration, and a member that
 * starts outside its own configuration answers no candidate. Only a leader could update such a
 * member, so a majority that needs its vote would never have a leader. This class answers those
 * requests by Raft's usual rules. It uses the term, the vote and the lock of Ratis, so that the
 * member still votes once per term. Ratis has no API for that, which is why this class uses
 * reflection. {@code docs/contributors/protocols.md#votes-of-stale-members} explains why this is
 * safe.
 */
public final class StaleVoters implements ServerInterceptor {
  private volatile @Nullable RaftServer server;

  /** Names the server whose requests are intercepted. Must be called before the server starts. */
  public void begin(RaftServer own) {
    server = own;
  }

  /**
   * Returns the member's answer to a candidate, or null if Ratis must answer. May block on the
   * disk.
   */
  public static @Nullable RequestVoteReplyProto answer(
      RequestVoteRequestProto request, RaftServer.Division member) throws IOException {
    TermIndex offered = TermIndex.valueOf(request.getCandidateLastEntry());
    if (offered.getTerm() <= 0) {
      return null; // QuorumCheck asks for the term in this way.
    }
    RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
    synchronized (member) {
      LifeCycle.State state = member.getInfo().getLifeCycleState();
      boolean unknownCandidate =
          state == LifeCycle.State.RUNNING
              && member.getInfo().getLeaderId() == null
              && !member.getInfo().isLeader()
              && !isVoter(candidate, member);
      if (state != LifeCycle.State.STARTING && !unknownCandidate) {
        return null;
      }
      TermIndex last = Division.of(member).lastEntry();
      if (last == null || !VotingFloor.isReachedBy(offered, member)) {
        return null;
      }
      if (offered.compareTo(last) < 0) {
        if (state == LifeCycle.State.STARTING && isVoter(member.getId(), member)) {
          // This member was being added and has the newer log, so it must be able to stand itself.
          invoke(member, RatisInternals.resolve().startAsPeer, RaftPeerRole.FOLLOWER);
        }
        return null;
      }
      boolean granted = request.getPreVote() || vote(member, candidate, request.getCandidateTerm());
      RaftRpcRequestProto header = request.getServerRequest();
      return RequestVoteReplyProto.newBuilder()
          .setServerReply(
              RaftRpcReplyProto.newBuilder()
                  .setRequestorId(header.getRequestorId())
                  .setReplyId(member.getId().toByteString())
                  .setRaftGroupId(header.getRaftGroupId())
                  .setCallId(header.getCallId())
                  .setSuccess(granted))
          .setTerm(member.getInfo().getCurrentTerm())
          .setLastEntry(last.toProto())
          .build();
    }
  }

  private static boolean isVoter(RaftPeerId id, RaftServer.Division member) {
    return Division.of(member).members().contains(id.toString());
  }

  /** Stores the member's vote in the term, and returns false if that vote is no longer free. */
  private static boolean vote(RaftServer.Division member, RaftPeerId candidate, long term)
      throws IOException {
    RatisInternals ratis = RatisInternals.resolve();
    Object state = Objects.requireNonNull(invoke(member, ratis.getState));
    Object chosen = invoke(state, ratis.getVotedFor);
    long current = member.getInfo().getCurrentTerm();
    if (term < current || (term == current && chosen != null && !chosen.equals(candidate))) {
      return false;
    }
    // Ends the member's own candidacy first, as Ratis does before it grants a vote.
    invoke(member, ratis.changeToFollower, term, false, "candidate:" + candidate);
    invoke(state, ratis.grantVote, candidate);
    invoke(state, ratis.persistMetadata);
    return true;
  }

  private static @Nullable Object invoke(Object target, Method method, Object... arguments)
      throws IOException {
    try {
      return method.invoke(target, arguments);
    } catch (ReflectiveOperationException failed) {
      throw new IOException(
          "this member cannot vote, because " + method.getName() + " of Ratis has failed", failed);
    }
  }

  /** Returns the member for which a request is meant, or null if it is meant for another group. */
  private RaftServer.@Nullable Division addressee(RaftRpcRequestProto request) {
    try {
      return Objects.requireNonNull(server)
          .getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
    } catch (IOException otherGroup) {
      return null;
    }
  }

  private @Nullable RequestVoteReplyProto intercept(Object request) {
    try {
      if (request instanceof AppendEntriesRequestProto entries) {
        RaftServer.Division member = addressee(entries.getServerRequest());
        if (member != null) {
          VotingFloor.learn(entries, member);
        }
      } else if (request instanceof RequestVoteRequestProto vote) {
        RaftServer.Division member = addressee(vote.getServerRequest());
        return member == null ? null : answer(vote, member);
      }
      return null;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean answered;

      @Override
      @SuppressWarnings("unchecked") // Only a request for a vote gets this reply.
      public void onMessage(Q request) {
        RequestVoteReplyProto reply = intercept(request);
        if (reply == null) {
          super.onMessage(request);
          return;
        }
        answered = true;
        call.sendHeaders(new Metadata());
        call.sendMessage((A) reply);
        call.close(Status.OK, new Metadata());
      }

      @Override
      public void onHalfClose() {
        if (!answered) {
          super.onHalfClose();
        }
      }
    };
  }
}
