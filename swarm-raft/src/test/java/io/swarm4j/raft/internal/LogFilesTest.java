package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConflictException;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.raft.RecoveryPlan;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.time.Chance;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the directory of a stopped manager is either read completely or rejected. */
@Timeout(90)
@Tag("slow")
class LogFilesTest {
  /** The data of three managers. Manager c has missed the second term and its write. */
  @TempDir private static Path original;

  private static RaftOptions options;
  @TempDir private Path directory;
  private Path own;
  private Path folder;

  @BeforeAll
  static void live() throws Exception {
    try (TestGroup group = new TestGroup(original)) {
      group.found("a", "b", "c").awaitLeader().writeAndAwait("before");
      group.awaitOnAll("before");
      group.stopAll();
      List.of("a", "b").forEach(group::restart);
      group.awaitLeader().writeAndAwait("confirmed");
      group.awaitOnAll("confirmed");
      options = group.options("a");
    }
  }

  @BeforeEach
  void copy() throws IOException {
    try (Stream<Path> files = Files.walk(original)) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, directory.resolve(original.relativize(file)));
      }
    }
    own = directory.resolve("a");
    folder = own.resolve(options.group().toString());
  }

  private RecoveryPlan plan(String id) {
    return RaftRecovery.plan(directory.resolve(id), KeyVault.open(directory.resolve(id), null));
  }

  /** Replaces all log entries of a manager by one snapshot, and returns the snapshot's file. */
  private Path compact(String id) throws IOException {
    RecoveryPlan plan = plan(id);
    Path group = directory.resolve(id).resolve(options.group().toString());
    Path snapshot = group.resolve("sm/snapshot." + plan.lastTerm() + "_" + plan.lastIndex());
    Files.createDirectories(snapshot.getParent());
    var _ =
        new SnapshotFile(new Seal(options.keys().ring(), Chance.secure()))
            .write(snapshot, plan.state());
    delete(group, "current/log_*");
    return snapshot;
  }

  private static void delete(Path root, String glob) throws IOException {
    var matcher = root.getFileSystem().getPathMatcher("glob:" + glob);
    List<Path> matches;
    try (Stream<Path> files = Files.walk(root)) {
      matches = files.filter(file -> matcher.matches(root.relativize(file))).toList();
    }
    assertThat(matches).isNotEmpty();
    for (Path file : matches) {
      LocalFiles.deleteTree(file);
    }
  }

  private TestRaftMember open() {
    return new TestRaftMember(options.withDirectory(own).withKeys(KeyVault.open(own, null))).open();
  }

  private View migrated() {
    GroupMigration migration = new GroupMigration(directory);
    return migration.newestState(migration.members());
  }

  private void assertRefused(String... words) throws IOException {
    List<Path> before = files();
    for (Runnable entrance : List.<Runnable>of(this::open, () -> plan("a"), this::migrated)) {
      assertThatThrownBy(entrance::run)
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining(own.toString())
          .hasMessageContainingAll(words);
    }
    assertThat(files()).isEqualTo(before);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> !file.toString().endsWith("lock")).sorted().toList();
    }
  }

  @Test
  void aLogThatIsAllInItsSnapshotWinsOverOneThatIsBehind() throws IOException {
    RecoveryPlan before = plan("a");
    compact("a");
    compact("b");

    assertThat(plan("a").lastTerm()).isEqualTo(before.lastTerm()).isPositive();
    assertThat(plan("a").lastIndex()).isEqualTo(before.lastIndex());
    assertThat(migrated().serviceNamed("confirmed")).isNotNull();
  }

  @Test
  void logsOfDifferentGroupsAreNotCompared() throws IOException {
    RaftRecovery.forceNewGroup(plan("c"), options.keys(), new RealTime());
    assertThat(migrated().services()).as("of the survivor").hasSize(1);

    delete(directory, "c/*.superseded");
    assertThatThrownBy(this::migrated)
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("managers of different groups");
  }

  @ParameterizedTest
  @CsvSource({
    "member, member",
    "*-*-*-*-*, is missing",
    "*/current, current",
    "*/current/log_*, entries 0 to",
    "*/current/log_0-*, entries 0 to"
  })
  void aMissingPartIsRefused(String part, String words) throws IOException {
    delete(own, part);

    assertRefused("is missing", words);
  }

  @ParameterizedTest
  @CsvSource({"notes", "current/log_inprogress_7.bak", "sm/snapshot-v2.3_9"})
  void anUnknownFileIsRefused(String name) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    Files.writeString(folder.resolve(name), "x");

    assertRefused(name, "that this version expects");
  }

  @Test
  void aLogThatHasLostItsEndSinceACleanStopIsRefusedUntilTheLossIsAccepted() throws IOException {
    Path newest =
        files().stream()
            .filter(file -> file.startsWith(own) && file.toString().contains("log_inprogress"))
            .findFirst()
            .orElseThrow();
    byte[] bytes = Files.readAllBytes(newest);
    Files.write(newest, Arrays.copyOf(bytes, bytes.length - 1));
    Path record = folder.resolve("tmp/clean-stop");

    assertRefused(newest + " is cut short", "delete " + record);

    Files.delete(record);
    assertThat(plan("a").state().serviceNamed("before")).isNotNull();
  }

  @Test
  void anEmptySegmentThatACrashHasLeftIsNoDamage() throws IOException {
    compact("a");
    Files.createFile(folder.resolve("current/log_inprogress_" + (plan("a").lastIndex() + 1)));

    try (TestRaftMember manager = open()) {
      assertThat(manager.has("confirmed")).isTrue();
    }
  }

  @Test
  void aListOfFoundersThatACrashHasLeftIsIgnoredAndDeleted() throws IOException {
    Files.delete(folder.resolve("current/raft-meta.conf")); // Ratis would now read the list.
    delete(folder, "tmp");
    Path founders = Files.writeString(folder.resolve("current/raft-meta.bootstrap"), "torn");

    assertThat(plan("a").state().serviceNamed("confirmed")).isNotNull();
    try (var _ = open()) {
      assertThat(founders).doesNotExist();
    }
  }

  @Test
  void missingVoteIsRefusedByAStartButNotByARecovery() throws IOException {
    delete(own, "*/current/raft-meta");

    assertThatThrownBy(this::open)
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining(folder.resolve("current/raft-meta") + " is missing");
    assertThat(plan("a").state().serviceNamed("confirmed")).isNotNull();
  }

  @Test
  void managersOfOneJvmContinueAfterAllHaveLostTheirVotersAndVotes() throws Exception {
    for (String id : List.of("a", "b", "c")) {
      compact(id);
      Path group = directory.resolve(id).resolve(options.group().toString());
      delete(group, "tmp");
      Files.write(group.resolve("current/raft-meta"), new byte[0]);
      Files.write(group.resolve("current/raft-meta.conf"), new byte[0]);
    }

    List<TestRaftMember> managers =
        new JvmRaftLogs()
            .of(directory, List.of("a", "b", "c"), new RealTime()).stream()
                .map(log -> new TestRaftMember(log).open())
                .toList();
    try {
      managers.get(2).await("the missed write", copy -> copy.has("confirmed"));
      assertThat(managers.get(2).log.members()).hasSize(3);
    } finally {
      TestGroup.closeTogether(managers);
    }
  }

  @Test
  void aMissingSnapshotIsRefused() throws IOException {
    Path snapshot = compact("a");
    Files.delete(snapshot);
    assertRefused("the snapshot or the log file");

    Files.writeString(Path.of(snapshot + ".md5"), "");
    assertRefused(snapshot + " is missing");
  }

  @Test
  void aDirectoryWithOtherFilesIsNotTakenForNew() throws IOException {
    delete(own, "member");
    Files.move(folder, own.resolve("log"));

    assertThatThrownBy(this::open)
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining(own.resolve("log").toString());
  }

  @Test
  void anInstallationThatEndedBetweenItsRenamesLeavesTheFormerSnapshot() throws IOException {
    compact("a");
    Files.move(folder.resolve("sm"), folder.resolve("sm.tmp20260101-000000_000"));

    assertThat(plan("a").state().services()).hasSize(2);
    try (TestRaftMember manager = open()) {
      assertThat(manager.has("confirmed")).isTrue();
    }
  }

  /**
   * Gives manager c a newer snapshot, but leaves its open segment, and returns its group's folder.
   */
  private Path interruptInstallation() throws IOException {
    Path snapshot = compact("a");
    Path lagging = directory.resolve("c").resolve(options.group().toString());
    Files.copy(snapshot, lagging.resolve("sm").resolve(snapshot.getFileName()));
    CleanStop.delete(lagging);
    assertThat(lagging.resolve("current")).isDirectoryContaining("glob:**/log_inprogress_*");
    return lagging;
  }

  @Test
  void managerAppendsAgainAfterAnInstallationThatLeftItsOldSegmentOpen() throws Exception {
    interruptInstallation();

    try (TestGroup group = new TestGroup(directory)) {
      for (String id : List.of("b", "c")) {
        group.start(group.options(id).withGroup(options.group()));
      }

      group.awaitLeader().writeAndAwait("later");

      group.awaitOnAll("later");
      assertThat(group.get("c").has("confirmed")).isTrue();
    }
  }

  @Test
  void segmentThatEndsBeforeTheSnapshotIsKeptIfLaterEntriesWereCommitted() throws IOException {
    Path lagging = interruptInstallation();
    new CommitMark(lagging).advanceTo(plan("a").lastIndex() + 1);
    List<Path> before = FileTrees.list(lagging.resolve("current"));

    assertThatThrownBy(() -> MetadataRepair.run(lagging, Instant.EPOCH, List::of))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("the log file with entries");
    assertThat(FileTrees.list(lagging.resolve("current"))).isEqualTo(before);
  }

  @Test
  void aRestoredGroupDoesNotContinueWithoutItsFirstSnapshot() throws Exception {
    View state = plan("a").state();
    LocalFiles.deleteTree(own);
    UUID group = RaftRecovery.restore(state, own, "a", new RealTime());
    RaftOptions restored =
        options.withGroup(group).withDirectory(own).withKeys(KeyVault.open(own, null));
    String missing;
    try (TestRaftMember manager = new TestRaftMember(restored).open()) {
      manager.await("leadership", TestRaftMember::leads);
      missing = "the snapshot of revision " + manager.state().revision();
      manager.writeAndAwait("after");
    }
    delete(own, "*/sm");

    assertThatThrownBy(() -> plan("a")).hasMessageContaining(missing);
    try (TestRaftMember manager = new TestRaftMember(restored).open()) {
      manager.await("the failure", copy -> copy.failure() != null);
      assertThat(manager.failure()).hasMessageContaining(missing);
      assertThat(manager.leads()).isFalse();
    }
  }
}
