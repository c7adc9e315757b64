package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens a release's swarm that has schedules with a fixed rate and a fixed delay. */
@ParameterizedClass
@MethodSource("io.swarm4j.compatibility.Released#sinceLevel7")
@Tag("slow")
class ReleasedIntervalsTest {
  @Parameter Released released;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void storedSchedulesContinue(int managers, @TempDir Path directory) throws Exception {
    released.unpack("intervals-" + managers, directory);
    CompletableFuture<Instant> due = new CompletableFuture<>();
    CountDownLatch polls = new CountDownLatch(2);
    Workers workers =
        Workers.builder()
            .scheduled("rate", "@every 2s", ZoneOffset.UTC, call -> due.complete(call.due().get()))
            .scheduled("poll", "@delay 1s", ZoneOffset.UTC, call -> polls.countDown())
            .build();

    try (Swarm swarm =
        Swarm.builder()
            .name("intervals")
            .managers(managers)
            .dataDirectory(directory.resolve("swarm"))
            .network(false)
            .declare(workers)
            .start()) {
      assertThat(due.get(60, TimeUnit.SECONDS).toEpochMilli() % 2000).isZero();
      assertThat(polls.await(60, TimeUnit.SECONDS)).isTrue();
      assertThat(directory.resolve("ids"))
          .hasContent(swarm.services().get("rate").id() + " " + swarm.services().get("poll").id());
    }
  }
}
