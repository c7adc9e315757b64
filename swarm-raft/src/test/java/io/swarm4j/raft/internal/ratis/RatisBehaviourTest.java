package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.io.InputStream;
import java.lang.Thread.UncaughtExceptionHandler;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Each test demonstrates a behaviour of plain Ratis that a workaround exists for. If a test fails
 * after an upgrade of Ratis, delete it together with the workaround class that it names.
 */
@Tag("slow")
@Timeout(60)
@Tag("tools")
class RatisBehaviourTest {
  /**
   * How long a test waits to confirm that Ratis does not do something. A slow machine cannot make a
   * test fail.
   */
  private static final int GRACE_MILLIS = 300;

  @TempDir private Path directory;
  private PlainRatis ratis;
  private final Loading loading = new Loading();

  @BeforeEach
  void makeGroup() {
    ratis = new PlainRatis(directory);
  }

  @AfterEach
  void close() {
    loading.release();
    ratis.close();
    ExitUtils.clear();
  }

  /** See {@link SharedThreads}. */
  @Test
  void aTimerThreadOutlivesItsLastTimeout() throws Exception {
    CompletableFuture<Thread> timer = new CompletableFuture<>();

    TimeoutExecutor.getInstance()
        .onTimeout(TimeDuration.ZERO, () -> timer.complete(Thread.currentThread()), failure -> {});

    timer.get().join(GRACE_MILLIS);
    assertThat(timer.get().isAlive()).isTrue();
  }

  @Test
  void aLeaderWithoutAMajorityAnswersReadsAtAnIndexThatWasConfirmedOnce() throws Exception {
    RaftServer.Division follower = ratis.of("a", "b").start("b");
    RaftServer.Division leader = ratis.lead();
    assertThat(ratis.submit(leader, RaftClientRequest.readRequestType()).get().isSuccess())
        .isTrue();

    follower.getRaftServer().close();

    assertThat(ratis.submit(leader, RaftClientRequest.readRequestType()))
        .as(needs(QuorumCheck.class))
        .succeedsWithin(30, TimeUnit.SECONDS)
        .matches(reply -> reply.isSuccess());
  }

  @Test
  void aFollowerKeepsALeaderWhoseConnectionsHaveClosed() throws Exception {
    RaftServer.Division follower = ratis.of("a", "b").start("b");
    RaftServer.Division leader = ratis.lead();

    leader.getRaftServer().close();

    assertStays(LeaderWatch.class, () -> leader.getId().equals(follower.getInfo().getLeaderId()));
  }

  @Test
  void aLeaderWhoseDiskHangsKeepsTheLeadAndCommitsNothing() throws Exception {
    AtomicReference<CompletableFuture<Void>> sync =
        new AtomicReference<>(CompletableFuture.completedFuture(null));
    ratis.of("a", "b", "c").start("b");
    ratis.start("c");
    ratis.stateMachines =
        () ->
            new BaseStateMachine() {
              @Override
              public CompletableFuture<Void> flush(long index) {
                return sync.get();
              }
            };
    RaftServer.Division leader = ratis.lead();
    long before = leader.getRaftLog().getFlushIndex();
    sync.set(new CompletableFuture<>());
    try {
      var write = ratis.submit(leader, RaftClientRequest.writeRequestType());
      PlainRatis.await(
          () -> new RatisDisk(leader).successor(new DiskWatch.Written(before, 0)).isPresent());

      assertStays(DiskWatch.class, () -> leader.getInfo().isLeader() && !write.isDone());
    } finally {
      sync.get().complete(null);
    }
  }

  @Test
  void aFollowerLearnsOfACommitOnlyWithTheNextHeartbeat() throws Exception {
    RaftServer.Division follower = ratis.of("a", "b").start("b");
    RaftServer.Division leader = ratis.lead();

    // A heartbeat may happen to carry a commit, so one late commit of several is enough.
    boolean late = false;
    for (int tries = 0; tries < 10 && !late; tries++) {
      long index = ratis.submit(leader, RaftClientRequest.writeRequestType()).get().getLogIndex();
      late = stays(() -> follower.getRaftLog().getLastCommittedIndex() < index);
    }

    assertThat(late).as(needs(PacedLogAppender.class)).isTrue();
  }

  @Test
  void aFollowerDoesNotConnectToTheOtherFollowers() throws Exception {
    try (ServerSocket other = ratis.reserve("c")) {
      RaftServer.Division follower = ratis.of("a", "b").start("b");
      follower.getRaftServer().appendEntries(entries(follower, 1));

      other.setSoTimeout(GRACE_MILLIS);
      assertThatThrownBy(other::accept, needs(OpenConnections.class))
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void aFollowerRefusesNewEntriesBehindOneThatItHasCommitted() throws Exception {
    RaftServer.Division follower = ratis.of("a", "b").start("b");
    RaftServer server = follower.getRaftServer();
    assertThat(server.appendEntries(entries(follower, 2)).getResult())
        .isEqualTo(AppendResult.SUCCESS);

    assertThat(server.appendEntries(entries(follower, 4)).getResult())
        .as(needs(DuplicateAppendFilter.class))
        .isEqualTo(AppendResult.INCONSISTENCY);
  }

  @Test
  void memberRefusesACandidateThatIsNotInItsOwnConfiguration() throws Exception {
    RaftServer.Division follower = ratis.of("a", "b").start("b");

    assertThat(
            follower
                .getRaftServer()
                .requestVote(StaleVotersTest.request(follower, "d", 5, 9))
                .getServerReply()
                .getSuccess())
        .as(needs(StaleVoters.class))
        .isFalse();
  }

  @Test
  void leaderThatReplicatesKeepsAddingASilentMemberAfterItsTimeout() throws Exception {
    ratis.stagingTimeout = TimeDuration.ONE_MILLISECOND;
    RaftServer.Division leader = ratis.of("a").lead();
    try (ServerSocket silent = ratis.reserve("b")) {
      String address = "127.0.0.1:" + silent.getLocalPort();
      List<RaftPeer> both =
          List.of(leader.getPeer(), RaftPeer.newBuilder().setId("b").setAddress(address).build());

      var added =
          leader
              .getRaftServer()
              .setConfigurationAsync(
                  new SetConfigurationRequest(
                      ClientId.randomId(), leader.getId(), ratis.group, 1, both));

      assertStays(
          SilentNewcomer.class,
          () ->
              ratis.submit(leader, RaftClientRequest.writeRequestType()).get().isSuccess()
                  && !added.isDone());
    }
  }

  @Test
  void aFollowerAcknowledgesEntriesThatAreMeantForAnotherMember() throws Exception {
    RaftServer.Division follower = ratis.of("a", "b", "c").start("b");
    AppendEntriesRequestProto forAnother =
        entries(follower, 1).toBuilder()
            .setServerRequest(
                Division.of(follower).header(RaftPeerId.valueOf("a"), RaftPeerId.valueOf("c")))
            .build();

    assertThat(follower.getRaftServer().appendEntries(forAnother).getResult())
        .as(needs(AddresseeCheck.class))
        .isEqualTo(AppendResult.SUCCESS);
  }

  @Test
  void aFollowerAcknowledgesARepeatedEntryBeforeItIsOnDisk() throws Exception {
    CompletableFuture<Void> sync = new CompletableFuture<>();
    ratis.stateMachines =
        () ->
            new BaseStateMachine() {
              @Override
              public CompletableFuture<Void> flush(long index) {
                return sync;
              }
            };
    RaftServer.Division follower = ratis.of("a", "b").start("b");
    AppendEntriesRequestProto request =
        entries(follower, 1).toBuilder().setLeaderCommit(-1).build();
    try {
      var first = follower.getRaftServer().appendEntriesAsync(request);
      PlainRatis.await(() -> follower.getRaftLog().getNextIndex() == 1);

      assertThat(follower.getRaftServer().appendEntriesAsync(request))
          .as(needs(DurableReplies.class))
          .succeedsWithin(30, TimeUnit.SECONDS)
          .matches(reply -> DurableReplies.isPremature(reply, follower));
      assertThat(first).isNotDone();
    } finally {
      sync.complete(null);
    }
  }

  /** A state machine that loads a received snapshot when the test allows it. */
  private static final class Loading extends BaseStateMachine {
    final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    final CompletableFuture<Void> mayBegin = new CompletableFuture<>();
    final CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    volatile CompletableFuture<Void> mayTruncate = CompletableFuture.completedFuture(null);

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
      mayBegin.join();
      setLastAppliedTermIndex(storage.loadLatestSnapshot().getTermIndex());
      mayEnd.join();
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
      return mayTruncate;
    }

    void release() {
      List.of(mayBegin, mayEnd, mayTruncate).forEach(step -> step.complete(null));
    }
  }

  /** Starts a follower that has the uncommitted entries 0 to 5 of term 1. */
  private RaftServer.Division followerWithEntries() throws IOException {
    ratis.stateMachines = () -> loading;
    RaftServer.Division follower = ratis.of("a", "b", "c").start("b");
    follower
        .getRaftServer()
        .appendEntries(entries(follower, 6).toBuilder().setLeaderCommit(-1).build());
    return follower;
  }

  private static void install(RaftServer.Division follower, long term, long index)
      throws IOException {
    follower
        .getRaftServer()
        .installSnapshot(
            new ScriptedLeader(follower, term)
                .snapshot(
                    index, new byte[1], ScriptedLeader.voters(term, index + 2, "a", "b", "d")));
  }

  private static AppendEntriesRequestProto entry(
      RaftServer.Division follower, long term, long index) {
    return new ScriptedLeader(follower, term)
        .append(1, -1, List.of(ScriptedLeader.data(term, index, new byte[1])));
  }

  @Test
  void followerKeepsALogThatConflictsWithAReceivedSnapshot() throws Exception {
    RaftServer.Division follower = followerWithEntries();

    install(follower, 2, 3);

    assertThat(follower.getRaftLog().getLastCommittedIndex()).isEqualTo(3);
    assertThat(follower.getRaftLog().getTermIndex(3))
        .as(needs(LeaderRequests.class))
        .isEqualTo(TermIndex.valueOf(1, 3));
  }

  @Test
  void followerForgetsThatItHasWrittenTheEntriesAfterAMatchingSnapshot() throws Exception {
    RaftServer.Division follower = followerWithEntries();

    install(follower, 1, 3);

    assertThat(follower.getRaftLog().getNextIndex()).isEqualTo(6);
    assertThat(follower.getRaftLog().getFlushIndex()).as(needs(LeaderRequests.class)).isEqualTo(3);
  }

  @Test
  void snapshotThatArrivesDuringALoadIsNeverLoaded() throws Exception {
    RaftServer.Division follower = followerWithEntries();
    loading.mayBegin.complete(null);
    install(follower, 1, 10);
    PlainRatis.await(() -> loading.getLastAppliedTermIndex().getIndex() == 10);

    install(follower, 1, 20);
    loading.storage.loadLatestSnapshot(); // Otherwise, the server could not be closed.
    loading.release();

    assertStays(LeaderRequests.class, () -> loading.getLastAppliedTermIndex().getIndex() == 10);
  }

  @Test
  void followerVotesByItsFormerSnapshotUntilItLoadsTheReceivedOne() throws Exception {
    RaftServer.Division follower = followerWithEntries();
    Files.createFile(loading.storage.getSnapshotFile(1, 1).toPath());
    loading.storage.loadLatestSnapshot();

    install(follower, 1, 10);

    assertThat(votesFor(follower, TermIndex.valueOf(1, 2)))
        .as(needs(LeaderRequests.class))
        .isTrue();
  }

  private static boolean votesFor(RaftServer.Division follower, TermIndex last) throws IOException {
    return follower
        .getRaftServer()
        .requestVote(
            StaleVotersTest.request(follower, "a", 2, 0).toBuilder()
                .setCandidateLastEntry(last.toProto())
                .build())
        .getServerReply()
        .getSuccess();
  }

  @Test
  void followerAdoptsTheVotersOfASnapshotThatItRejects() throws Exception {
    RaftServer.Division follower = followerWithEntries();
    follower.getRaftServer().appendEntries(entry(follower, 2, 6));

    install(follower, 1, 3);

    assertThat(loading.getLatestSnapshot()).isNull();
    assertThat(Division.of(follower).members()).as(needs(LeaderRequests.class)).contains("d");
  }

  @Test
  void followerReturnsToItsOldVotersAtTheFirstEntryAfterASnapshot() throws Exception {
    RaftServer.Division follower = followerWithEntries();
    install(follower, 1, 10);
    assertThat(Division.of(follower).members()).contains("d");

    follower.getRaftServer().appendEntries(entry(follower, 1, 11));

    assertThat(Division.of(follower).members())
        .as(needs(LeaderRequests.class))
        .containsExactly("a", "b", "c");
  }

  @Test
  void followerForgetsTheVotersInARequestThatReplacesEntries() throws Exception {
    RaftServer.Division follower = followerWithEntries();

    follower
        .getRaftServer()
        .appendEntries(
            new ScriptedLeader(follower, 2)
                .append(1, 3, List.of(ScriptedLeader.voters(2, 3, "a", "b", "d"))));

    assertThat(follower.getRaftLog().get(3).hasConfigurationEntry()).isTrue();
    assertThat(Division.of(follower).members())
        .as(needs(AppendRequests.class))
        .containsExactly("a", "b", "c");
  }

  @Test
  void followerForgetsTheVotersBehindARepeatedEntry() throws Exception {
    RaftServer.Division follower = followerWithEntries();
    follower
        .getRaftServer()
        .appendEntries(
            new ScriptedLeader(follower, 1)
                .append(1, -1, List.of(ScriptedLeader.voters(1, 6, "a", "b", "d"))));

    follower.getRaftServer().appendEntries(entry(follower, 1, 5));

    assertThat(follower.getRaftLog().get(6).hasConfigurationEntry()).isTrue();
    assertThat(Division.of(follower).members())
        .as(needs(AppendRequests.class))
        .containsExactly("a", "b", "c");
  }

  @Test
  void heartbeatWithoutAPreviousEntryCommitsTheFirstEntryOfAnotherLeader() throws Exception {
    RaftServer.Division follower = followerWithEntries();

    follower.getRaftServer().appendEntries(new ScriptedLeader(follower, 2).append(0, 9, List.of()));

    assertThat(follower.getRaftLog().getLastCommittedIndex())
        .as(needs(LeaderRequests.class))
        .isZero();
  }

  @Test
  @SuppressWarnings("try") // The lock only delays the append.
  void followerAcknowledgesAnEntryAfterVotingForACandidateThatLacksIt() throws Exception {
    RaftServer.Division follower = followerWithEntries();
    var append =
        new FutureTask<>(() -> follower.getRaftServer().appendEntries(entry(follower, 1, 6)));

    try (var _ = ((RaftLogBase) follower.getRaftLog()).readLock()) {
      new Thread(append).start();
      PlainRatis.await(
          () -> follower.getInfo().getRoleInfoProto().getFollowerInfo().getOutstandingOp() > 0);
      assertThat(votesFor(follower, TermIndex.valueOf(1, 5))).isTrue();
    }

    assertThat(append.get().getResult())
        .as(needs(DurableReplies.class))
        .isEqualTo(AppendResult.SUCCESS);
    assertThat(DurableReplies.isPremature(append.get(), follower)).isTrue();
  }

  @Test
  void entryThatReplacesAnotherCountsAsSyncedBeforeItIsWritten() throws Exception {
    RaftServer.Division follower = followerWithEntries();
    loading.mayTruncate = new CompletableFuture<>();

    var append = follower.getRaftServer().appendEntriesAsync(entry(follower, 2, 3));

    assertThat(follower.getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 3));
    assertThat(follower.getRaftLog().getFlushIndex()).as(needs(LogTruncation.class)).isEqualTo(5);
    assertThat(append).isNotDone();
  }

  @Test
  void oneUnreadableDigestHidesAllSnapshots() throws Exception {
    followerWithEntries();
    Files.createFile(Path.of(loading.storage.getSnapshotFile(1, 1) + ".md5"));
    Files.createFile(loading.storage.getSnapshotFile(1, 1).toPath());
    MD5FileUtil.computeAndSaveMd5ForFile(
        Files.createFile(loading.storage.getSnapshotFile(1, 2).toPath()).toFile());

    assertThat(loading.storage.loadLatestSnapshot()).as("MetadataRepair is still needed").isNull();
  }

  @Test
  void entriesForAClosingMemberAreLoggedAsErrors() throws Exception {
    RaftServer.Division follower = ratis.of("a", "b").start("b");
    AppendEntriesRequestProto request = entries(follower, 1);
    follower.close();

    List<String> errors =
        logged(
            Level.ERROR,
            () ->
                assertThatThrownBy(() -> follower.getRaftServer().appendEntries(request))
                    .isInstanceOf(IOException.class));

    assertThat(errors)
        .as(needs(LateEntries.class))
        .anyMatch(line -> line.contains("appendEntries"));
  }

  @Test
  void anOrdinaryStartLogsDozensOfLines() throws Exception {
    assertThat(logged(Level.INFO, () -> ratis.of("b").start("b")))
        .as(needs(QuietLoggers.class))
        .hasSizeGreaterThan(24);
  }

  @Test
  void aMemberIsClosedWithoutNoticeWhenApplyingThrows() throws Exception {
    List<String> notices = new CopyOnWriteArrayList<>();
    ratis.stateMachines =
        () ->
            new BaseStateMachine() {
              @Override
              public CompletableFuture<Message> applyTransaction(TransactionContext entry) {
                throw new IllegalStateException("not now");
              }

              @Override
              public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
                notices.add("log failed");
              }

              @Override
              public void notifyServerShutdown(RoleInfoProto role, boolean wholeServer) {
                notices.add("shutdown");
              }
            };
    RaftServer.Division member = ratis.of("a").lead();

    var _ = ratis.submit(member, RaftClientRequest.writeRequestType());

    PlainRatis.await(() -> member.getInfo().getLifeCycleState() != LifeCycle.State.RUNNING);
    assertStays(MemberWatch.class, notices::isEmpty);
  }

  @Test
  void everyFolderThatIsNamedByAUuidBecomesAMember() throws Exception {
    UUID other = UUID.randomUUID();
    Files.createDirectories(ratis.folder("b").resolveSibling(other.toString()));

    assertThat(ratis.of("b").start("b").getRaftServer().getGroupIds())
        .as(needs(GroupFolders.class))
        .contains(RaftGroupId.valueOf(other));
  }

  @Test
  void failedWriteEmptiesTheFileThatItShouldReplace() throws IOException {
    Path file = Files.writeString(directory.resolve("raft-meta"), "term=1");

    try (AtomicFileOutputStream out = new AtomicFileOutputStream(file.toFile())) {
      assertThatThrownBy(() -> out.write(new byte[1], 0, 2))
          .isInstanceOf(IndexOutOfBoundsException.class);
    }

    assertThat(file).as("VoteFile and VoterFiles are still needed").isEmptyFile();
  }

  @Test
  void aTakenPortIsAReasonToEndTheJvm() throws Exception {
    try (ServerSocket taken = ratis.reserve("b")) {
      assertThatThrownBy(() -> ratis.start("b"), needs(BindCheck.class))
          .isInstanceOf(ExitUtils.ExitException.class)
          .hasMessageNotContaining(String.valueOf(taken.getLocalPort()));
    }
  }

  @Test
  void loadingRatisTakesOverTheHandlerOfUncaughtExceptions() throws Exception {
    UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    URL[] jars = {jarOf(ExitUtils.class), jarOf(LoggerFactory.class)};
    try (URLClassLoader fresh = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
      Class<?> exits = fresh.loadClass(ExitUtils.class.getName());
      exits.getMethod("setTerminateOnUncaughtException", boolean.class).invoke(null, false);

      assertThat(Thread.getDefaultUncaughtExceptionHandler())
          .as(needs(HostGuard.class))
          .isNotSameAs(before);
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }
  }

  /**
   * Some workarounds cannot be tested here, because they need a class initializer deadlock, a full
   * disk or a power failure. They must be reviewed by hand after an upgrade.
   */
  @Test
  void theVersionIsTheOneWhoseSourcesWereReviewed() throws IOException {
    Properties artifact = new Properties();
    try (InputStream in =
        ExitUtils.class.getResourceAsStream(
            "/META-INF/maven/org.apache.ratis/ratis-common/pom.properties")) {
      artifact.load(in);
    }

    assertThat(artifact.getProperty("version"))
        .as(
            "review TransportInitializer, DiskSpace, LeaderRequests, LogTruncation, ReplicaStateMachine.isIdle, LogFiles, OpenSegment, SnapshotFailures, StaleVoters, VoteFile, VoterFiles and RaftSnapshots.prepareInstallation")
        .isEqualTo("3.3.1");
  }

  private static String needs(Class<?> workaround) {
    return "Ratis needs " + workaround.getSimpleName();
  }

  private static void assertStays(Class<?> workaround, Callable<Boolean> condition)
      throws Exception {
    assertThat(stays(condition)).as(needs(workaround)).isTrue();
  }

  private static boolean stays(Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(GRACE_MILLIS);
    PlainRatis.await(() -> !condition.call() || System.nanoTime() - end > 0);
    return condition.call();
  }

  /** Returns the request in which member a would send the first entries, all of them committed. */
  static AppendEntriesRequestProto entries(RaftServer.Division to, int count) {
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(Division.of(to).header(RaftPeerId.valueOf("a"), to.getId()))
            .setLeaderTerm(1)
            .setLeaderCommit(count - 1);
    for (int index = 0; index < count; index++) {
      request.addEntries(
          LogEntryProto.newBuilder()
              .setTerm(1)
              .setIndex(index)
              .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(index - 1)));
    }
    return request.build();
  }

  /** Runs the work, and returns the messages that Ratis logs at the given level or above. */
  private static List<String> logged(Level level, Callable<?> work) throws Exception {
    List<String> lines = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> collector =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
          }
        };
    collector.start();
    Logger logger = (Logger) LoggerFactory.getLogger("org.apache.ratis");
    Level before = logger.getLevel();
    logger.setLevel(level);
    logger.setAdditive(false);
    logger.addAppender(collector);
    try {
      work.call();
    } finally {
      logger.detachAppender(collector);
      logger.setAdditive(true);
      logger.setLevel(before);
    }
    return lines;
  }

  private static URL jarOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }
}
