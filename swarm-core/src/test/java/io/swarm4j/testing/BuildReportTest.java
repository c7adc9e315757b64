package io.swarm4j.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildReportTest {
  @TempDir private Path root;

  private void write(String file, String text) throws IOException {
    Path path = root.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  private String report() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BuildReport.of(root, "target").print(new PrintStream(bytes, true, UTF_8));
    return bytes.toString(UTF_8).replace("\r\n", "\n");
  }

  @Test
  void namesWhatWasLeftOutByReason() throws IOException {
    write("pom.xml", "");
    write("group/one/pom.xml", "");
    write(
        "group/one/target/skipped-tests.txt",
        """
        [engine:junit-jupiter]/[class:a.b.Engines]: this test needs an engine
        [engine:junit-jupiter]/[class:a.b.Mixed]/[method:pulls()]: this test needs an engine
        [engine:junit-jupiter]/[class:a.b.Mixed]/[method:browses()]: this test needs a browser
        """);

    assertThat(report())
        .isEqualTo(
            """
            Tests that were left out, by what this machine lacks:
              a browser: Mixed
              an engine: Engines, Mixed
            """);
  }

  @Test
  void isEmptyIfAllTestsRan() throws IOException {
    write("pom.xml", "");

    assertThat(report()).isEmpty();
  }
}
