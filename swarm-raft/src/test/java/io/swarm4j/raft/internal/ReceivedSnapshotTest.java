package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.raft.internal.ratis.Division;
import io.swarm4j.raft.internal.ratis.LeaderRequests;
import io.swarm4j.raft.internal.ratis.ScriptedLeader;
import io.swarm4j.raft.internal.ratis.VoteFile;
import io.swarm4j.raft.internal.ratis.VoterFiles;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.store.internal.seal.SealedState;
import io.swarm4j.testing.LiveFolder;
import io.swarm4j.time.Chance;
import io.swarm4j.time.RealTime;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays the leader for one manager, whose state at the log index N has the service "at-N". */
@Tag("slow")
@Timeout(120)
@SuppressWarnings("try") // The listeners of file operations only have to be registered.
class ReceivedSnapshotTest {
  private static final RaftTiming NO_ELECTIONS =
      new RaftTiming(Duration.ofHours(1), Duration.ofHours(1));
  private static final UUID GROUP = new UUID(1, 1);

  @TempDir private Path directory;
  private final KeyRing firstKeys = KeyRing.create(Chance.secure());
  private final List<TestRaftMember> started = new ArrayList<>();
  private volatile KeyRing keys = firstKeys;
  private volatile boolean keysAvailable = true;

  @AfterEach
  void close() {
    TestGroup.closeTogether(started);
  }

  private final class Follower {
    final Path home;
    final Path folder;
    final TestRaftMember manager;
    final RaftServer.Division member;

    Follower() throws IOException {
      this(directory.resolve("b"));
    }

    Follower(Path home) throws IOException {
      this.home = home;
      this.folder = home.resolve(GROUP.toString());
      JvmNetwork network = new JvmNetwork();
      KeyVault vault =
          KeyVault.isIn(home) ? KeyVault.open(home, null) : KeyVault.create(home, firstKeys);
      manager =
          new TestRaftMember(
                  new RaftOptions(
                      "b",
                      GROUP,
                      home,
                      List.of("a", "b", "c"),
                      new RaftTransport.InJvm(network),
                      NO_ELECTIONS,
                      vault,
                      this::fetchKeys,
                      100_000,
                      new RealTime()))
              .open();
      started.add(manager);
      member = network.reach("a", "b").getDivision(RaftGroupId.valueOf(GROUP));
    }

    private KeyRing fetchKeys() {
      if (!keysAvailable) {
        throw new UnavailableException("no leader answers");
      }
      return keys;
    }

    void append(long term, long previousTerm, long committed, LogEntryProto... entries)
        throws Exception {
      var request =
          new ScriptedLeader(member, term).append(previousTerm, committed, List.of(entries));
      assertThat(
              LeaderRequests.of(member)
                  .append(request, member, member.getRaftServer()::appendEntries)
                  .getResult())
          .isEqualTo(AppendResult.SUCCESS);
    }

    void offer(long term, long index, LogEntryProto voters) throws IOException {
      var request = new ScriptedLeader(member, term).snapshot(index, snapshot(index), voters);
      LeaderRequests.of(member).snapshot(request, member.getRaftServer(), member);
    }

    /** Repeats a snapshot until the manager accepts it, as a leader does. */
    void install(long term, long index) throws Exception {
      for (int attempt = 0; ; attempt++) {
        try {
          offer(term, index, voters(term, index + 5));
          return;
        } catch (IOException refused) {
          assertThat(attempt).as("attempts that ended with %s", refused).isLessThan(60);
        }
      }
    }

    void awaitStateAt(long index) throws Exception {
      manager.await("the state at " + index, copy -> copy.has("at-" + index));
    }

    /** Appends the entry after a snapshot, and checks that the manager applies it. */
    void continueAfter(long term, long index) throws Exception {
      append(term, term, -1, write(term, index + 1));
      manager.await("the sync", copy -> member.getRaftLog().getFlushIndex() > index);
      append(term, term, index + 1, write(term, index + 2));
      awaitStateAt(index + 1);
    }

    List<String> segments() throws IOException {
      return FileTrees.list(folder.resolve("current")).stream()
          .map(FileTrees::name)
          .filter(name -> name.startsWith("log_"))
          .toList();
    }
  }

  private static LogEntryProto voters(long term, long index) {
    return ScriptedLeader.voters(term, index, "a", "b", "d");
  }

  private static List<StoreObject> stateAt(long index) {
    return List.of(
        new StoreTransaction(View.EMPTY, Instant.EPOCH, 1)
            .put(Service.create(new ServiceId(1, index), ServiceSpec.of("at-" + index, "image"))));
  }

  private LogEntryProto write(long term, long index) {
    byte[] clear =
        Batch.join(
            List.of(
                Batch.encode(new LogEntry(term, index, Instant.EPOCH, stateAt(index), List.of()))));
    return ScriptedLeader.data(
        term, index, new Seal(keys, Chance.secure()).seal(clear, ReplicaStateMachine.ENTRY));
  }

  private byte[] snapshot(long index) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    new SealedState(new Seal(keys, Chance.secure())).write(View.of(index, stateAt(index)), bytes);
    return bytes.toByteArray();
  }

  /** Collects a copy of a manager's directory after each file operation. */
  private FileSteps crashes(Path home, List<Path> copies) {
    return new FileSteps(step -> {
      if (step.contains(home + File.separator)) {
        synchronized (copies) {
          Path copy = directory.resolve("crash" + copies.size());
          LiveFolder.copy(home, copy);
          copies.add(copy);
        }
      }
    });
  }

  /** The snapshot ends within a closed segment, or within the open segment. */
  @ParameterizedTest
  @ValueSource(longs = {4, 8})
  void conflictingLogIsDiscardedAndACrashAtAnyStepLosesNothing(long index) throws Exception {
    Follower first = new Follower();
    first.install(1, 1);
    first.append(
        3,
        1,
        2,
        write(1, 2),
        write(1, 3),
        write(1, 4),
        write(1, 5),
        ScriptedLeader.voters(2, 6, "a", "b", "x"),
        ScriptedLeader.voters(3, 7, "a", "b", "y"),
        write(3, 8),
        write(3, 9));
    first.append(4, 0, -1);
    VoteFile.write(first.folder.resolve("current/raft-meta"), 4, "a");
    List<Path> copies = new CopyOnWriteArrayList<>();

    try (var _ = crashes(first.home, copies)) {
      first.install(4, index);
      first.manager.await(
          "the deletion",
          copy ->
              first
                      .folder
                      .resolve("current")
                      .toFile()
                      .list((parent, name) -> name.startsWith("log_"))
                      .length
                  == 0);
    }

    first.continueAfter(4, index);
    assertThat(first.segments()).containsExactly("log_inprogress_" + (index + 1));
    assertThat(copies).hasSizeGreaterThan(8);
    for (Path copy : copies) {
      assertThat(DiskState.read(copy, keys).last().getIndex())
          .as("the entries that may be committed")
          .isGreaterThanOrEqualTo(index - 1);
      Follower restarted = new Follower(copy);
      assertThat(restarted.folder.resolve("current/raft-meta")).hasContent("term=4\nvotedFor=a");
      assertThat(restarted.folder).isDirectoryNotContaining("glob:**/sm.tmp*");
      restarted.install(4, index);
      restarted.continueAfter(4, index);
      assertThat(restarted.segments()).containsExactly("log_inprogress_" + (index + 1));
      assertThat(Division.of(restarted.member).members()).containsExactly("a", "b", "d");
    }
  }

  @Test
  void matchingLogKeepsItsLaterEntries() throws Exception {
    Follower follower = new Follower();
    follower.append(1, 0, -1, voters(1, 0), write(1, 1), write(1, 2), write(1, 3));

    follower.install(1, 2);

    follower.awaitStateAt(2);
    follower.continueAfter(1, 3);
    assertThat(follower.manager.has("at-3")).isTrue();
  }

  @Test
  void votersSurviveRequestsThatReplaceOrRepeatEntries() throws Exception {
    Follower follower = new Follower();
    follower.append(1, 0, -1, voters(1, 0), write(1, 1));

    follower.append(2, 1, -1, voters(2, 1), ScriptedLeader.voters(2, 2, "a", "b", "e"));
    assertThat(Division.of(follower.member).members()).containsExactly("a", "b", "e");

    follower.append(2, 1, -1, voters(2, 1));
    assertThat(Division.of(follower.member).members()).containsExactly("a", "b", "e");
  }

  @Test
  void snapshotOfAFormerLeaderChangesNoVoters() throws Exception {
    Follower follower = new Follower();
    follower.append(2, 0, 0, voters(2, 0));

    follower.offer(1, 5, ScriptedLeader.voters(1, 0, "b"));

    assertThat(Division.of(follower.member).members()).containsExactly("a", "b", "d");
  }

  @Test
  void heartbeatDoesNotCommitTheFirstEntryOfAnotherLeader() throws Exception {
    Follower follower = new Follower();
    follower.append(1, 0, -1, voters(1, 0));

    follower.append(2, 0, 5);

    assertThat(follower.member.getRaftLog().getLastCommittedIndex()).isEqualTo(-1);
  }

  @Test
  void failedLastRenameLeavesTheFormerSnapshotInPlace() throws Exception {
    Follower follower = new Follower();
    follower.install(1, 1);
    follower.awaitStateAt(1);
    AtomicBoolean failed = new AtomicBoolean();

    try (FileSteps _ =
        new FileSteps(step -> {
          if (Files.notExists(follower.folder.resolve("sm")) && !failed.get()) {
            failed.set(
                follower
                    .folder
                    .resolve("tmp")
                    .toFile()
                    .renameTo(directory.resolve("lost").toFile()));
          }
        })) {
      while (!failed.get()) {
        assertThatThrownBy(() -> follower.offer(1, 9, voters(1, 0)))
            .isInstanceOf(IOException.class);
      }
    }

    assertThat(follower.folder.resolve("sm/snapshot.1_1")).exists();
    follower.continueAfter(1, 1);
  }

  @Test
  void managerThatStoppedWithoutTheKeyOfItsSnapshotStartsAndFetchesTheKey() throws Exception {
    keys = keys.withNewKey(Chance.secure());
    keysAvailable = false;
    Follower first = new Follower();
    first.install(1, 5);
    first.manager.close();

    Follower restarted = new Follower();
    keysAvailable = true;

    restarted.awaitStateAt(5);
    restarted.continueAfter(1, 5);
  }

  @Test
  void managerWhoseKeyWasDeletedSaysSoAndResumesWithTheNextSnapshot() throws Exception {
    keys = keys.withNewKey(Chance.secure());
    keysAvailable = false;
    Follower follower = new Follower();
    follower.install(1, 5);

    keys = keys.withNewKey(Chance.secure()).newestOnly();
    keysAvailable = true;

    follower.manager.await(
        "the trouble", copy -> copy.log.trouble().orElse("").contains("cannot decrypt"));
    assertThatThrownBy(() -> follower.append(1, 1, 6, write(1, 6)))
        .hasMessageContaining("newer snapshot");
    follower.install(1, 9);
    follower.continueAfter(1, 9);
    assertThat(follower.manager.log.trouble()).isEmpty();
  }

  /**
   * The log has the entries 0 to 3 of a former leader, and then the entries 4 and 5 of the given
   * term. The snapshot is from term 3, and version 0.9.0 would have left it beside that log.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "appended since, 2, 3, 3, 5",
    "appended before a later snapshot, 2, 3, 4, 5",
    "uncommitted, 2, 2, 3, 3",
    "uncommitted within the segment, 2, 2, 2, 2",
    "uncommitted in a later term, 4, 4, 3, 3"
  })
  void conflictingLogOfAnEarlierVersionKeepsOnlyTheEntriesAppendedSince(
      String tail, long formerTerm, long tailTerm, long index, long last) throws Exception {
    Follower old = new Follower();
    old.manager.close();
    CleanStop.delete(old.folder);
    writeSegment(old, "log_0-0", voters(1, 0));
    writeSegment(
        old,
        "log_1-3",
        ScriptedLeader.voters(formerTerm, 1, "b"),
        write(formerTerm, 2),
        write(formerTerm, 3));
    writeSegment(old, "log_inprogress_4", write(tailTerm, 4), write(tailTerm, 5));
    Files.write(old.folder.resolve("sm/snapshot.3_" + index), snapshot(index));
    VoterFiles.store(old.folder, voters(0, 1));
    VoteFile.write(old.folder.resolve("current/raft-meta"), 5, "d");
    CleanStop.write(old.folder);
    assertThat(DiskState.read(old.home, keys).state().revision()).isEqualTo(last);
    List<Path> homes = new ArrayList<>();

    try (var _ = crashes(old.home, homes)) {
      MetadataRepair.run(old.folder, Instant.EPOCH, List::of);
    }

    assertThat(homes).hasSizeGreaterThan(1);
    homes.add(old.home);
    for (Path home : homes) {
      Follower repaired = new Follower(home);
      assertThat(repaired.segments())
          .isEqualTo(last > index ? List.of("log_inprogress_4") : List.of());
      assertThat(repaired.folder.resolve("current/raft-meta")).hasContent("term=5\nvotedFor=d");
      assertThat(Division.of(repaired.member).members()).containsExactly("a", "b", "d");
      repaired.append(5, 3, last + 1, write(3, last + 1));
      repaired.awaitStateAt(last + 1);
    }
  }

  private static void writeSegment(Follower follower, String name, LogEntryProto... entries)
      throws IOException {
    File file = follower.folder.resolve("current").resolve(name).toFile();
    try (var out =
        new SegmentedRaftLogOutputStream(
            file, false, 8192, 8192, ByteBuffer.allocateDirect(8192))) {
      for (LogEntryProto entry : entries) {
        out.write(entry);
      }
    }
  }
}
