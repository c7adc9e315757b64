package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks what a job's threads can do to its queue, and what the swarm may do to other threads. */
@Timeout(60)
@Tag("slow")
class StubbornThreadsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Semaphore release = new Semaphore(0);
  private final BlockingQueue<String> begun = new LinkedBlockingQueue<>();

  private String work(String who) {
    begun.add(who);
    if (who.equals("stuck")) {
      release.acquireUninterruptibly();
    }
    return who;
  }

  /** Blocks the queue of the job "work", and returns the id of the blocking request. */
  private String block(Swarm swarm) throws InterruptedException {
    assertThat(swarm.await(view -> view.serviceNamed("work") != null, LIMIT)).isTrue();
    Jobs jobs = swarm.jobs();
    String stuck = jobs.enqueue("work", Map.of("who", "stuck"));
    assertThat(begun.take()).isEqualTo("stuck");
    jobs.enqueue("work", Map.of("who", "next"));
    assertThatThrownBy(() -> jobs.discardRequest("work", stuck)).hasMessageContaining("is running");
    jobs.cancel("work", jobs.runs("work").get(0).iteration());
    assertThat(
            swarm.await(
                view -> view.tasks().stream().anyMatch(task -> task.status().isStopping()), LIMIT))
        .isTrue();
    assertThat(begun).isEmpty();
    return stuck;
  }

  @Test
  void discardingTheRequestFreesItsPlace() throws InterruptedException {
    try (Swarm swarm =
        Swarm.builder()
            .network(false)
            .queueInMemory()
            .image("work", task -> work(task.env("who").orElseThrow()))
            .start()) {
      swarm
          .services()
          .create(
              ServiceSpec.of("work", "work")
                  .withMode(new ServiceMode.ReplicatedJob(1, 1))
                  .withStopGrace(Duration.ZERO)
                  .withJob(
                      JobPolicy.builder().onRequest(true).parameters(Map.of("who", "")).build()));
      String stuck = block(swarm);
      assertThat(swarm.jobs().queues().get(0).problem()).contains("discarding its request");

      swarm.jobs().discardRequest("work", stuck);

      assertThat(begun.take()).isEqualTo("next");
      assertThat(swarm.await(view -> swarm.jobs().queues().isEmpty(), LIMIT)).isTrue();
      release.release();
    }
  }

  @Test
  void fencedTaskKeepsItsPlace() throws InterruptedException {
    Workers workers =
        Workers.builder()
            .job("work", List.of("who"), call -> work(call.parameter("who")))
            .customize(
                "work",
                spec ->
                    spec.withStopGrace(Duration.ZERO)
                        .withJob(spec.effectiveJob().withConcurrentRuns(1)))
            .build();
    try (Swarm swarm = Swarm.builder().network(false).queueInMemory().declare(workers).start()) {
      String stuck = block(swarm);

      assertThatThrownBy(() -> swarm.jobs().discardRequest("work", stuck))
          .hasMessageContaining("fenced");

      release.release();
      assertThat(begun.take()).isEqualTo("next");
    }
  }

  @Test
  void cancelledRunLeavesAPoolAloneThatAnEarlierRunHasCreated() throws Exception {
    CompletableFuture<ThreadFactory> shared = new CompletableFuture<>();
    Workers workers =
        Workers.builder()
            .job(
                "work",
                List.of(),
                call -> {
                  if (!shared.complete(Executors.defaultThreadFactory())) {
                    Thread own = new Thread(() -> {});
                    own.start();
                    own.join();
                    begun.add("working");
                    call.awaitEnd();
                  }
                  return "";
                })
            .build();
    try (Swarm swarm = Swarm.builder().network(false).queueInMemory().declare(workers).start()) {
      swarm.jobs().call("work", Map.of(), LIMIT);
      for (int trial = 0; trial < 5; trial++) {
        int run = swarm.jobs().run("work", Map.of()).iteration();
        begun.take();
        FutureTask<Boolean> request =
            new FutureTask<>(() -> release.tryAcquire(1, TimeUnit.MINUTES));
        Thread application = shared.get().newThread(request);
        application.start();

        swarm.jobs().cancel("work", run);
        assertThat(
                swarm.await(
                    view -> view.tasks().stream().allMatch(task -> task.state().isTerminal()),
                    LIMIT))
            .isTrue();

        release.release();
        assertThat(request.get()).isTrue();
        application.join();
      }
    }
  }
}
