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

  private String report(String tier) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BuildReport.of(root, "target").print(new PrintStream(bytes, true, UTF_8), tier);
    return bytes.toString(UTF_8).replace("\r\n", "\n");
  }

  @Test
  void listsSkippedTestsByReason() throws IOException {
    write("pom.xml", "");
    write("group/one/pom.xml", "");
    write(
        "group/one/target/skipped-tests.txt",
        """
        [engine:junit-jupiter]/[class:a.b.Engines]: this test needs an engine
        [engine:junit-jupiter]/[class:a.b.Mixed]/[method:pulls()]: this test needs an engine
        [engine:junit-jupiter]/[class:a.b.Mixed]/[method:browses()]: this test needs a browser
        """);

    assertThat(report("integration"))
        .endsWith(
            """
            These tests were skipped, because this machine lacks something:
              a browser: Mixed
              an engine: Engines, Mixed
            """);
  }

  @Test
  void namesNoSkippedTestsIfAllTestsRan() throws IOException {
    write("pom.xml", "");

    assertThat(report("integration")).isEqualTo("\nTests: 0 passed, 0 failed, 0 skipped\n");
  }

  @Test
  void countsTheTestsOfAllModules() throws IOException {
    write("one/pom.xml", "");
    write("two/pom.xml", "");
    write("one/target/surefire-reports/TEST-A.xml", "<testcase name='a'/><testcase name='b'/>");
    write(
        "two/target/surefire-reports/TEST-B.xml",
        """
        <testcase name='c'><failure type='x'><![CDATA[expected <error >]]></failure></testcase>
        <testcase name='d'><skipped/></testcase>
        """);

    assertThat(report("fast")).contains("Tests: 2 passed, 1 failed, 1 skipped");
  }

  @Test
  void namesTheCommandsForTheTiersThatDidNotRun() throws IOException {
    write("pom.xml", "");

    assertThat(report("fast")).contains("-Pfull verify", "-Pintegration verify", ".ci/run");
    assertThat(report("slow")).contains("-Pintegration verify").doesNotContain("-Pfull");
  }
}
