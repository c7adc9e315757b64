package io.swarm4j.node.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Authority;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Meta;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.raft.internal.RaftRecovery;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which files a new backup replaces, keeps or refuses to touch, without starting a node. */
@Timeout(120)
class BackupsTest {
  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05.678Z");

  @TempDir private Path folder;
  private Path file;
  private Path previous;

  @BeforeEach
  void setUp() {
    file = folder.resolve("nightly");
    previous = folder.resolve("nightly.previous");
  }

  /** Returns a state with two records of the application and one record of Swarm4J. */
  private static View state(int swarm, long revision) {
    return View.of(
        revision,
        List.of(
            new Cluster(new ClusterId(1, swarm), Meta.NEW, ClusterSpec.DEFAULT)
                .withAuthority(new Authority("root", Payload.of("key"), List.of(), null)),
            StoredRecord.of("", "note", "first", Payload.of("x")),
            StoredRecord.of("", "note", "second", Payload.of("x")),
            StoredRecord.of("", StoredRecord.RESERVED + "note", "own", Payload.of("x"))));
  }

  private static long revisionIn(Path backup, String key) {
    return RaftRecovery.readBackup(backup, UnlockKey.parse(key)).revision();
  }

  private String writeWithoutSummary() {
    UnlockKey key = UnlockKey.create(Chance.seeded(1));
    RaftRecovery.backup(state(1, 10), file, key);
    return key.text();
  }

  private void assertEarlierBackupIsKept(boolean kept, String key) {
    if (kept) {
      assertThat(revisionIn(previous, key)).isEqualTo(10);
      assertThat(folder.toFile().list()).containsExactlyInAnyOrder("nightly", "nightly.previous");
    } else {
      assertThat(folder.toFile().list()).containsExactly("nightly");
    }
  }

  /** The earlier backup has revision 10 of swarm 1. */
  @ParameterizedTest
  @CsvSource({
    "true,  1, 11, true,  false",
    "true,  1, 10, true,  false",
    "true,  1,  9, true,  true",
    "true,  1, 10, false, true",
    "true,  1, 11, false, true",
    "true,  2, 11, true,  true",
    "true,  2,  9, false, true",
    "false, 1, 11, true,  false",
    "false, 1, 10, false, false",
    "false, 1,  9, true,  true"
  })
  void earlierBackupIsKeptUnlessTheNewBackupSupersedesIt(
      boolean earlierIsComplete, int swarm, long revision, boolean complete, boolean kept) {
    String earlierKey = Backups.write(state(1, 10), earlierIsComplete, NOW, file);

    String key = Backups.write(state(swarm, revision), complete, NOW, file);

    assertThat(revisionIn(file, key)).isEqualTo(revision);
    assertEarlierBackupIsKept(kept, earlierKey);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void backupWithoutASummaryIsKeptIfTheNewBackupIsIncomplete(boolean complete) {
    String earlierKey = writeWithoutSummary();

    Backups.write(state(1, 11), complete, NOW, file);

    assertEarlierBackupIsKept(!complete, earlierKey);
  }

  @Test
  void incompleteBackupNeverReplacesANewerBackupOfTheSameSwarm() {
    String key = Backups.write(state(1, 10), false, NOW, file);

    assertThatThrownBy(() -> Backups.write(state(1, 9), false, NOW, file))
        .isInstanceOf(ConflictException.class)
        .hasMessageContainingAll("holds revision 10", "only revision 9");
    assertThat(revisionIn(file, key)).isEqualTo(10);
  }

  @Test
  void emptyFileIsReplacedWithoutACopy() throws IOException {
    Files.createFile(file);

    assertThat(revisionIn(file, Backups.write(state(1, 10), false, NOW, file))).isEqualTo(10);
    assertThat(previous).doesNotExist();
  }

  @Test
  void fileOrFolderOfTheUserIsNeverOverwritten() throws IOException {
    String key = Backups.write(state(1, 10), true, NOW, file);
    Files.writeString(previous, "the notes of the operator");

    for (Path target : List.of(file, previous, folder)) {
      assertThatThrownBy(() -> Backups.write(state(2, 11), true, NOW, target))
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("exists and is not a backup");
    }
    assertThat(previous).hasContent("the notes of the operator");
    assertThat(revisionIn(file, key)).isEqualTo(10);
    assertThat(folder.toFile().list()).hasSize(2);
  }

  @Test
  void managerWithoutTheStateOfItsSwarmWritesNoBackup() {
    assertThatThrownBy(() -> Backups.write(View.EMPTY, true, NOW, file))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("has not received the state");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void descriptionNeedsNoKeyAndCountsOnlyTheRecordsOfTheApplication() {
    String key = Backups.write(state(1, 10), true, NOW, file);

    String description = Backups.describe(file, null);

    assertThat(description)
        .contains("2026-01-02T03:04:05Z", new ClusterId(1, 1).toString(), "Revision: 10")
        .endsWith(" 2 records");
    assertThat(Backups.describe(file, key))
        .isEqualTo(description + "\nThe key fits, and the file is intact.");
  }

  @Test
  void descriptionOfAnIncompleteBackupSaysWhatItMayLack() {
    Backups.write(state(1, 10), false, NOW, file);

    assertThat(Backups.describe(file, null))
        .contains("Warning: No majority", "lacks any write after revision 10");
  }

  @Test
  void backupWithoutASummaryIsDescribedOnlyWithItsKey() {
    String key = writeWithoutSummary();

    assertThat(Backups.describe(file, key)).contains("not recorded", "Revision: 10", "intact");
    assertThatThrownBy(() -> Backups.describe(file, null))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("specify its key");
  }

  @Test
  void missingBackupIsReportedAsNotFound() {
    assertThatThrownBy(() -> Backups.describe(file, null)).isInstanceOf(NotFoundException.class);
  }

  @Test
  void summaryThatIsCutShortIsIgnored() throws IOException {
    BackupSummary summary = BackupSummary.of(state(1, 10), NOW, true);
    summary.appendTo(file);
    assertThat(BackupSummary.read(file)).isEqualTo(summary);
    byte[] whole = Files.readAllBytes(file);

    for (int length = 0; length < whole.length; length++) {
      Files.write(file, Arrays.copyOf(whole, length));
      assertThat(BackupSummary.read(file)).as("cut at %d", length).isNull();
    }
  }

  @Test
  void summaryIsFoundAtTheEndOfALargeFile() throws IOException {
    BackupSummary summary = BackupSummary.of(state(1, 10), NOW, false);
    Files.write(file, new byte[100_000]);

    summary.appendTo(file);

    assertThat(BackupSummary.read(file)).isEqualTo(summary);
  }
}
