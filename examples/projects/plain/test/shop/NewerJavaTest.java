package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the application prints no warnings on the newer JDKs that are installed. Each JDK
 * version adds warnings about libraries that use native code or JDK internals.
 */
class NewerJavaTest {
  @Test
  void javaDoesNotWarnOfTheSwarm() throws Exception {
    List<Path> newer;
    try (Stream<Path> others =
        Files.list(Path.of(System.getProperty("java.home")).toRealPath().getParent())) {
      newer = others.filter(NewerJavaTest::isNewer).toList();
    }
    assumeFalse(newer.isEmpty(), "no newer Java is installed beside this one");
    for (Path java : newer) {
      Process shop =
          new ProcessBuilder(
                  java.resolve("bin/java").toString(),
                  "-cp",
                  System.getProperty("java.class.path"),
                  "shop.Shop")
              .redirectErrorStream(true)
              .start();
      try (BufferedReader output = shop.inputReader()) {
        List<String> said = output.lines().filter(line -> !line.startsWith("SLF4J")).toList();
        assertEquals(List.of("12 left"), said, java.toString());
      }
    }
  }

  private static boolean isNewer(Path home) {
    try (Stream<String> release = Files.lines(home.resolve("release"))) {
      return release
          .filter(line -> line.startsWith("JAVA_VERSION="))
          .map(line -> line.replaceAll("[^0-9.]", ""))
          .anyMatch(
              version -> Runtime.Version.parse(version).feature() > Runtime.version().feature());
    } catch (IOException noJava) {
      return false;
    }
  }
}
