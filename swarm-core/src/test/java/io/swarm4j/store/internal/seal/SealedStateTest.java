package io.swarm4j.store.internal.seal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.Rewind;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.store.internal.StoredHistory;
import io.swarm4j.testing.FuzzTest;
import io.swarm4j.testing.Mutations;
import io.swarm4j.time.Chance;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

/** Tests the encrypted format of snapshots and backups. */
class SealedStateTest {
  private final Chance chance = Chance.seeded(4);
  private final Seal seal = new Seal(KeyRing.create(chance), Chance.seeded(5));
  private final SealedState format = new SealedState(seal);

  @FuzzTest
  void aDamagedStateIsRefusedWhateverTheDamage() throws Exception {
    StoreObject web = Service.create(new ServiceId(1, 2), ServiceSpec.of("web", "nginx"));
    View state = View.of(7, List.of(web));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    format.write(state, out);
    byte[] whole = out.toByteArray();

    Mutations.repeat(
        1_000,
        () -> {
          byte[] bytes = Mutations.of(whole, chance);
          try {
            View read = format.read(new ByteArrayInputStream(bytes));
            assertThat(Arrays.copyOf(bytes, whole.length)).isEqualTo(whole);
            assertThat(read.revision()).isEqualTo(7);
          } catch (CorruptDataException refused) {
            assertThat(refused).hasMessageNotContaining("null");
          }
        });
  }

  /** Another manager has the keys, so it could send such a state. */
  @FuzzTest
  void aStateOfGarbageIsRefusedThoughItsSealIsWhole() throws Exception {
    StoreTransaction tx = new StoreTransaction(View.EMPTY, Instant.EPOCH, 100);
    tx.put(tx.cluster());
    StoreObject web = Service.create(new ServiceId(1, 2), ServiceSpec.of("web", "nginx"));
    View state = new LogEntry(1, 2, Instant.EPOCH, List.of(web), List.of()).appliedTo(tx.result());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    format.write(state, out);
    ByteBuffer whole = ByteBuffer.wrap(out.toByteArray());
    byte[] context = SealedState.context(0, true);
    byte[] clear = seal.open(whole.position(Long.BYTES + Integer.BYTES), context);
    LongAdder read = new LongAdder();

    Mutations.repeat(
        2_000,
        () -> {
          byte[] sealed = seal.seal(Mutations.of(clear, chance), context);
          ByteBuffer file = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + sealed.length);
          file.putLong(whole.getLong(0)).putInt(-sealed.length).put(sealed);
          try {
            new Rewind(format.read(new ByteArrayInputStream(file.array()))).back();
            read.increment();
          } catch (CorruptDataException refused) {
            assertThat(refused.getMessage()).isNotEmpty();
          }
        });
    assertThat(read.sum()).isPositive();
  }

  @Test
  void theHistoryIsPartOfAState() throws IOException {
    StoreTransaction tx = new StoreTransaction(View.EMPTY, Instant.EPOCH, 100);
    tx.put(tx.cluster());
    View start = tx.result();
    StoreObject web = Service.create(new ServiceId(1, 2), ServiceSpec.of("web", "nginx"));
    View state = new LogEntry(1, 2, Instant.EPOCH, List.of(web), List.of()).appliedTo(start);

    assertThat(StoredHistory.since(copy(state))).isEqualTo(1);
    assertThat(new Rewind(copy(state)).back()).containsExactly(new Change(null, web));
  }

  private View copy(View state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    format.write(state, out);
    return format.read(new ByteArrayInputStream(out.toByteArray()));
  }

  @FuzzTest
  void whateverIsTypedIsAnUnlockKeyOrRefusedWithoutBeingRepeated() throws Exception {
    byte[] text = UnlockKey.create(chance).text().getBytes(ISO_8859_1);
    Mutations.repeat(
        20_000,
        () -> {
          String typed = new String(Mutations.of(text, chance), ISO_8859_1);
          try {
            assertThat(UnlockKey.parse(typed)).isNotNull();
          } catch (InvalidSpecException refused) {
            assertThat(refused).hasMessageContaining("a key of the form SWMKEY-1-");
            assertThat(refused.getMessage().length()).isLessThan(200);
          }
        });
  }
}
