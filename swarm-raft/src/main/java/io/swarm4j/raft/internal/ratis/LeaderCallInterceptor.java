package io.swarm4j.raft.internal.ratis;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Routes the entries and snapshots that arrive over gRPC through {@link LeaderRequests}. */
public final class LeaderCallInterceptor implements ServerInterceptor {
  private static final String SNAPSHOT =
      RaftServerProtocolServiceGrpc.getInstallSnapshotMethod().getFullMethodName();

  private volatile @Nullable RaftServer server;

  /** Names the server whose requests are intercepted. Must be called before the server starts. */
  public void begin(RaftServer own) {
    server = own;
  }

  private RaftServer.Division addressee(RaftRpcRequestProto request) throws IOException {
    return Objects.requireNonNull(server)
        .getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (call.getMethodDescriptor().getFullMethodName().equals(SNAPSHOT)) {
      call.sendHeaders(new Metadata());
      call.request(1);
      return new SnapshotCall<>(call);
    }
    if (!AppendCalls.isAppendEntries(call)) {
      return next.startCall(call, headers);
    }
    Map<Long, AppendEntriesRequestProto> replaced = new ConcurrentHashMap<>();
    ServerCall<Q, A> replies =
        new SimpleForwardingServerCall<>(call) {
          @Override
          @SuppressWarnings("unchecked") // The replacement has the type of the original.
          public void sendMessage(A message) {
            AppendEntriesReplyProto reply = (AppendEntriesReplyProto) message;
            AppendEntriesRequestProto request = replaced.remove(reply.getServerReply().getCallId());
            super.sendMessage(
                request == null ? message : (A) AppendRequests.acknowledging(request, reply));
          }
        };
    return new AppendCall<>(next.startCall(replies, headers), replaced);
  }

  private final class AppendCall<Q> extends SimpleForwardingServerCallListener<Q> {
    /** The unanswered requests that Ratis has received as heartbeats, by their call ids. */
    private final Map<Long, AppendEntriesRequestProto> replaced;

    AppendCall(ServerCall.Listener<Q> ratis, Map<Long, AppendEntriesRequestProto> replaced) {
      super(ratis);
      this.replaced = replaced;
    }

    @Override
    public void onMessage(Q message) {
      AppendEntriesRequestProto request = (AppendEntriesRequestProto) message;
      try {
        RaftServer.Division member = addressee(request.getServerRequest());
        LeaderRequests.of(member)
            .append(
                request,
                member,
                prepared -> {
                  if (prepared.getEntriesCount() < request.getEntriesCount()) {
                    replaced.put(request.getServerRequest().getCallId(), request);
                  }
                  return forward(prepared);
                });
      } catch (IOException refused) {
        // Only Ratis may write to the call. It rejects a request whose previous entry it lacks.
        forward(
            request.toBuilder()
                .setPreviousLog(request.getPreviousLog().toBuilder().setTerm(Long.MAX_VALUE))
                .build());
      }
    }

    @SuppressWarnings("unchecked") // The replacement has the type of the original.
    private AppendEntriesRequestProto forward(AppendEntriesRequestProto request) {
      super.onMessage((Q) request);
      return request;
    }
  }

  private final class SnapshotCall<Q, A> extends ServerCall.Listener<Q> {
    private final ServerCall<Q, A> call;
    private boolean failed;

    SnapshotCall(ServerCall<Q, A> call) {
      this.call = call;
    }

    @Override
    @SuppressWarnings("unchecked") // The method of the call determines both types.
    public void onMessage(Q message) {
      InstallSnapshotRequestProto request = (InstallSnapshotRequestProto) message;
      try {
        RaftServer.Division member = addressee(request.getServerRequest());
        call.sendMessage(
            (A) LeaderRequests.of(member).snapshot(request, member.getRaftServer(), member));
        call.request(1);
      } catch (IOException | RuntimeException refused) {
        failed = true;
        call.close(Status.INTERNAL.withDescription(refused.toString()), new Metadata());
      }
    }

    @Override
    public void onHalfClose() {
      if (!failed) {
        call.close(Status.OK, new Metadata());
      }
    }
  }
}
