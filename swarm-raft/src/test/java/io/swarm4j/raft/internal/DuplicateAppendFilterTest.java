package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a follower that receives entries that it already has. The test acts as the leader. */
@Timeout(120)
@Tag("slow")
class DuplicateAppendFilterTest {
  private static final long TERM = 1;

  /** The timeouts are so long that the follower never starts an election. */
  private static final RaftTiming PATIENT =
      new RaftTiming(Duration.ofMinutes(10), Duration.ofMinutes(10));

  @TempDir private Path directory;
  private final BlockingQueue<AppendEntriesReplyProto> replies = new LinkedBlockingQueue<>();
  private final HangingDisk disk = new HangingDisk();
  private TestGroup group;
  private RaftOptions options;
  private ManagedChannel channel;
  private StreamObserver<AppendEntriesRequestProto> requests;
  private long calls;

  @BeforeEach
  void connect() throws Exception {
    group = new TestGroup(directory);
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress address = new InetSocketAddress("127.0.0.1", probe.getLocalPort());
      AddressBook book = new AddressBook();
      book.put("follower", address);
      options =
          group
              .options("follower")
              .withTiming(PATIENT)
              .withTransport(new RaftTransport.Tcp(address, book, null));
      probe.close();
      group.start(options);
      channel =
          NettyChannelBuilder.forAddress("127.0.0.1", address.getPort()).usePlaintext().build();
    }
    openStream();
  }

  private void openStream() {
    requests =
        RaftServerProtocolServiceGrpc.newStub(channel)
            .appendEntries(
                new StreamObserver<>() {
                  @Override
                  public void onNext(AppendEntriesReplyProto reply) {
                    replies.add(reply);
                  }

                  @Override
                  public void onError(Throwable broken) {}

                  @Override
                  public void onCompleted() {}
                });
  }

  @AfterEach
  void close() throws Exception {
    disk.release();
    channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    group.close();
  }

  @Test
  void appendWithNewEntriesIsAcceptedEvenIfItsFirstEntriesAreCommitted() throws Exception {
    send(0, 2, 2);

    AppendEntriesReplyProto reply = send(1, 4, 2);

    assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
    assertThat(reply.getMatchIndex()).isEqualTo(4);
    assertThat(send(5, 5, 5).getResult()).isEqualTo(AppendResult.SUCCESS);
  }

  @Test
  void aRequestWithoutNewsIsConfirmedAsOneWithEntries() throws Exception {
    send(0, 3, 3);

    AppendEntriesReplyProto reply = send(1, 2, 3);

    assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
    assertThat(reply.getIsHearbeat()).isFalse();
    assertThat(reply.getMatchIndex()).isEqualTo(3);
    assertThat(reply.getNextIndex()).isEqualTo(4);
  }

  @Test
  void heartbeatBeforeTheStartOfTheLogIsAnsweredWithTheFirstUncommittedIndex() throws Exception {
    send(0, 5, 3);

    // An entry of another term stands for a compacted entry, because the log has neither.
    TermIndexProto absent = TermIndexProto.newBuilder().setTerm(TERM - 1).setIndex(1).build();
    requests.onNext(request(2, 1, 3).toBuilder().setPreviousLog(absent).build());

    AppendEntriesReplyProto reply = replies.take();
    assertThat(reply.getResult()).isEqualTo(AppendResult.INCONSISTENCY);
    assertThat(reply.getNextIndex()).isEqualTo(4);
  }

  @Test
  void aGapIsStillRefused() throws Exception {
    send(0, 1, 1);

    AppendEntriesReplyProto reply = send(4, 5, 1);

    assertThat(reply.getResult()).isEqualTo(AppendResult.INCONSISTENCY);
    assertThat(reply.getNextIndex()).isEqualTo(2);
  }

  @Test
  void entriesThatAreRepeatedOnANewStreamAreAcknowledgedOnlyOnceTheyAreOnDisk() throws Exception {
    send(0, 1, 1);
    CompletableFuture<Void> hanging = disk.hang("follower");
    requests.onNext(request(2, 2, 1));
    hanging.get();
    openStream();

    AppendEntriesReplyProto early = send(2, 2, 1);

    assertThat(early.getResult()).isEqualTo(AppendResult.INCONSISTENCY);
    assertThat(early.getNextIndex()).isEqualTo(2);
    disk.release();
    assertThat(replies.take().getMatchIndex()).as("the reply on the first stream").isEqualTo(2);
    assertThat(send(2, 2, 1).getResult()).isEqualTo(AppendResult.SUCCESS);
  }

  private AppendEntriesReplyProto send(long first, long last, long committed) throws Exception {
    requests.onNext(request(first, last, committed));
    return replies.take();
  }

  private AppendEntriesRequestProto request(long first, long last, long committed)
      throws Exception {
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(RaftPeerId.valueOf("leader").toByteString())
                    .setReplyId(RaftPeerId.valueOf("follower").toByteString())
                    .setRaftGroupId(
                        RaftGroupIdProto.newBuilder()
                            .setId(RaftGroupId.valueOf(options.group()).toByteString()))
                    .setCallId(++calls))
            .setLeaderTerm(TERM)
            .addAllEntries(entries(first, last))
            .setLeaderCommit(committed);
    if (first > 0) {
      request.setPreviousLog(TermIndexProto.newBuilder().setTerm(TERM).setIndex(first - 1));
    }
    return request.build();
  }

  private static List<LogEntryProto> entries(long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(index ->
            LogEntryProto.newBuilder()
                .setTerm(TERM)
                .setIndex(index)
                .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(index - 1))
                .build())
        .toList();
  }
}
