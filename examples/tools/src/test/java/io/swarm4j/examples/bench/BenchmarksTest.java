package io.swarm4j.examples.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.Repetitions;
import io.swarm4j.testing.Surroundings;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * Checks that the benchmark harness works in this JVM, with a peer, and with nodes as processes.
 * {@code examples/run bench --smallest} tries every benchmark.
 */
class BenchmarksTest {
  static List<Benchmark> benchmarks() {
    return Repetitions.of(
        List.of(Benchmark.START, Benchmark.COMMIT),
        List.of(
            Benchmark.START,
            Benchmark.COMMIT,
            Benchmark.TRANSACT,
            Benchmark.MEMBER,
            Benchmark.NODE));
  }

  @ParameterizedTest
  @MethodSource("benchmarks")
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
  void missingPrerequisitesAreReportedBeforeAnyBenchmarkStarts() {
    List<Benchmark> chosen = List.of(Benchmark.START, Benchmark.LB, Benchmark.HEAP);

    assertThat(
            BenchCommand.missingPrerequisites(
                chosen, each -> each == Benchmark.LB ? List.of(Program.WRK.toString()) : List.of()))
        .containsExactly(
            "bench lb: needs /usr/bin/wrk (Debian package wrk)",
            "bench: no benchmark was started; install what is missing, or run only these benchmarks: start heap");
    assertThat(BenchCommand.missingPrerequisites(chosen, each -> List.of())).isEmpty();
  }

  @Test
  void withoutNamesTheSmallestFormTriesAllAndTheUsualOneOmitsTheLongest() {
    assertThat(BenchCommand.choose(List.of(), true)).containsExactly(Benchmark.values());
    assertThat(BenchCommand.choose(List.of(), false))
        .contains(Benchmark.START)
        .doesNotContain(Benchmark.SESSIONS);
    assertThat(BenchCommand.choose(List.of("lb"), true)).containsExactly(Benchmark.LB);
  }

  @Test
  void anUnknownNameIsRefused() {
    assertThat(new CommandLine(new BenchCommand()).execute("start", "nonsense")).isEqualTo(2);
  }
}
