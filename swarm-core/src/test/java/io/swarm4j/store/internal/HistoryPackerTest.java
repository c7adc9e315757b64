package io.swarm4j.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class HistoryPackerTest {
  private static final int MANY = 4096;
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final ServiceId WEB = new ServiceId(1, 2);

  private final VirtualTime time = new VirtualTime(1);
  private final List<String> loops = new ArrayList<>();
  private final HistoryPacker packer =
      new HistoryPacker(() -> {
        loops.add("history");
        return time.newLoop("history");
      });

  /** A manager's replica that keeps every state, for comparison with the history. */
  private final class Replica {
    private final Ids ids = new Ids(Chance.seeded(1));
    private final List<View> states = new ArrayList<>(List.of(View.EMPTY));
    private final Consumer<Commit> listener;
    private Instant now = NOW;

    Replica(Consumer<Commit> listener) {
      this.listener = listener;
    }

    View view() {
      return states.get(states.size() - 1);
    }

    Replica commit(Consumer<StoreTransaction> work) {
      View before = view();
      StoreTransaction tx = new StoreTransaction(before, now, Integer.MAX_VALUE);
      work.accept(tx);
      List<Change> changes = tx.netChanges();
      states.add(tx.result(changes, List.of()));
      listener.accept(new Commit(view().revision(), now, List.of(), changes, before, view()));
      time.settle();
      return this;
    }

    Replica create(int tasks) {
      return commit(tx -> {
        for (int slot = 1; slot <= tasks; slot++) {
          tx.put(StoreTest.task(ids, WEB, slot, null));
        }
      });
    }

    Replica move(TaskState state) {
      TaskStatus status = TaskStatus.of(state, now, "moved");
      return commit(tx -> view().tasks().forEach(task -> tx.put(task.withStatus(status))));
    }

    Replica live() {
      return create(MANY).move(TaskState.PENDING).create(3).move(TaskState.RUNNING);
    }

    boolean hasBatchToPack() {
      return TableView.inside(view()).tables().chronicle().hasBatchToPack();
    }
  }

  @Test
  void theHistoryIsTheSameWhicheverThreadPacksIt() {
    Replica helped = new Replica(packer).live();
    Replica alone = new Replica(commit -> {}).live();

    assertThat(loops).hasSize(1);
    assertThat(helped.hasBatchToPack()).as("during the burst").isTrue();
    time.advance(Duration.ofSeconds(1));
    assertThat(helped.hasBatchToPack()).isFalse();
    assertThat(alone.hasBatchToPack()).isTrue();
    assertThat(StoredHistory.bytes(helped.view())).isEqualTo(StoredHistory.bytes(alone.view()));
    assertThat(StoredHistory.parts(helped.view()))
        .containsExactlyElementsOf(StoredHistory.parts(alone.view()));
  }

  @Test
  void unpackedStepsCanBeRewoundBeforeAndAfterSaving() {
    Replica alone = new Replica(commit -> {}).live().create(2);
    List<byte[]> parts = new ArrayList<>();
    StoredHistory.parts(alone.view()).forEach(parts::add);

    for (View present : List.of(alone.view(), StoredHistory.restored(alone.view(), parts))) {
      Rewind rewind = new Rewind(present);
      for (int revision = alone.states.size() - 2; revision >= 0; revision--) {
        rewind.back();
        assertThat(states(rewind.state(revision))).isEqualTo(states(alone.states.get(revision)));
      }
    }
  }

  private static List<String> states(View view) {
    return view.tasks().stream().map(task -> task.id() + " " + task.state()).sorted().toList();
  }

  @Test
  void insignificantChangesOfALargeCommitAreLeftOutOfTheHistory() {
    Replica replica = new Replica(packer).create(MANY);
    List<Task> tasks = List.copyOf(replica.view().tasks());
    replica.commit(tx -> {
      tx.put(tasks.get(0).withDesiredState(TaskState.SHUTDOWN));
      TaskStatus again = TaskStatus.of(TaskState.NEW, NOW, "said again");
      tasks.subList(1, MANY).forEach(task -> tx.put(task.withStatus(again)));
    });

    assertThat(new Rewind(replica.view()).back()).hasSize(1);
  }

  @Test
  void aLongBurstIsPackedBesideTheManagerAndKeepsToTheSize() {
    Replica replica = new Replica(packer).create(MANY);
    long size = ClusterSpec.DEFAULT.historyBytes();

    for (int i = 0; i < 30; i++) {
      replica
          .commit(tx -> replica.view().tasks().forEach(task -> tx.delete(task.id())))
          .create(MANY);
      assertThat(TableView.inside(replica.view()).tables().chronicle().urgentWork(size)).isNull();
    }

    assertThat(storedBytes(replica)).isBetween(size * 3 / 4, size);
    assertThat(StoredHistory.since(replica.view())).isGreaterThan(1);
  }

  @Test
  void longTextsCountTowardsTheSizeOnceTheBurstIsOver() {
    Replica replica = new Replica(commit -> {}).create(MANY);
    for (TaskState state : List.of(TaskState.PENDING, TaskState.READY, TaskState.RUNNING)) {
      replica.commit(tx -> {
        for (Task task : replica.view().tasks()) {
          String text = task.id().toString().repeat(60);
          tx.put(task.withStatus(TaskStatus.of(state, NOW, text)));
        }
      });
    }

    replica.now = NOW.plusSeconds(4);
    replica.create(1);

    assertThat(replica.hasBatchToPack()).isFalse();
    assertThat(storedBytes(replica)).isBetween(1_000_000L, ClusterSpec.DEFAULT.historyBytes());
  }

  private static long storedBytes(Replica replica) {
    List<byte[]> parts = new ArrayList<>();
    StoredHistory.parts(replica.view()).forEach(parts::add);
    return parts.stream().mapToLong(part -> part.length).sum();
  }

  @Test
  void packerStartsNoThreadForASmallSwarm() {
    new Replica(packer).create(100).move(TaskState.RUNNING);

    assertThat(loops).isEmpty();
  }

  @Test
  void nothingWaitsInASmallHistoryOrBeyondItsTime() {
    Replica small = new Replica(commit -> {});
    ClusterSpec spec = ClusterSpec.DEFAULT.withHistoryBytes(100_000);
    small.commit(tx -> tx.put(tx.cluster().withSpec(spec))).live();
    Replica old = new Replica(commit -> {}).live().create(1);
    old.now = NOW.plus(Duration.ofDays(8));
    old.create(1);

    assertThat(small.hasBatchToPack()).isFalse();
    assertThat(StoredHistory.bytes(small.view())).isLessThanOrEqualTo(100_000);
    assertThat(StoredHistory.since(old.view())).isEqualTo(4);
  }
}
