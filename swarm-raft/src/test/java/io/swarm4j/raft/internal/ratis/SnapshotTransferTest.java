package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Lets a real leader send a snapshot to a follower that the test plays. Ratis's timeout for a part
 * is an hour, so only the end of a call can end a transfer.
 */
@Tag("slow")
@Timeout(120)
class SnapshotTransferTest {
  private static final int PART_BYTES = 1024;
  private static final int PARTS = 20;

  /** How many unanswered parts Ratis sends. */
  private static final int WINDOW = 8;

  @TempDir private Path directory;
  private final BlockingQueue<Call<InstallSnapshotRequestProto, InstallSnapshotReplyProto>>
      transfers = new LinkedBlockingQueue<>();
  private final Semaphore ignoredHeartbeats = new Semaphore(0);
  private volatile boolean answersHeartbeats = true;
  private volatile StreamObserver<AppendEntriesReplyProto> lastHeartbeatCall;
  private volatile SnapshotInfo snapshot;
  private PlainRatis ratis;
  private Server follower;

  @ParameterizedTest
  @ValueSource(ints = {0, 1, WINDOW})
  void leaderRepeatsASnapshotWhoseCallHasFailed(int unanswered) throws Exception {
    var first = transfers.take();
    for (int i = 0; i < unanswered; i++) {
      first.requests.take();
    }

    first.replies.onError(Status.UNAVAILABLE.asException());

    assertThat(transfers.take().requests.take().getSnapshotChunk().getRequestIndex()).isZero();
  }

  @Test
  void silentFollowerGetsOnlyHeartbeatsUntilItAnswers() throws Exception {
    var first = transfers.take();
    answersHeartbeats = false;
    first.replies.onError(Status.UNAVAILABLE.asException());

    ignoredHeartbeats.acquire(3);
    assertThat(transfers).isEmpty();

    answersHeartbeats = true;
    assertThat(transfers.take().requests.take().getSnapshotChunk().getRequestIndex()).isZero();
  }

  @Test
  void failureOfAnotherCallLeavesATransferRunning() throws Exception {
    transfers.take().replies.onError(Status.UNAVAILABLE.asException());
    var second = transfers.take();

    lastHeartbeatCall.onError(Status.UNAVAILABLE.asException());

    for (int part = 0; part < PARTS; part++) {
      assertThat(second.requests.take().getSnapshotChunk().getRequestIndex()).isEqualTo(part);
      if (part >= WINDOW - 1) {
        second.replies.onNext(
            InstallSnapshotReplyProto.newBuilder().setRequestIndex(part - WINDOW + 1).build());
      }
    }
    assertThat(transfers).isEmpty();
  }

  @BeforeEach
  void addFollower() throws Exception {
    follower =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Follower())
            .build()
            .start();
    ratis = new PlainRatis(directory).of("a");
    ratis.stateMachines =
        () ->
            new BaseStateMachine() {
              @Override
              public SnapshotInfo getLatestSnapshot() {
                return snapshot;
              }
            };
    ratis.parameters.put(Appenders.PARAMETER, new Appenders(), Appenders.class);
    ratis.furtherSettings =
        properties -> {
          properties.set(RaftConfigKeys.Rpc.TYPE_KEY, Appenders.Grpc.class.getName());
          GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(
              properties, TimeDuration.valueOf(1, TimeUnit.HOURS));
          RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(
              properties, SizeInBytes.valueOf(PART_BYTES));
          RaftServerConfigKeys.Rpc.setTimeoutMin(
              properties, TimeDuration.valueOf(200, TimeUnit.MILLISECONDS));
        };
    RaftServer.Division leader = ratis.lead();
    Path file = Files.write(ratis.folder("a").resolve("snapshot"), new byte[PARTS * PART_BYTES]);
    snapshot =
        new SingleFileSnapshotInfo(
            new FileInfo(file, null), leader.getRaftLog().getLastEntryTermIndex());
    RaftPeer newcomer =
        RaftPeer.newBuilder().setId("b").setAddress("127.0.0.1:" + follower.getPort()).build();
    var _ =
        leader
            .getRaftServer()
            .setConfigurationAsync(
                new SetConfigurationRequest(
                    ClientId.randomId(),
                    leader.getId(),
                    ratis.group,
                    1,
                    List.of(leader.getPeer(), newcomer)));
  }

  @AfterEach
  void stop() throws InterruptedException {
    follower.shutdownNow().awaitTermination();
    ratis.close();
  }

  /** A call that collects its requests for the test. */
  private static class Call<Q, A> implements StreamObserver<Q> {
    final BlockingQueue<Q> requests = new LinkedBlockingQueue<>();
    final StreamObserver<A> replies;

    Call(StreamObserver<A> replies) {
      this.replies = replies;
    }

    @Override
    public void onNext(Q request) {
      requests.add(request);
    }

    @Override
    public void onError(Throwable cancelled) {}

    @Override
    public void onCompleted() {}
  }

  private final class Follower extends RaftServerProtocolServiceImplBase {
    @Override
    public StreamObserver<InstallSnapshotRequestProto> installSnapshot(
        StreamObserver<InstallSnapshotReplyProto> replies) {
      var call = new Call<InstallSnapshotRequestProto, InstallSnapshotReplyProto>(replies);
      transfers.add(call);
      return call;
    }

    @Override
    public StreamObserver<AppendEntriesRequestProto> appendEntries(
        StreamObserver<AppendEntriesReplyProto> replies) {
      return new Call<>(replies) {
        @Override
        public void onNext(AppendEntriesRequestProto heartbeat) {
          if (!answersHeartbeats) {
            ignoredHeartbeats.release();
            return;
          }
          lastHeartbeatCall = replies;
          replies.onNext(
              AppendEntriesReplyProto.newBuilder()
                  .setServerReply(
                      RaftRpcReplyProto.newBuilder()
                          .setCallId(heartbeat.getServerRequest().getCallId()))
                  .setTerm(heartbeat.getLeaderTerm())
                  .setIsHearbeat(true)
                  .setResult(AppendResult.INCONSISTENCY)
                  .build());
        }
      };
    }
  }
}
