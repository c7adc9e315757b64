package io.swarm4j.store.internal.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.store.internal.file.SegmentReader.Tail;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how an interrupted write is told from damage at the boundaries of sectors, which have 512
 * bytes. In each segment, record 1 is intact, and record 2 begins at the offset {@code from}.
 */
class SegmentReaderTest {
  private static final OpenOptions OPTIONS =
      OpenOptions.defaults().segmentBytes(8_192).preallocatedBytes(256);
  private static final String NAME = FileNames.segment(1);
  private static final int FILE_BYTES = 4_096;

  private static byte[] payload(int length) {
    byte[] payload = new byte[length];
    Arrays.fill(payload, (byte) 'x');
    return payload;
  }

  private static SegmentWriter begin(FakeDisk disk, int from) throws IOException {
    SegmentWriter writer = SegmentWriter.create(disk, 1, OPTIONS);
    writer.addRecord(1, 7, 0, payload(from - FileHeader.BYTES - Frame.HEADER));
    return writer;
  }

  /** Returns a segment in which one write has added records that end at the given offsets. */
  private static byte[] segment(int from, int... ends) throws IOException {
    FakeDisk disk = new FakeDisk();
    try (SegmentWriter writer = begin(disk, from)) {
      for (int i = 0; i < ends.length; i++) {
        int start = i == 0 ? from : ends[i - 1];
        writer.addRecord(2 + i, 7, i, payload(ends[i] - start - Frame.HEADER));
      }
      writer.force();
    }
    return Arrays.copyOf(disk.get(NAME), FILE_BYTES);
  }

  private static byte[] closed(int from, long lastIndex) throws IOException {
    FakeDisk disk = new FakeDisk();
    begin(disk, from).close(Frame.Kind.CLOSED, lastIndex, 7);
    return Arrays.copyOf(disk.get(NAME), FILE_BYTES);
  }

  private static Tail tail(byte[] segment) throws IOException {
    FakeDisk disk = new FakeDisk();
    disk.put(NAME, segment);
    SegmentReader reader = SegmentReader.open(disk, 1);
    assertThat(reader.readRecord()).isNotNull();
    assertThat(reader.readRecord()).isNull();
    return reader.classifyTail();
  }

  private static void assertDamaged(byte[] segment) {
    assertThatThrownBy(() -> tail(segment))
        .isInstanceOf(DamageException.class)
        .hasMessageContaining("does not look like an interrupted write");
  }

  @Test
  void endMarkerShowsACleanCloseIfItNamesTheLastRecord() throws IOException {
    assertThat(tail(segment(128))).isEqualTo(Tail.ZEROS);
    assertThat(tail(closed(128, 1))).isEqualTo(Tail.CLOSED);
    assertThatThrownBy(() -> tail(closed(128, 5)))
        .hasMessageContaining("names record 5, but the last record is 1");
  }

  @ParameterizedTest
  @CsvSource({"128, 128, 512", "512, 512, 1024", "128, 1024, 1536"})
  void lastRecordWithAnUnwrittenSectorIsTorn(int from, int zerosFrom, int zerosTo)
      throws IOException {
    byte[] segment = segment(from, 1_664);
    Arrays.fill(segment, zerosFrom, zerosTo, (byte) 0);

    assertThat(tail(segment)).isEqualTo(Tail.TORN);
  }

  @Test
  void unwrittenSectorDirectlyBeforeTheNextRecordOfTheWriteIsTorn() throws IOException {
    byte[] segment = segment(128, 1_024, 1_104);
    Arrays.fill(segment, 512, 1_024, (byte) 0);

    assertThat(tail(segment)).isEqualTo(Tail.TORN);
  }

  @ParameterizedTest
  @CsvSource({"0, 512", "512, 1024"})
  void headerThatSpansTwoSectorsMayBeMixedWithTheOldEndMarker(int oldFrom, int oldTo)
      throws IOException {
    byte[] segment = segment(496, 1_664);
    System.arraycopy(closed(496, 1), oldFrom, segment, oldFrom, oldTo - oldFrom);

    assertThat(tail(segment)).isEqualTo(Tail.TORN);
  }

  @Test
  void headerWithinOneSectorIsNeverPartlyWritten() throws IOException {
    byte[] segment = segment(480, 1_664);
    System.arraycopy(closed(480, 1), 480, segment, 480, Integer.BYTES);
    assertDamaged(segment);

    Arrays.fill(segment, 512, 1_024, (byte) 0);
    assertDamaged(segment);
  }

  @ParameterizedTest
  @CsvSource({"496, 1664, 4096", "128, 1024, 4096", "128, 1024, 1024"})
  void flippedBitIsDamageAlsoAtTheEndOfASectorOrOfTheFile(int from, int end, int fileBytes)
      throws IOException {
    byte[] segment = Arrays.copyOf(segment(from, end), fileBytes);
    segment[from + 100] ^= 1;

    assertDamaged(segment);
  }

  @Test
  void recordThatLacksOnlyAPartOfItsPaddingIsTorn() throws IOException {
    assertThat(tail(Arrays.copyOf(segment(128, 1_020), 1_022))).isEqualTo(Tail.TORN);
  }

  @Test
  void endMarkerAtTheVeryEndOfTheFileProvesThatALostSectorHadBeenWritten() throws IOException {
    FakeDisk disk = new FakeDisk();
    SegmentWriter writer = begin(disk, 128);
    writer.addRecord(2, 7, 0, payload(1_024 - 128 - Frame.HEADER));
    writer.close(Frame.Kind.CLOSED, 2, 7);
    byte[] segment = Arrays.copyOf(disk.get(NAME), 1_024 + Frame.HEADER);
    Arrays.fill(segment, 512, 1_024, (byte) 0);

    assertThatThrownBy(() -> tail(segment))
        .isInstanceOf(DamageException.class)
        .hasMessageContaining("record 2 cannot be read, and was on disk");
  }
}
