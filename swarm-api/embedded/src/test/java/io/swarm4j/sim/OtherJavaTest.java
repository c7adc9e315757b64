package io.swarm4j.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a seed gives the same trace in another process, whose hash tables iterate in a
 * different order. That process runs on every other installed JDK, or on this JDK if there is no
 * other.
 */
@Tag("slow")
@Tag("tools")
class OtherJavaTest {
  private static final Path INSTALLED = Path.of("/usr/lib/jvm");
  private static final int OLDEST = 25;

  private static List<String> ours;

  static List<Path> javas() throws IOException {
    Path own = Path.of(System.getProperty("java.home")).toRealPath();
    if (!Files.isDirectory(INSTALLED)) {
      return List.of(own);
    }
    try (Stream<Path> installed = Files.list(INSTALLED)) {
      List<Path> others =
          installed
              .filter(home -> isJdk(home) && !Files.isSymbolicLink(home))
              .filter(home -> !home.equals(own))
              .sorted()
              .toList();
      return others.isEmpty() ? List.of(own) : others;
    }
  }

  private static boolean isJdk(Path home) {
    try {
      String release = Files.readString(home.resolve("release"));
      String version = release.replaceAll("(?s).*JAVA_VERSION=\"(\\d+).*", "$1");
      return Files.isExecutable(home.resolve("bin/java")) && Integer.parseInt(version) >= OLDEST;
    } catch (IOException | NumberFormatException none) {
      return false;
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("javas")
  void everyJavaGivesTheSameTraces(Path home) throws Exception {
    Process process =
        new ProcessBuilder(
                home.resolve("bin/java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                TraceHashes.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      if (ours == null) { // Compute the expected hashes while the other process runs.
        ours = TraceHashes.all();
      }
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      List<String> theirs =
          output.lines().filter(line -> line.startsWith(TraceHashes.MARK)).toList();
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();

      // Compares line by line, so that a failure shows only the runs that differ.
      assertThat(theirs).hasSameSizeAs(ours);
      assertThat(theirs).zipSatisfy(ours, (their, our) -> assertThat(their).isEqualTo(our));
    } finally {
      process.destroyForcibly();
    }
  }
}
