package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the simulator detects each injected {@link Defect}, and reports it concisely. */
@Tag("slow")
@Tag("tools")
class DefectsTest {
  private static final long MAX_SEEDS = 1_000;

  @ParameterizedTest
  @EnumSource(Defect.class)
  void aMistakeIsFoundWithinAThousandSeeds(Defect defect) {
    Simulation simulation = new Simulation(defect.engine(), defect.scenario());
    Set<String> others = new TreeSet<>();
    for (long i = 0; i < MAX_SEEDS; i++) {
      InvariantViolation found = simulation.run(defect.firstSeed() + i).violation();
      if (found != null && found.invariant().contains(defect.rule())) {
        return;
      } else if (found != null) {
        others.add(found.invariant());
      }
    }
    throw new AssertionError(defect + " was not found in " + MAX_SEEDS + " seeds, only " + others);
  }

  @Test
  void failureReportHasAShrunkStoryAndTheCommandToReproduceIt() {
    Scenario scenario = Scenarios.anything();
    Simulation simulation = new Simulation(Defect.STOPS_BEFORE_WITHDRAWAL.engine(), scenario);
    Simulation.Outcome outcome = simulation.run(1);
    int all = scenario.plan(1).steps().size();

    String text = simulation.explain(outcome);

    assertThat(text)
        .contains("a stopped task gets no new connection")
        .contains("last lines of the trace")
        .contains("examples/run simulate --scenario anything --seed 1");
    int needed =
        Integer.parseInt(text.replaceAll("(?s).*story: +(\\d+) of " + all + " steps.*", "$1"));
    assertThat(needed).isLessThanOrEqualTo(3);
  }
}
