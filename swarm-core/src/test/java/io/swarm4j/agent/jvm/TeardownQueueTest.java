package io.swarm4j.agent.jvm;

import static io.swarm4j.agent.jvm.TeardownQueue.AT_A_TIME;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.VirtualTime;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TeardownQueueTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Queue<Runnable> begun = new ArrayDeque<>();
  private final TeardownQueue queue = new TeardownQueue(begun::add, time.newLoop("runtime"));
  private int ended;

  @BeforeEach
  void endManyTasks() {
    for (int i = 0; i < 100; i++) {
      queue.execute(() -> ended++);
    }
  }

  @Test
  void runsAllTeardownsButOnlyAFewAtATime() {
    while (!begun.isEmpty()) {
      assertThat(begun).hasSizeLessThanOrEqualTo(AT_A_TIME);
      begun.remove().run();
    }
    assertThat(ended).isEqualTo(100);
  }

  @Test
  void aBlockedTeardownGivesUpItsTurnOnce() {
    time.advance(TeardownQueue.TURN);
    assertThat(begun).hasSize(2 * AT_A_TIME);

    begun.remove().run();

    assertThat(begun).hasSize(2 * AT_A_TIME - 1);
  }
}
