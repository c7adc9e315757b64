package io.swarm4j.store.internal.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.store.internal.CorruptDataException;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;

/** Tests which files the recovery of a log deletes or moves, and in which order. */
class LogRecoveryTest {
  private static final OpenOptions OPTIONS =
      OpenOptions.defaults().segmentBytes(1_024).preallocatedBytes(256);
  private static final OpenOptions SALVAGE = OPTIONS.salvage(true);
  private static final String FIRST = FileNames.segment(1);

  private final FakeDisk disk = new FakeDisk();

  private static Replayed open(FakeDisk disk, OpenOptions options) throws IOException {
    Replayed replayed = new Replayed();
    new LogRecovery(disk, options, replayed).run().abandon();
    return replayed;
  }

  private void segment(long first, long last) throws IOException {
    try (SegmentWriter writer = SegmentWriter.create(disk, first, OPTIONS)) {
      for (long index = first; index <= last; index++) {
        writer.addRecord(index, 7, 0, new byte[] {(byte) ('0' + index)});
      }
      writer.force();
    }
  }

  private void snapshot(long index) throws IOException {
    Snapshots.write(disk, index, 7, out -> out.write('s'));
  }

  private byte[] damageFirstRecord() {
    byte[] bytes = disk.get(FIRST);
    bytes[FileHeader.BYTES + Frame.HEADER] ^= 1;
    disk.put(FIRST, bytes.clone());
    return bytes;
  }

  private void assertRefused(String why) {
    assertThatThrownBy(() -> open(disk, OPTIONS))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining(why);
  }

  /** Checks what remains of a copy of the disk if the power fails at any step of the recovery. */
  private void afterEachPowerFailure(
      ThrowingConsumer<FakeDisk> prepare, OpenOptions options, ThrowingConsumer<FakeDisk> check)
      throws IOException {
    boolean finished = false;
    for (int operations = 0; !finished; operations++) {
      for (int seed = 0; seed < 20; seed++) {
        FakeDisk failing = disk.copy();
        prepare.accept(failing);
        failing.failPowerIn(operations);
        try {
          open(failing, options);
          finished = true;
        } catch (FakeDisk.PowerFailure expected) {
          // The check below examines what has reached the disk.
        }
        check.accept(failing.afterPowerFailure(new Random(seed * 7_919L)));
      }
    }
  }

  @Test
  void onlyFilesThatTheNewestSnapshotCoversAndUnfinishedFilesAreDeleted() throws IOException {
    segment(1, 2);
    segment(3, 4);
    segment(5, 6);
    snapshot(2);
    snapshot(4);
    disk.put(FileNames.snapshot(6) + FileNames.UNFINISHED, new byte[1]);

    assertThat(open(disk, OPTIONS).records()).containsExactly("5", "6");
    assertThat(disk.list()).containsExactly(FileNames.segment(5), FileNames.snapshot(4));
  }

  @Test
  void replayBeginsDirectlyAfterTheSnapshot() throws IOException {
    segment(1, 4);
    snapshot(2);

    assertThat(open(disk, OPTIONS).records()).containsExactly("3", "4");
  }

  @Test
  void snapshotIsMadeDurableBeforeTheSegmentsThatItCoversAreDeleted() throws IOException {
    segment(1, 2);
    segment(3, 4);
    snapshot(2);
    String name = FileNames.snapshot(2);
    disk.rename(name, name + FileNames.UNFINISHED);

    afterEachPowerFailure(
        copy -> copy.rename(name + FileNames.UNFINISHED, name),
        OPTIONS,
        left -> assertThat(open(left, OPTIONS).lastIndex()).isEqualTo(4));
  }

  @Test
  void interruptedSalvageLeavesNoGapAndKeepsTheDamagedBytes() throws IOException {
    segment(1, 2);
    segment(3, 4);
    segment(5, 6);
    List<String> all = disk.list();
    byte[] damaged = damageFirstRecord();

    afterEachPowerFailure(
        copy -> {},
        SALVAGE,
        left -> {
          assertThat(all)
              .startsWith(FileNames.segments(left.list()).values().toArray(String[]::new));
          assertThat(left.list().stream().map(left::get)).contains(damaged);
        });
  }

  @Test
  void eachSalvageKeepsTheDamagedFileUnderANewName() throws IOException {
    segment(1, 2);
    disk.put(FIRST + ".damaged", new byte[] {1});
    disk.put(FIRST + ".2.damaged", new byte[] {2});
    byte[] damaged = damageFirstRecord();

    open(disk, SALVAGE);

    assertThat(disk.get(FIRST + ".damaged")).containsExactly(1);
    assertThat(disk.get(FIRST + ".3.damaged")).isEqualTo(damaged);
  }

  @Test
  void logThatEndsOneRecordBeforeItsSnapshotIsRefusedAndSalvagedWithoutAGap() throws IOException {
    segment(1, 3);
    snapshot(4);

    assertRefused("it ends with record 3, though the snapshot was made after record 4");
    open(disk, SALVAGE);
    assertThat(FileNames.segments(disk.list())).containsOnlyKeys(5L);
  }

  @Test
  void missingRecordsAreNamed() throws IOException {
    segment(1, 2);
    segment(6, 7);
    assertRefused("records 3 to 5 cannot be read");

    disk.delete(FIRST);
    snapshot(2);
    assertRefused(FileNames.segment(3) + " is missing");
  }

  @Test
  void closedLogWhoseSegmentsAreAllGoneIsNotMistakenForANewLog() throws IOException {
    CleanStop.write(disk, 2);

    assertRefused("was closed after record 2");
  }

  @Test
  void fileThatOnlyResemblesASegmentIsRefused() {
    disk.put("segment-1.log", new byte[0]);

    assertRefused("does not recognize its name");
  }
}
