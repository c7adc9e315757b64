package io.swarm4j.sim;

import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;

/**
 * Adds clock faults to another scenario, so that the wall clocks of the machines jump forward and
 * back while the scenario runs.
 */
final class ClockStory extends Story {
  private static final List<String> MANAGERS = List.of("m1", "m2", "m3");
  private static final List<String> WORKERS = List.of("w1", "w2", "w3", "w4", "w5");
  private static final List<Duration> STEPS =
      List.of(
          Duration.ofSeconds(5), Duration.ofMinutes(3), Duration.ofHours(2), Duration.ofDays(1));
  private static final Duration LENGTH = Duration.ofMinutes(4);

  /**
   * The time between the end of one clock fault on a manager and the start of the next. After a
   * manager's clock is set back, the swarm needs several heartbeats to accept the new time.
   */
  private static final Duration TO_AGREE = Duration.ofSeconds(40);

  private ClockStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  static Scenario during(Scenario story) {
    return new Scenario(
        "clocks",
        story.description() + ", and the wall clocks of the machines jump forward and back",
        story.swarm(),
        (plan, chance) -> {
          story.author().accept(plan, chance);
          new ClockStory(plan, chance).write();
        });
  }

  private void write() {
    for (String worker : WORKERS) {
      step(worker, chance.between(Duration.ZERO, LENGTH));
    }
    while (at.compareTo(LENGTH) < 0) {
      at = step(any(MANAGERS), at).plus(TO_AGREE);
    }
  }

  /**
   * Adds a fault that skews a machine's clock for up to a minute, and returns the time at which the
   * clock is corrected.
   */
  private Duration step(String machine, Duration from) {
    Duration to = from.plus(chance.between(Duration.ZERO, Duration.ofMinutes(1)));
    Duration by = chance.withProbability(0.5) ? any(STEPS) : any(STEPS).negated();
    plan.during(from, to, InjectedFault.clockSkew(machine, by));
    return to;
  }
}
