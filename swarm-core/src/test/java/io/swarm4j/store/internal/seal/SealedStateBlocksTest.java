package io.swarm4j.store.internal.seal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.NewerDataException;
import io.swarm4j.store.internal.Rewind;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a snapshot or backup is divided into blocks, and what is said about a bad block. */
class SealedStateBlocksTest {
  private final Seal seal = new Seal(KeyRing.create(Chance.seeded(4)), Chance.seeded(5));
  private final SealedState format = new SealedState(seal);

  /** Returns a state that fills two blocks, and begins a third. */
  private static View largeState() {
    Payload value = new Payload(new byte[60_000]);
    return View.of(
        7,
        IntStream.range(0, 11)
            .<StoreObject>mapToObj(i -> StoredRecord.of("", "note", "n" + i, value))
            .toList());
  }

  private byte[] write(View state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    format.write(state, new BufferedOutputStream(out));
    return out.toByteArray();
  }

  private View read(byte[] file) throws IOException {
    return format.read(new ByteArrayInputStream(file));
  }

  private static List<Integer> blockOffsets(byte[] file) {
    List<Integer> offsets = new ArrayList<>();
    for (int at = Long.BYTES; at < file.length; ) {
      offsets.add(at);
      at += Integer.BYTES + Math.abs(ByteBuffer.wrap(file).getInt(at));
    }
    return offsets;
  }

  private byte[] fileWithOneBlock(byte[] clear) throws IOException {
    byte[] sealed = seal.seal(clear, SealedState.context(0, true));
    return ByteBuffer.allocate(Long.BYTES + Integer.BYTES + sealed.length)
        .put(write(View.EMPTY), 0, Long.BYTES)
        .putInt(-sealed.length)
        .put(sealed)
        .array();
  }

  private void assertRefused(byte[] file, String why) {
    assertThatThrownBy(() -> read(file))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining(why);
  }

  @Test
  void largeStateIsWrittenInSeveralBlocksAndReadCompletely() throws IOException {
    byte[] file = write(largeState());

    assertThat(blockOffsets(file)).hasSize(3);
    assertThat(read(file).revision()).isEqualTo(7);
    assertThat(read(file).records("note")).isEqualTo(largeState().records("note"));
  }

  @Test
  void blocksInAnotherOrderAreRefusedWithTheirPosition() throws IOException {
    byte[] file = write(largeState());
    int second = blockOffsets(file).get(1);
    int third = blockOffsets(file).get(2);
    byte[] withoutSecond =
        ByteBuffer.allocate(file.length - third + second)
            .put(file, 0, second)
            .put(file, third, file.length - third)
            .array();

    assertRefused(withoutSecond, "in the block at byte " + second + ":");
    assertRefused(Arrays.copyOf(file, file.length - 1), third + ": it ends too early");
  }

  @Test
  void blockCannotBeDeclaredTheLast() throws IOException {
    ByteBuffer file = ByteBuffer.wrap(write(largeState()));

    assertRefused(file.putInt(Long.BYTES, -file.getInt(Long.BYTES)).array(), "at byte 8:");
  }

  /** Released versions have authenticated their blocks with these bytes. */
  @Test
  void associatedDataHasTheReleasedFormat() {
    assertThat(SealedState.context(2, true)).containsExactly('S', 0, 0, 0, 2, 1);
  }

  @Test
  void itemThatExceedsItsBlockIsRefused() throws IOException {
    assertRefused(fileWithOneBlock(new byte[0]), "needs 8 bytes, but only 0");
    assertRefused(fileWithOneBlock(new byte[10]), "needs 4 bytes, but only 2");
    assertRefused(fileWithOneBlock(ByteBuffer.allocate(12).putInt(8, 5).array()), "needs 5 bytes");
  }

  @Test
  void newerFormatIsRecognizedButNotRead() throws IOException {
    byte[] file = write(View.EMPTY);
    file[Long.BYTES - 1]++;

    assertThat(SealedState.isBegin(Arrays.copyOf(file, Long.BYTES))).isTrue();
    assertThat(SealedState.isBegin(Arrays.copyOf(file, Long.BYTES - 1))).isFalse();
    assertThatThrownBy(() -> read(file)).isInstanceOf(NewerDataException.class);
  }

  /** Returns a state whose last item is its history, or a record if it has no history. */
  private static View stateWithRecord(boolean history, int recordBytes) {
    StoreTransaction tx = new StoreTransaction(View.EMPTY, Instant.EPOCH, 100);
    tx.put(tx.cluster());
    List<StoreObject> objects =
        List.of(
            tx.cluster(),
            Service.create(new ServiceId(1, 2), ServiceSpec.of("web", "nginx")),
            StoredRecord.of("", "note", "n", new Payload(new byte[recordBytes])));
    return history
        ? new LogEntry(1, 2, Instant.EPOCH, objects, List.of()).appliedTo(tx.result())
        : View.of(2, objects);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void blockEndsAsSoonAsAnObjectOrTheHistoryFillsIt(boolean history) throws IOException {
    int framing = Long.BYTES + Integer.BYTES + Seal.OVERHEAD;
    int others = write(stateWithRecord(history, 200_000)).length - framing - 200_000;
    int fills = (256 << 10) - others;

    byte[] file = write(stateWithRecord(history, fills));

    assertThat(blockOffsets(write(stateWithRecord(history, fills - 1)))).hasSize(1);
    assertThat(blockOffsets(file)).hasSize(2);
    assertThat(new Rewind(read(file)).next() != null).isEqualTo(history);
  }

  @Test
  void emptyItemIsRefusedWithItsPosition() throws IOException {
    assertRefused(fileWithOneBlock(new byte[12]), "in the block at byte 8:");
  }

  @Test
  void blockMayClaimAtMostOneGibibyte() throws IOException {
    ByteBuffer file = ByteBuffer.wrap(write(View.EMPTY));

    assertRefused(file.putInt(Long.BYTES, 1 << 30).array(), "it ends too early");
    assertRefused(file.putInt(Long.BYTES, (1 << 30) + 1).array(), "invalid length");
  }
}
