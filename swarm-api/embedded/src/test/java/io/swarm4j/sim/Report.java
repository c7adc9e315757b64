package io.swarm4j.sim;

import java.util.List;

/**
 * Formats the report of a run that violated an invariant.
 *
 * @param allSteps the number of steps in the original plan
 * @param story the steps that are needed to reproduce the violation
 */
record Report(
    Scenario scenario,
    long seed,
    int allSteps,
    List<Plan.Step> story,
    InvariantViolation violation) {

  String text() {
    StringBuilder text = new StringBuilder(4_096);
    text.append("INVARIANT BROKEN: ").append(violation.invariant()).append('\n');
    text.append("  breach:   ").append(violation.breach()).append('\n');
    text.append("  scenario: ").append(scenario.name()).append('\n');
    text.append("  seed:     ").append(seed).append('\n');
    text.append("  at:       ").append(violation.at()).append(" of virtual time\n");
    text.append("  story:    ").append(story.size()).append(" of ").append(allSteps);
    text.append(" steps are needed to reproduce the violation\n");
    story.forEach(step -> text.append("    ").append(step).append('\n'));
    text.append("  last lines of the trace:\n");
    violation.timeline().forEach(line -> text.append("    ").append(line).append('\n'));
    text.append("  replay:   examples/run simulate --scenario ").append(scenario.name());
    text.append(" --seed ").append(seed).append(" --seeds 1\n");
    return text.toString();
  }
}
