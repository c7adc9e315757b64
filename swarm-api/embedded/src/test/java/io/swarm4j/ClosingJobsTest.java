package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which tasks of a job that is no declared worker are repeated after a close. */
@Timeout(120)
class ClosingJobsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path data;

  private final AtomicInteger attempts = new AtomicInteger();
  private final CountDownLatch mayClose = new CountDownLatch(1);
  private final CountDownLatch closing = new CountDownLatch(1);

  enum End {
    RETURNS_BEFORE_THE_SIGNAL,
    FAILS_BEFORE_THE_SIGNAL,
    RETURNS_AFTER_THE_SIGNAL,
    FAILS_AFTER_THE_SIGNAL,
    SETS_A_RESULT_AFTER_THE_SIGNAL
  }

  private JvmImage image(End end) {
    return task -> {
      if (attempts.incrementAndGet() > 1) {
        return;
      }
      if (end.name().contains("BEFORE")) {
        // The task's exit waits for this resource, and thus reaches the agent during the close.
        task.own(() -> {
          mayClose.countDown();
          closing.await();
        });
      } else {
        mayClose.countDown();
        task.awaitStop();
      }
      if (end.name().startsWith("FAILS")) {
        task.exit(3);
      } else if (end == End.SETS_A_RESULT_AFTER_THE_SIGNAL) {
        task.result("done");
      }
    };
  }

  private Swarm open(End end) {
    return Swarm.builder()
        .network(false)
        .dataDirectory(data)
        .image("import", image(end))
        .image(
            "sentinel",
            task -> {
              task.awaitStop();
              closing.countDown();
            })
        .start();
  }

  @ParameterizedTest
  @CsvSource({
    "RETURNS_BEFORE_THE_SIGNAL, 1, COMPLETED",
    "FAILS_BEFORE_THE_SIGNAL, 2, COMPLETED",
    "RETURNS_AFTER_THE_SIGNAL, 2, COMPLETED",
    "FAILS_AFTER_THE_SIGNAL, 2, COMPLETED",
    "SETS_A_RESULT_AFTER_THE_SIGNAL, 1, COMPLETED"
  })
  @Tag("slow")
  void aTaskThatEndsDuringTheCloseIsRepeatedUnlessItHasCompleted(
      End end, int expected, JobRun.State state) throws Exception {
    try (Swarm swarm = open(end)) {
      swarm.services().create(ServiceSpec.of("sentinel", "sentinel"));
      swarm.services().awaitConverged("sentinel", LIMIT);
      swarm
          .services()
          .create(
              ServiceSpec.of("import", "import")
                  .withMode(new ServiceMode.ReplicatedJob(1, 1))
                  .withRestart(
                      RestartPolicy.builder()
                          .condition(RestartPolicy.RestartCondition.NONE)
                          .delay(Duration.ZERO)
                          .build()));
      mayClose.await();
    }
    try (Swarm swarm = open(end)) {
      assertThat(swarm.jobs().await("import", 1, LIMIT).state()).isEqualTo(state);
      swarm.services().awaitConverged("sentinel", LIMIT);
    }
    assertThat(attempts).hasValue(expected);
  }
}
