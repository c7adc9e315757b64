package io.swarm4j.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class EpochsTest {

  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
  private static final long LOST = 1_000_000_000;

  private final View backup = View.of(7, List.of());

  @Test
  void laterRestoreOfABackupStartsAboveAllRevisionsOfAnEarlierRestore() {
    long first = Epochs.begin(backup, NOW).revision();
    long second = Epochs.begin(backup, NOW.plusSeconds(60)).revision();

    assertThat(first).isGreaterThan(backup.revision() + LOST);
    assertThat(second).isGreaterThan(first + 60 * 100_000).isLessThan(1L << 53);
  }

  @Test
  void aClockThatIsBehindDoesNotMakeRevisionsFall() {
    View restored = Epochs.begin(backup, NOW);

    assertThat(Epochs.begin(restored, NOW.minusSeconds(3600)).revision())
        .isGreaterThan(restored.revision() + LOST);
    assertThat(Epochs.begin(backup, Instant.EPOCH.plusSeconds(1)).revision()).isGreaterThan(LOST);
  }

  @Test
  void aFencedTaskThatHasYetToStartGetsATokenOfTheNewEpoch() {
    StoreTransaction tx = new StoreTransaction(backup, NOW, Integer.MAX_VALUE);
    ServiceSpec spec =
        ServiceSpec.of("billing", "app").withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO));
    Service service = tx.put(Service.create(new ServiceId(1, 1), spec));
    Task waiting = tx.put(task(service, 1, TaskState.ASSIGNED));
    Task running = tx.put(task(service, 2, TaskState.RUNNING));

    View restored = Epochs.begin(tx.result(), NOW);

    assertThat(restored.task(waiting.id()).generation()).isBetween(LOST, restored.revision());
    assertThat(restored.task(running.id())).isEqualTo(running);
    assertThat(restored.service(service.id())).isEqualTo(service);
  }

  private static Task task(Service service, int slot, TaskState state) {
    return new Task(
        new TaskId(2, slot),
        Meta.NEW,
        service.id(),
        service.specVersion(),
        new SlotKey.Numbered(slot),
        null,
        TaskState.RUNNING,
        TaskStatus.of(state, NOW, ""),
        List.of(),
        List.of(),
        0,
        service.meta().version(),
        null);
  }
}
