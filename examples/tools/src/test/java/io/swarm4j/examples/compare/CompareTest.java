package io.swarm4j.examples.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.examples.compare.Snapshot.Field;
import io.swarm4j.testing.DockerHosts;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** Runs a short version of {@code examples/run compare}. */
class CompareTest {
  private static final String SEQUENCES = "6";

  @Test
  @Tag("integration")
  @Tag("weekly") // SwarmModeDifferenceTest compares a fixed sequence in every run.
  @Timeout(300)
  void randomCommandsShowNoUndeclaredDifference() {
    DockerHosts.require();
    StringWriter report = new StringWriter();

    int exit =
        new CommandLine(new CompareCommand())
            .setOut(new PrintWriter(report))
            .setErr(new PrintWriter(report))
            .execute("--sequences", SEQUENCES);

    assertThat(report.toString().strip())
        .isEqualTo(SEQUENCES + " sequences: no undeclared difference");
    assertThat(exit).isZero();
  }

  @Test
  void aSeedAlwaysGivesTheSameCommandsWithAllChoicesMade() {
    assertThat(Sequences.of(7)).isEqualTo(Sequences.of(7)).isNotEqualTo(Sequences.of(8));
    for (int seed = 0; seed < 200; seed++) {
      assertThat(Sequences.of(seed))
          .allSatisfy(step -> assertThat(step.words() + step.input()).doesNotContain("<", "|"));
    }
  }

  @Test
  void onlyDocumentedDifferencesAreAccepted() {
    Declared declared = new Declared("| `container Config.Labels` | none | some |");
    Step step = Step.of("service rm web");

    assertThat(declared.covers(new Field("container", "web", "Config.Labels.a"), "", "b")).isTrue();
    assertThat(declared.covers(new Field("container", "web", "Config.User"), "", "b")).isFalse();
    assertThat(declared.covers(new Field("service", "web", "Config.Labels"), "", "b")).isFalse();
    assertThat(declared.agree(step, "bad\nexit code 1", "bad (expected: x)\nexit code 1")).isTrue();
    assertThat(declared.agree(step, "web\nexit code 0", "bad (expected: x)\nexit code 1"))
        .isFalse();
  }
}
