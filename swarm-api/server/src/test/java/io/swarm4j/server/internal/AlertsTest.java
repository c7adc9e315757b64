package io.swarm4j.server.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.Surroundings;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Evaluates the alert rules of docs/metrics.md with Prometheus's promtool. */
@Tag("integration")
class AlertsTest {
  private static final Path PROMTOOL = Path.of("/usr/bin/promtool");
  private static final Path PAGE = Path.of("../../docs/metrics.md");

  @TempDir Path folder;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "all is well,          1 1 1, 1 1 1,     1 1 1,     0",
    "the manager is dead,  1 0 0, 1 stale _, 1 stale _, 2",
    "no manager leads,     1 1 1, 1 0 0,     1 1 1,     1",
    "a node is not ready,  1 1 1, 1 1 1,     1 0 0,     1"
  })
  void documentedAlertsFireAsExpectedInPromtool(
      String situation, String up, String leader, String ready, int alerts) throws IOException {
    Surroundings.require(Files.isExecutable(PROMTOOL), "promtool");
    List<String> expressions =
        Files.readAllLines(PAGE).stream()
            .dropWhile(line -> !line.startsWith("| expression |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("| `"))
            .map(line -> line.split("`", -1)[1].replace("\\|", "|"))
            .toList();
    String firing =
        expressions.stream()
            .map(expression -> "(group(" + expression + ") or vector(0))")
            .collect(Collectors.joining(" + "));
    Path test =
        Files.writeString(
            folder.resolve("test.yml"),
            """
            tests:
              - interval: 1m
                input_series:
                  - {series: 'up{job="swarm4j"}', values: %s}
                  - {series: swarm_leader, values: %s}
                  - {series: swarm_node_ready, values: %s}
                promql_expr_test:
                  - {expr: '%s', eval_time: 2m, exp_samples: [{labels: '{}', value: %s}]}
            """
                .formatted(up, leader, ready, firing, alerts));

    ProcessBuilder promtool = new ProcessBuilder(PROMTOOL.toString(), "test", "rules", "" + test);
    Subprocess.Result result =
        Subprocess.run(promtool.redirectErrorStream(true), "", Duration.ofMinutes(1));

    assertThat(result.exitCode()).as(result.output()).isZero();
  }
}
