package io.swarm4j.compatibility;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.JobRequest;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.JobRun;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens a release's swarm whose queues have waiting, future, failed and completed requests. */
@ParameterizedClass
@MethodSource("io.swarm4j.compatibility.Released#sinceLevel10")
@Tag("slow")
class ReleasedQueueTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String KEY = "order-7";

  @Parameter Released released;

  private final BlockingQueue<String> done = new LinkedBlockingQueue<>();

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void storedRequestsAreKeptAndRunOnce(int managers, @TempDir Path directory) throws Exception {
    Properties expected = Released.expected(released.unpack("queue-" + managers, directory));
    String waiting = expected.getProperty("waiting");
    String future = expected.getProperty("future");
    String failed = expected.getProperty("failed");

    try (Swarm swarm = start(managers, directory.resolve("swarm"))) {
      swarm.services().awaitConverged("mail", PATIENCE);
      assertThat(swarm.view().cluster().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
      assertThat(swarm.jobs().runs("mail"))
          .extracting(JobRun::state)
          .containsExactly(JobRun.State.COMPLETED);
      assertThat(requests(swarm, "mail"))
          .extracting(JobRequest::id)
          .containsExactly(waiting, future);
      assertThat(requests(swarm, "mail").get(1).due())
          .isEqualTo(Instant.parse("2200-01-01T00:00:00Z"));
      assertThat(requests(swarm, "build"))
          .extracting(JobRequest::state)
          .containsExactly(JobRequest.State.FAILED);
      assertThat(swarm.jobs().enqueue("mail", Map.of("text", "again"), null, KEY))
          .as("the future request still holds its key")
          .isEmpty();
      assertThat(done).as("the paused job has started no request").isEmpty();

      swarm.workers().resume("mail");
      assertThat(nextRun()).isEqualTo(waiting + " Grüße {{.Task.ID}}");
      assertThat(swarm.jobs().rescheduleRequest("mail", KEY, swarm.time().now())).isTrue();
      assertThat(nextRun()).isEqualTo(future + " future");
      swarm.jobs().retryRequest("build", failed);
      assertThat(nextRun()).isEqualTo(failed);

      assertThat(
              swarm.await(
                  view -> requests(swarm, "mail").isEmpty() && requests(swarm, "build").isEmpty(),
                  PATIENCE))
          .as("both queues become empty")
          .isTrue();
      assertThat(done).as("no request has run twice").isEmpty();
    }
  }

  private Swarm start(int managers, Path directory) {
    Workers workers =
        Workers.builder()
            .job(
                "mail",
                List.of("text"),
                call -> String.valueOf(done.add(call.key() + " " + call.parameter("text"))))
            .job("build", List.of(), call -> String.valueOf(done.add(call.key())))
            .build();
    return Swarm.builder()
        .name("queue")
        .managers(managers)
        .dataDirectory(directory)
        .network(false)
        .declare(workers)
        .start();
  }

  private String nextRun() throws InterruptedException {
    return done.poll(PATIENCE.toSeconds(), SECONDS);
  }

  private static List<JobRequest> requests(Swarm swarm, String job) {
    return swarm.jobs().requests(job, null, null, 100);
  }
}
