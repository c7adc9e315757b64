package io.swarm4j.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ConflictException;
import io.swarm4j.os.internal.ScriptedHeap;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HeapGuardTest {
  private static final long HEAP = Runtime.getRuntime().maxMemory();
  private static final long LARGE = HEAP / 100;

  private final VirtualTime time = new VirtualTime(1);
  private final ScriptedHeap heap = new ScriptedHeap();
  private final HeapGuard guard = new HeapGuard(time, heap);
  private long state = HEAP / 10;

  private boolean grows(String scope, long bytes) {
    try {
      guard.requireRoom(scope, () -> bytes, () -> state + bytes);
      state += bytes;
      return true;
    } catch (ConflictException refused) {
      assertThat(refused).hasMessageContaining("nearly full");
      return false;
    }
  }

  private void collectDuringGrowth(double live) {
    heap.live = live;
    assertThat(grows("", 1)).isTrue();
    heap.collectNaturally();
  }

  @Test
  void garbageCausesNoRefusalEvenIfACollectionBeforeTheGrowthFoundItAlive() {
    heap.live = 0.99;
    heap.collectNaturally();
    heap.dropAllBut(0.1);

    for (int request = 0; request < 5; request++) {
      assertThat(grows("acme", LARGE)).isTrue();
    }
  }

  @Test
  void tenantsAreRefusedBeforeTheOperatorAndUntilThereIsRoom() {
    collectDuringGrowth(0.85);

    assertThat(grows("", LARGE)).isTrue();
    assertThat(grows("acme", LARGE)).isFalse();

    heap.dropAllBut(0.3);
    time.advance(Duration.ofSeconds(11));
    assertThat(grows("acme", LARGE)).isTrue();
  }

  @Test
  void aSmallSwarmKeepsWorkingInAHeapThatItsApplicationHasFilled() {
    collectDuringGrowth(0.95);

    for (int request = 0; request < 4; request++) {
      assertThat(grows("", HEAP / 1000)).isTrue();
    }

    assertThat(grows("", HEAP / 500)).isFalse();
    assertThat(grows("", -1)).isTrue();
  }

  @Test
  void neitherTimeNorFurtherCollectionsLetTheStateGrowInAnExhaustedHeap() {
    collectDuringGrowth(0.98);
    assertThat(grows("", HEAP / 250)).isTrue();

    time.advance(Duration.ofHours(1));
    assertThat(grows("", HEAP / 250)).isFalse();
    heap.collectNaturally();
    assertThat(grows("", HEAP / 250)).isFalse();
  }

  @Test
  void stateGrowsUntilACollectionCanShowThatAnExhaustedOldGenerationIsGarbage() {
    heap.youngBytes = HEAP / 3;
    collectDuringGrowth(0.98);
    assertThat(grows("", LARGE)).isFalse();

    heap.dropAllBut(0.1);
    time.advance(Duration.ofSeconds(11));
    assertThat(grows("", 3 * LARGE)).isTrue();

    heap.collectNaturally();
    assertThat(grows("", 10 * LARGE)).isTrue();
  }

  @Test
  void reserveInTheYoungGenerationIsGrantedOnlyOnce() {
    heap.youngBytes = HEAP / 3;
    collectDuringGrowth(0.98);
    assertThat(grows("", LARGE)).isFalse();
    time.advance(Duration.ofSeconds(11));
    assertThat(grows("", 4 * LARGE)).isTrue();

    heap.collectNaturally();
    assertThat(grows("", LARGE)).isFalse();
    time.advance(Duration.ofHours(1));
    assertThat(grows("", LARGE)).isFalse();
  }

  @Test
  void removedObjectsMakeRoomWithoutACollection() {
    collectDuringGrowth(0.98);
    assertThat(grows("", LARGE)).isFalse();

    state -= LARGE;

    assertThat(grows("", LARGE)).isTrue();
    assertThat(grows("", LARGE)).isFalse();
  }

  @Test
  void aServerCollectsItsOwnHeapBeforeItDecides() {
    heap.claimed = true;
    heap.live = 0.95;
    assertThat(grows("", LARGE)).isFalse();
    assertThat(grows("", LARGE)).isFalse();
    assertThat(heap.collections()).isOne();

    heap.dropAllBut(0.3);
    time.advance(Duration.ofSeconds(11));
    assertThat(grows("", LARGE)).isTrue();
  }
}
