package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens a release's swarm that has a paused schedule, an optional parameter and a single writer.
 */
@ParameterizedClass
@MethodSource("io.swarm4j.compatibility.Released#sinceLevel8")
@Tag("slow")
class ReleasedPausesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Parameter Released released;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void pauseDefaultAndLabelAreKept(int managers, @TempDir Path directory) throws Exception {
    Properties expected = Released.expected(released.unpack("pauses-" + managers, directory));
    CountDownLatch ran = new CountDownLatch(1);
    Workers workers =
        Workers.builder()
            .scheduled("report", "@every 1s", ZoneOffset.UTC, call -> ran.countDown())
            .job(
                "greet",
                List.of("name", "word"),
                call -> call.parameter("word") + " " + call.parameter("name"))
            .optional("greet", "word", "hello")
            .build();

    try (Swarm swarm =
        Swarm.builder()
            .name("pauses")
            .managers(managers)
            .dataDirectory(directory.resolve("swarm"))
            .network(false)
            .declare(workers)
            .start()) {
      assertThat(swarm.jobs().call("greet", Map.of("name", "Ann"), PATIENCE))
          .isEqualTo("hello Ann");
      assertThat(swarm.services().get("db").id()).hasToString(expected.getProperty("db"));
      assertThat(swarm.services().get("db").spec().labels())
          .containsEntry("swarm4j.storage.single-writer", "/data");
      assertThat(swarm.workers().get("report").pausedSince())
          .hasToString(expected.getProperty("paused"));
      assertThat(ran.getCount()).as("the paused schedule has not run").isOne();

      swarm.workers().resume("report");

      assertThat(ran.await(60, TimeUnit.SECONDS)).isTrue();
    }
  }
}
