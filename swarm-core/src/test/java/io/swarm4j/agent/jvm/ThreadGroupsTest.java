package io.swarm4j.agent.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.ScopeId;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ThreadGroupsTest {
  private final ThreadGroups groups = new ThreadGroups();

  @Test
  void anEmptyGroupIsLentAgainOnlyWithinItsService() {
    ThreadGroups.Loan first = groups.lend(null, "mail");
    assertThat(groups.lend(null, "mail").group()).isNotSameAs(first.group());
    first.giveBack();

    assertThat(groups.lend(null, "web").group()).isNotSameAs(first.group());
    assertThat(groups.lend(new ScopeId(1, 1), "mail").group()).isNotSameAs(first.group());
    assertThat(first.isPassedOn()).isFalse();
    assertThat(groups.lend(null, "mail").group()).isSameAs(first.group());
    assertThat(first.isPassedOn()).isTrue();
  }

  @Test
  void aGroupIsLentAgainOnlyAfterItsLastThreadHasEnded() throws InterruptedException {
    Semaphore release = new Semaphore(0);
    ThreadGroups.Loan first = groups.lend(null, "mail");
    Thread remaining = new Thread(first.group(), release::acquireUninterruptibly);
    remaining.start();
    first.giveBack();
    assertThat(groups.lend(null, "mail").group()).isNotSameAs(first.group());

    release.release();
    remaining.join();
    assertThat(groups.lend(null, "mail").group()).isSameAs(first.group());
  }

  @Test
  void aGroupWithALoweredPriorityIsNotLentAgain() {
    ThreadGroups.Loan first = groups.lend(null, "mail");
    first.group().setMaxPriority(Thread.MIN_PRIORITY);
    first.giveBack();

    assertThat(groups.lend(null, "mail").group()).isNotSameAs(first.group());
  }

  @Test
  void successiveTasksShareGroupsWhichTheirThreadFactoriesCanStillUse() throws Exception {
    List<ThreadGroup> used = new CopyOnWriteArrayList<>();
    CompletableFuture<ThreadFactory> ofLibrary = new CompletableFuture<>();
    JvmImage code =
        task -> {
          used.add(Thread.currentThread().getThreadGroup());
          ofLibrary.complete(Executors.defaultThreadFactory());
        };
    try (JvmRuntime runtime =
        JvmRuntime.create(new RealTime(), JvmImages.builder().image("app", code).build())) {
      for (int i = 0; i < 50; i++) {
        Container container = runtime.create(TestTask.of(ContainerSpec.of("app")).context());
        container.start();
        container.exit().toCompletableFuture().get();
      }
    }
    assertThat(Set.copyOf(used)).hasSizeLessThan(10);

    CompletableFuture<Boolean> ran = new CompletableFuture<>();
    ofLibrary.get().newThread(() -> ran.complete(true)).start();
    assertThat(ran.get()).isTrue();
  }
}
