package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.TestJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the limits in the manual with what happens beyond them in a JVM with a heap of 256 MiB.
 */
@Tag("slow")
@Tag("jvms")
@EnabledOnOs(OS.LINUX)
class StatedLimitsTest {
  /** The limits that need an engine, other nodes or a client, with the tests that exceed them. */
  private static final Map<String, String> ELSEWHERE =
      Map.of(
          "short requests to a container engine", "EngineDeadlinesTest",
          "nodes", "NodeLimitTest",
          "work of a host name that should resolve in DNS", "DiscoveryTest");

  @Test
  void eachLimitHasItsStatedOutcome(@TempDir Path folder) throws Exception {
    String page = Files.readString(Path.of("../docs/guarantees.md"));
    List<String> stated =
        page.substring(page.indexOf("\n## Limits\n"))
            .lines()
            .filter(line -> line.startsWith("| ") && !line.matches("\\| (what|---) .*"))
            .map(line -> line.split("\\|")[1].strip().replaceAll("\\[(.*)]\\(.*\\)", "$1"))
            .filter(limit -> !ELSEWHERE.containsKey(limit))
            .toList();
    Path output = folder.resolve("output");

    Process program =
        TestJvm.of(BeyondLimits.class)
            .under(List.of("sh", "-c", "ulimit -n 4096 && exec \"$@\"", "sh"))
            .options("-Xmx256m", "-XX:+ExitOnOutOfMemoryError")
            .arguments(folder.toString())
            .process()
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(program.waitFor(4, TimeUnit.MINUTES)).isTrue();
    } finally {
      program.destroyForcibly();
    }

    List<String> lines = Files.readAllLines(output);
    assertThat(lines).filteredOn(line -> line.startsWith("wrong: ")).isEmpty();
    assertThat(program.exitValue()).as("%s", lines).isZero();
    assertThat(
            lines.stream()
                .filter(line -> line.startsWith("right: "))
                .map(line -> line.substring("right: ".length())))
        .containsExactlyInAnyOrderElementsOf(stated);
  }
}
