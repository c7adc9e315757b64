package io.swarm4j.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReserveTest {
  private static final long DISK = 4 << 20;
  private static final long RESERVE = DISK / 4;

  @TempDir Path data;
  private long usedByTasks;
  private DiskReserve reserve;

  @BeforeEach
  void start() {
    reserve =
        new DiskReserve(
            data,
            DISK,
            () -> DISK - usedByTasks - held(),
            () -> usedByTasks + held() == DISK,
            new RealTime().newChance());
  }

  private long held() {
    return data.resolve("disk-reserve").toFile().length();
  }

  private void leaveFree(long bytes) {
    usedByTasks = DISK - held() - bytes;
    reserve.check(true);
  }

  @Test
  void aWorkerKeepsNoReserve() {
    reserve.check(false);
    assertThat(held()).isZero();
  }

  @Test
  void aManagerWarnsBeforeItsDiskIsFull() {
    reserve.check(true);
    assertThat(reserve.warning()).isEmpty();

    leaveFree(DISK / 11);

    assertThat(reserve.warning()).contains(data + " is nearly full");
    assertThat(held()).isEqualTo(RESERVE);
  }

  @Test
  void aTaskThatKeepsWritingGetsOnlyHalfOfTheReserve() {
    reserve.check(true);

    leaveFree(0);
    leaveFree(0);

    assertThat(held()).isEqualTo(RESERVE / 2);
  }

  @Test
  void theReserveGrowsAgainOnlyWhenTheDiskHasRoom() {
    reserve.check(true);
    leaveFree(0);
    leaveFree(RESERVE);
    assertThat(held()).isEqualTo(RESERVE / 2);

    leaveFree(3 * RESERVE);

    assertThat(held()).isEqualTo(RESERVE);
    assertThat(reserve.warning()).isEmpty();
  }
}
