package io.swarm4j.sim;

import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;

/** Another story, during which the wall clock of every machine steps forward and back. */
final class ClockStory extends Story {
  private static final List<String> MANAGERS = List.of("m1", "m2", "m3");
  private static final List<String> WORKERS = List.of("w1", "w2", "w3", "w4", "w5");
  private static final List<Duration> STEPS =
      List.of(
          Duration.ofSeconds(5), Duration.ofMinutes(3), Duration.ofHours(2), Duration.ofDays(1));
  private static final Duration LENGTH = Duration.ofMinutes(4);

  /** The swarm believes a clock that was set back only after some heartbeats. */
  private static final Duration TO_AGREE = Duration.ofSeconds(40);

  private ClockStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  static Scenario during(Scenario story) {
    return new Scenario(
        "clocks",
        story.description() + ", and every wall clock steps both ways",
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

  /** Returns when the clock is put right. */
  private Duration step(String machine, Duration from) {
    Duration to = from.plus(chance.between(Duration.ZERO, Duration.ofMinutes(1)));
    Duration by = chance.withProbability(0.5) ? any(STEPS) : any(STEPS).negated();
    plan.during(from, to, InjectedFault.clockSkew(machine, by));
    return to;
  }
}
