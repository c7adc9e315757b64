package io.swarm4j.raft.internal.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reproduces the reports in {@code docs/contributors/ratis-reports.md}. This file must use only
 * Ratis and JUnit, so that it can be attached to a report.
 *
 * <p>Each test begins with follower b of the group a, b and c, which has the uncommitted entries 0
 * to 5 of term 1. The test plays the other members. It asserts the faulty behaviour of Ratis 3.3.1,
 * so it fails once that behaviour is fixed.
 */
@Tag("slow")
@Tag("tools")
@Timeout(60)
class RatisReportsTest {
  private static final TimeDuration NEVER = TimeDuration.valueOf(1, TimeUnit.HOURS);

  @TempDir private Path directory;
  private final UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
  private final RaftGroupId group = RaftGroupId.randomId();
  private final SlowLoader stateMachine = new SlowLoader();
  private RaftServer server;
  private RaftServer.Division follower;

  @Test
  void report1SnapshotKeepsAConflictingLog() throws IOException {
    server.installSnapshot(snapshot(2, 3));

    assertEquals(3, follower.getRaftLog().getLastCommittedIndex());
    // Expected: the entry is gone, because the committed entry 3 has term 2.
    assertEquals(TermIndex.valueOf(1, 3), follower.getRaftLog().getTermIndex(3));
  }

  @Test
  void report2VoteIgnoresAnInstalledSnapshot() throws IOException {
    Files.createFile(stateMachine.storage.getSnapshotFile(1, 1).toPath());
    stateMachine.storage.loadLatestSnapshot();
    assertTrue(server.installSnapshot(snapshot(1, 10)).getServerReply().getSuccess());

    // Expected: the vote is refused, because the follower has acknowledged index 10.
    assertTrue(votesFor(TermIndex.valueOf(1, 2)));
  }

  @Test
  @SuppressWarnings("try") // The lock only delays the append.
  void report3EntryIsAcknowledgedAfterAVoteForACandidateThatLacksIt() throws Exception {
    var append = new FutureTask<>(() -> server.appendEntries(append(1, entry(1, 6))));
    try (var _ = ((RaftLogBase) follower.getRaftLog()).readLock()) {
      new Thread(append).start();
      while (follower.getInfo().getRoleInfoProto().getFollowerInfo().getOutstandingOp() == 0) {
        Thread.onSpinWait();
      }
      assertTrue(votesFor(TermIndex.valueOf(1, 5)));
    }

    // Expected: either the vote or the entry is refused.
    assertEquals(AppendResult.SUCCESS, append.get().getResult());
    assertEquals(1, append.get().getTerm());
  }

  @Test
  void report4TruncationDropsTheConfigurationOfItsOwnRequest() throws IOException {
    server.appendEntries(append(2, configuration(2, 3, "a", "b", "d")));

    assertTrue(follower.getRaftLog().get(3).hasConfigurationEntry());
    // Expected: the follower uses the configuration in its log, which has peer d.
    assertNull(follower.getRaftConf().getPeer(RaftPeerId.valueOf("d")));
  }

  @Test
  void report5FailedWriteReplacesTheFile() throws IOException {
    Path file = Files.writeString(directory.resolve("raft-meta"), "term=1");
    try (AtomicFileOutputStream out = new AtomicFileOutputStream(file.toFile())) {
      // The invalid range stands for any failure of a write, such as a full disk.
      assertThrows(IndexOutOfBoundsException.class, () -> out.write(new byte[1], 0, 2));
    }

    // Expected: the file still has its former content.
    assertEquals("", Files.readString(file));
  }

  @BeforeEach
  void startFollower() throws IOException {
    ExitUtils.disableSystemExit();
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.resolve("b").toFile()));
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, NEVER);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, NEVER.multiply(2));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, NEVER);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, NEVER.multiply(2));
    server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf("b"))
            .setGroup(RaftGroup.valueOf(group, peers("a", "b", "c")))
            .setStateMachine(stateMachine)
            .setProperties(properties)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .build();
    server.start();
    follower = server.getDivision(group);
    for (int index = 0; index <= 5; index++) {
      server.appendEntries(append(1, entry(1, index)));
    }
  }

  @AfterEach
  void stopFollower() throws IOException {
    stateMachine.mayLoad.complete(null);
    server.close();
    Thread.setDefaultUncaughtExceptionHandler(handler); // Ratis may have replaced it.
  }

  /** A state machine that loads a received snapshot only at the end of the test. */
  private static final class SlowLoader extends BaseStateMachine {
    final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    final CompletableFuture<Void> mayLoad = new CompletableFuture<>();

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage files)
        throws IOException {
      super.initialize(server, group, files);
      storage.init(files);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
      return storage;
    }

    @Override
    public LifeCycle.State getLifeCycleState() {
      return LifeCycle.State.PAUSED;
    }

    @Override
    public void reinitialize() {
      mayLoad.join();
      setLastAppliedTermIndex(storage.loadLatestSnapshot().getTermIndex());
    }
  }

  private static List<RaftPeer> peers(String... ids) {
    return Stream.of(ids).map(id -> RaftPeer.newBuilder().setId(id).build()).toList();
  }

  private static LogEntryProto entry(long term, long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(-1))
        .build();
  }

  private static LogEntryProto configuration(long term, long index, String... ids) {
    return entry(term, index).toBuilder()
        .setConfigurationEntry(
            RaftConfigurationProto.newBuilder()
                .addAllPeers(ProtoUtils.toRaftPeerProtos(peers(ids))))
        .build();
  }

  private RaftRpcRequestProto from(String sender) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(sender))
        .setReplyId(ByteString.copyFromUtf8("b"))
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group))
        .build();
  }

  /** Returns a request with one entry, which follows an entry of term 1. */
  private AppendEntriesRequestProto append(long term, LogEntryProto entry) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(from("a"))
            .setLeaderTerm(term)
            .setLeaderCommit(-1)
            .addEntries(entry);
    if (entry.getIndex() > 0) {
      request.setPreviousLog(TermIndex.valueOf(1, entry.getIndex() - 1).toProto());
    }
    return request.build();
  }

  private InstallSnapshotRequestProto snapshot(long term, long index) {
    byte[] content = new byte[1];
    return InstallSnapshotRequestProto.newBuilder()
        .setServerRequest(from("a"))
        .setLeaderTerm(term)
        .setSnapshotChunk(
            InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                .setRequestId("snapshot")
                .setTermIndex(TermIndex.valueOf(term, index).toProto())
                .setDone(true)
                .addFileChunks(
                    FileChunkProto.newBuilder()
                        .setFilename("sm/snapshot." + term + "_" + index)
                        .setData(ByteString.copyFrom(content))
                        .setFileDigest(ByteString.copyFrom(MD5FileUtil.newMD5().digest(content)))
                        .setDone(true)))
        .build();
  }

  /** Checks whether the follower votes for c in term 2, if the log of c ends with the entry. */
  private boolean votesFor(TermIndex last) throws IOException {
    return server
        .requestVote(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(from("c"))
                .setCandidateTerm(2)
                .setCandidateLastEntry(last.toProto())
                .build())
        .getServerReply()
        .getSuccess();
  }
}
