package io.swarm4j.examples.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.Surroundings;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** Every benchmark once, as small as it can be: what nobody runs for a while breaks unseen. */
class BenchmarksTest {

  @ParameterizedTest
  @EnumSource
  @Timeout(480)
  @Tag("integration")
  void benchmarkWorks(Benchmark benchmark) {
    List<String> missing = benchmark.missing();
    Surroundings.require(missing.isEmpty(), String.join(", ", missing));

    assertThat(benchmark.run(new Extent(1, true)))
        .isNotEmpty()
        .allSatisfy(measured -> assertThat(measured.median()).isFinite());
  }

  @Test
  void whatIsMissingIsToldBeforeAnythingStarts() {
    List<Benchmark> chosen = List.of(Benchmark.START, Benchmark.LB, Benchmark.HEAP);

    assertThat(
            BenchCommand.obstacles(
                chosen, each -> each == Benchmark.LB ? List.of(Program.WRK.toString()) : List.of()))
        .containsExactly(
            "bench lb: needs /usr/bin/wrk (Debian package wrk)",
            "bench: nothing was started; install what is missing, or name the others: start heap");
    assertThat(BenchCommand.obstacles(chosen, each -> List.of())).isEmpty();
  }

  @Test
  void anUnknownNameIsRefused() {
    assertThat(new CommandLine(new BenchCommand()).execute("start", "nonsense")).isEqualTo(2);
  }
}
