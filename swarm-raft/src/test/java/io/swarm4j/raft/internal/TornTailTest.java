package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.seal.KeyVault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a crashed manager drops a torn write, and refuses damage to a complete entry. */
@Tag("slow")
@Timeout(120)
class TornTailTest {
  private static final int SECTOR = 512;

  @TempDir private static Path directory;
  private static RaftOptions options;
  private static Path folder;
  private static Path segment;

  /** The segment before and after the write of two entries that span several sectors. */
  private static byte[] before;

  private static byte[] after;
  private static int start;
  private static int end;
  private static long confirmed;

  @BeforeAll
  static void writeEntries() throws Exception {
    try (TestGroup group = new TestGroup(directory)) {
      TestRaftMember leader = group.found("a").awaitLeader();
      options = group.options("a");
      folder = options.directory().resolve(options.group().toString());
      segment = folder.resolve("current/log_inprogress_0");
      leader.writeAndAwait("confirmed");
      before = Arrays.copyOf(Files.readAllBytes(segment), 16 * SECTOR);
      confirmed = LogFiles.of(folder).end().index();
      for (String name : List.of("first", "second")) {
        leader.writeAndAwait(
            ServiceSpec.of(name, "image").withLabels(Map.of("notes", "n".repeat(1200))));
      }
      leader.await("the mark of the last commit", copy -> marked() == confirmed + 2);
    }
    end = (int) Files.size(segment);
    after = Arrays.copyOf(Files.readAllBytes(segment), before.length);
    start = Arrays.mismatch(before, after);
    CleanStop.delete(folder);
  }

  private static long marked() {
    try {
      return CommitMark.read(folder);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @BeforeEach
  void forgetCommits() throws IOException {
    Files.deleteIfExists(CommitMark.file(folder));
  }

  private static long lastIndexOf(byte[] content) throws IOException {
    Files.write(segment, content);
    return LogFiles.of(folder).end().index();
  }

  /** Returns the segment with only those sectors of the write whose bits are set. */
  private static byte[] withSectors(int reached) {
    byte[] disk = before.clone();
    for (int at = start / SECTOR * SECTOR, bits = reached; bits != 0; at += SECTOR, bits >>= 1) {
      if ((bits & 1) != 0) {
        System.arraycopy(after, at, disk, at, SECTOR);
      }
    }
    return disk;
  }

  private static void assertRefused(byte[] content, String damage) {
    assertThatThrownBy(() -> lastIndexOf(content), damage)
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining(segment.toString());
  }

  @Test
  void confirmedEntriesRemainWhicheverSectorsOfTheNextWriteReachedTheDisk() throws IOException {
    new CommitMark(folder).advanceTo(confirmed);
    int sectors = (end - 1) / SECTOR - start / SECTOR + 1;
    assertThat(sectors).isGreaterThan(4);
    for (int reached = 0; reached < 1 << sectors; reached++) {
      assertThat(lastIndexOf(withSectors(reached))).isBetween(confirmed, confirmed + 2);
    }
  }

  @Test
  void fileThatEndsWithinTheLastWriteKeepsTheConfirmedEntries() throws IOException {
    for (int length = start; length < start + 100; length++) {
      assertThat(lastIndexOf(Arrays.copyOf(after, length))).isEqualTo(confirmed);
    }
  }

  @Test
  void changedByteOfACompleteEntryIsRefused() {
    for (int at = 0; at < end; at++) {
      byte[] disk = after.clone();
      disk[at] ^= 0x40;
      assertRefused(disk, "byte " + at);
    }
  }

  @Test
  void sectorOfZerosInACommittedEntryIsRefused() {
    new CommitMark(folder).advanceTo(confirmed + 2);
    for (int at = 0; at < end - Integer.BYTES; at += SECTOR) {
      byte[] disk = after.clone();
      Arrays.fill(disk, at, at + SECTOR, (byte) 0);
      assertRefused(disk, "sector at " + at);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0b1, 0b11110, 0b11101})
  void managerStartsAndWritesAfterATornWrite(int reached, @TempDir Path copy) throws Exception {
    Files.write(segment, withSectors(reached));
    try (Stream<Path> files = Files.walk(options.directory())) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, copy.resolve(options.directory().relativize(file)));
      }
    }
    KeyVault keys = KeyVault.open(copy, null);
    assertThat(RaftRecovery.plan(copy, keys).lastIndex()).isEqualTo(confirmed);

    try (TestRaftMember manager =
        new TestRaftMember(options.withDirectory(copy).withKeys(keys)).open()) {
      manager.await("leadership", TestRaftMember::leads);
      manager.writeAndAwait("later");
    }

    assertThat(RaftRecovery.plan(copy, keys).state().services())
        .extracting(Service::name)
        .containsExactlyInAnyOrder("confirmed", "later");
    assertThat(copy.resolve(options.group() + "/.torn-segment"))
        .hasBinaryContent(withSectors(reached));
  }
}
