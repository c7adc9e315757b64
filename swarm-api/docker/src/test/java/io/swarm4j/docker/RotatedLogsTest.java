package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.LogSink.Stream;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.TaskSpec.LogDriver;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that a follower gets every line of a log that the engine rotates, or a loss in its place.
 */
@Tag("integration")
@Timeout(120)
class RotatedLogsTest {
  private static final int LOSS = -1;
  private static final String PADDING = "x".repeat(1000);

  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  /** Collects the numbers of the lines, and blocks after the first line until it may continue. */
  private static final class Numbers implements LogSink {
    final List<Integer> seen = new ArrayList<>();
    final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    final CompletableFuture<Boolean> mayContinue = new CompletableFuture<>();
    final CompletableFuture<List<Integer>> all = new CompletableFuture<>();

    @Override
    public void line(Instant at, Stream stream, byte[] line) {
      seen.add(Integer.valueOf(new String(line, StandardCharsets.US_ASCII).replace(PADDING, "")));
      begun.complete(true);
      mayContinue.join();
    }

    @Override
    public void lost() {
      seen.add(LOSS);
    }

    @Override
    public void end() {
      all.complete(seen);
    }
  }

  private static List<Integer> follow(String fileSize, int files, int lines, boolean pauses)
      throws Exception {
    String writer =
        "trap 'seq "
            + lines
            + " | sed s/$/"
            + PADDING
            + "/; exit 0' TERM; echo 0; sleep 100000 & wait";
    LogDriver rotation =
        new LogDriver("local", Map.of("max-size", fileSize, "max-file", "" + files));
    try (DockerRuntime runtime =
        DockerRuntime.builder(new RealTime(), "rotated-logs-test")
            .engine(EngineAddress.of(HOSTS.host(0).uri()))
            .build()) {
      ContainerSpec spec =
          ContainerSpec.of("swarm4j/base").withCommand(List.of("sh", "-c", writer));
      Container container = runtime.create(TestTask.of(spec).log(rotation).context());
      container.start().toCompletableFuture().get();
      Numbers numbers = new Numbers();
      container.logs(LogOptions.FOLLOW, numbers);
      numbers.begun.get();
      if (!pauses) {
        numbers.mayContinue.complete(true);
      }
      container.stop(Duration.ofSeconds(60)).toCompletableFuture().get();
      numbers.mayContinue.complete(true);
      return numbers.all.get();
    }
  }

  @ParameterizedTest
  @CsvSource({"2m, true", "2m, false", "20k, true", "20k, false"})
  void aLossStandsWhereverLinesAreMissing(String fileSize, boolean pauses) throws Exception {
    List<Integer> seen = follow(fileSize, 2, 20_000, pauses);

    List<String> faults = new ArrayList<>();
    for (int i = 1; i < seen.size(); i++) {
      int previous = seen.get(i - 1);
      // A loss may be empty, because the reader cannot know that a deleted file has ended with its
      // last line.
      boolean right =
          seen.get(i) == LOSS
              ? seen.get(i + 1) > previous
              : previous == LOSS || seen.get(i) == previous + 1;
      if (!right) {
        faults.add(seen.subList(i - 1, Math.min(i + 2, seen.size())).toString());
      }
    }
    assertThat(faults).isEmpty();
    assertThat(seen.getLast()).isEqualTo(20_000);
    if (pauses) {
      assertThat(seen).contains(LOSS);
    }
  }

  @Test
  void aReaderThatIsSeveralFilesBehindGetsAllLinesThatTheEngineStillHas() throws Exception {
    assertThat(follow("2m", 20, 20_000, true))
        .isEqualTo(IntStream.rangeClosed(0, 20_000).boxed().toList());
  }
}
