package io.swarm4j.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HeapGuardTest {
  private static final long HEAP = Runtime.getRuntime().maxMemory();

  private final VirtualTime time = new VirtualTime(1);
  private double live;
  private double garbage;
  private final HeapGuard guard = new HeapGuard(time, () -> live + garbage, () -> garbage = 0);

  @Test
  void garbageCausesNoRefusal() {
    garbage = 0.95;
    guard.requireRoom("acme", () -> HEAP / 100);
    assertThat(garbage).isZero();
  }

  @Test
  void tenantsAreRefusedBeforeTheOperatorAndUntilThereIsRoom() {
    live = 0.85;
    guard.requireRoom("", () -> HEAP / 100);
    assertThatThrownBy(() -> guard.requireRoom("acme", () -> HEAP / 100))
        .hasMessageContaining("nearly full");

    live = 0.3;
    garbage = 0.5;
    time.advance(Duration.ofSeconds(11));
    guard.requireRoom("acme", () -> HEAP / 100);
  }

  @Test
  void aSmallSwarmKeepsWorkingInAHeapThatItsApplicationHasFilled() {
    live = 0.95;
    for (int request = 0; request < 4; request++) {
      guard.requireRoom("", () -> HEAP / 1000);
    }

    assertThatThrownBy(() -> guard.requireRoom("", () -> HEAP / 500))
        .hasMessageContaining("nearly full");
    guard.requireRoom("", () -> -1);
  }
}
