package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.Feature;
import io.swarm4j.testing.Repetitions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every scenario with some seeds. {@code examples/run simulate} runs more of them. */
class StoriesTest {
  private static final int FAST_SEEDS = 1;
  private static final int SEEDS = Repetitions.of(50, 200);

  static Stream<Arguments> scenarios() {
    return Scenarios.all().stream().map(scenario -> Arguments.of(scenario.name(), scenario));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scenarios")
  @Feature({"I01", "I02", "I05"})
  void theEngineKeepsItsInvariantsAndHeals(String name, Scenario scenario) {
    requireSound(scenario, 1, FAST_SEEDS);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scenarios")
  @Tag("slow")
  void theEngineKeepsItsInvariantsWithFurtherSeeds(String name, Scenario scenario) {
    requireSound(scenario, FAST_SEEDS + 1, SEEDS);
  }

  private static void requireSound(Scenario scenario, long firstSeed, long lastSeed) {
    Simulation simulation = new Simulation(new ScenarioEngine(), scenario);
    for (long seed = firstSeed; seed <= lastSeed; seed++) {
      requireSound(simulation, seed);
    }
  }

  /** Replays seeds that once revealed a bug. */
  @ParameterizedTest(name = "{0}, seed {1}: {2}")
  @CsvSource({
    "restarts, 137, an update forgot a slot whose new task was drained during a restart",
    "restarts, 961, the check of moves overlooked an old task that still served the slot",
    "restarts, 1291, the check of volumes took the node of a withdrawn move for the home",
    "releases, 171, a successor of an earlier roll-out stayed beside the stable task",
    "releases, 47, a move during a hold followed the update order of the stable spec",
    "releases, 81000503, the check of the pace counted the replacements of an earlier version",
    "update-node-loss, 1, a start-first update and a lost node filled a slot twice",
    "update-node-loss, 5, a restart did not wait for what was still ending in its slot",
    "update-node-loss, 8, a failed start-first update left the old task for ever",
    "update-leader-loss, 1, a new leader began a start-first update twice",
    "update-leader-loss, 6, a roll-back half way left two tasks in a slot",
    "anything, 9, a node that was paused when an update began kept the old spec for ever",
    "anything, 31, a global slot was filled before its last task had ended",
    "anything, 93, followers took a stale entry that their leader refused",
    "anything, 1130, what a killed engine was about to start ran on and was known to nobody",
    "anything, 2051, a roll-back left the new task beside the old one that runs",
    "anything, 2101, an update began slots of paused nodes, and a new leader did not count them",
    "anything, 6938, two tasks of a slot that had failed during their delay were both replaced",
    "workloads, 7, a node in contact ended tasks whose time alone was shorter than a heartbeat",
    "workloads, 787, a spec that superseded another forgot the slots that were being replaced",
    "workloads, 736, a fence was asked of a node without its agent",
    "workloads, 872, a fence was asked of a task that its agent had left behind",
    "workloads, 979, a task that outlived its agent stayed out of reach for ever",
    "workloads, 1100, a task came back from a lost node beside its stand-in before it ran",
    "workloads, 3024, an update waited for ever for a task whose stand-in runs",
    "workloads, 6950, a fence was asked of a task whose agent was back, but not told to end it",
    "workloads, 8979, a slot of a job that a lost node had completed was worked on once more",
    "workloads, 10469, a stand-in for a task out of reach was taken for a step of the update",
    "operations, 293, a rollback left more ended tasks in a slot than the limit",
    "operations, 885, a task that waited for its predecessor was taken for one without a place",
    "operations, 996, a rollback that went on after a pause was taken for an update",
    "operations, 1753, a roll-out that went on after a pause forgot what it had begun with",
    "operations, 4659, a crashing task that had waited for room forgot when it was to start",
    "operations, 5991, a new version of a secret did not reach the running tasks of a past release",
    "operations, 33, the checker expected a new version although the policy had become none",
    "operations, 6761, a completed release might be rolled back for a node that came late",
    "moves, 3267, a rebalancing waited for ever for a task that was to stay after all",
    "update-leader-loss, 186, a new leader began with more slots than may be in work at a time",
    "contention, 2031, an update still waited for a volume that was no longer required",
    "operations, 6021, tasks that had failed long before completed a rollback",
    "forwarded-operations, 8160, a task that had ended was one too many on its node",
    "fences, 8371, a rebalancing waited for a roll-out of an earlier time as leader",
    "role-changes, 21, a manager came back into the group while it was demoted",
    "operations, 455, tasks that had completed before a rollback completed it",
    "contention, 74000826, a restarted node could not report that a ready task waits for a volume",
    "cluster, 74000952, the checker expected a paused worker to start its missed runs",
    "contention, 595, a limit for each node was held against a task of an earlier spec",
    "cluster, 4368, a member that was away for a moment was given no time to recover",
    "releases, 422, a follower took a run that it had not heard of for that of a release",
    "releases, 659, a new leader forgot a waiting task that a slow clock made look old",
    "cluster, 929, a connection of a lost disk's node reached its successor",
    "tenants, 12710, a task that was being removed completed a rollback",
    "role-changes, 147, a manager was let in after it had been taken out",
    "role-changes, 754, a manager that was wanted again was left out of the group",
    "cluster, 418, a simulated disk lost its state when a paused manager crashed as it started",
    "fences, 464, a task that had ended before a restore was counted as a step of the update",
    "fences, 567, a task that had ended before a restore was counted as a step of the update",
    "fences, 702, a task that had ended before a restore was counted as a step of the update",
    "fences, 727, a task that had ended before a restore was counted as a step of the update",
    "releases, 789, a jump of a follower's clock ended a drain early once the follower led"
  })
  @Tag("slow")
  void mistakesOfThePastStayMended(String name, long seed, String mistake) {
    requireSound(new Simulation(new ScenarioEngine(), named(name)), seed);
  }

  private static void requireSound(Simulation simulation, long seed) {
    Simulation.Outcome outcome = simulation.run(seed);
    if (outcome.violation() != null) {
      throw new AssertionError(simulation.explain(outcome));
    }
  }

  private static Scenario named(String name) {
    return Scenarios.all().stream()
        .filter(scenario -> scenario.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  @Test
  @Tag("slow")
  void theSameSeedGivesTheSameTraceByteForByteAndAnotherSeedAnother() {
    Simulation simulation = new Simulation(new ScenarioEngine(), shortStory());
    String last = "";
    for (long seed = 1; seed <= Repetitions.of(20, 100); seed++) {
      String first = simulation.run(seed).hash();
      assertThat(simulation.run(seed).hash()).as("seed %d", seed).isEqualTo(first);
      assertThat(first).isNotEqualTo(last);
      last = first;
    }
  }

  /**
   * In these runs a manager stops while several requests wait. The requests have other identity
   * hashes in each repetition, which must not change the order in which they fail.
   */
  @ParameterizedTest(name = "{0}, seed {1}")
  @CsvSource({"histories, 2", "transactions, 16", "transactions, 21"})
  @Tag("slow")
  void theTraceDoesNotDependOnIdentityHashes(String name, long seed) {
    Simulation simulation = new Simulation(new ScenarioEngine(), named(name));

    assertThat(Stream.generate(() -> simulation.run(seed).hash()).limit(4).distinct()).hasSize(1);
  }

  private static Scenario shortStory() {
    return new Scenario(
        "short",
        "a service, two faults, and an update",
        swarm -> swarm.managers(3).workers(2),
        (plan, chance) -> {
          ServiceSpec web = ServiceSpec.of("web", "web:1").withReplicas(1 + chance.nextInt(6));
          plan.at(Duration.ZERO, "create", c -> Users.create(c, web));
          for (int i = 0; i < 2; i++) {
            plan.during(
                Duration.ofSeconds(chance.nextInt(10)),
                Duration.ofSeconds(10 + chance.nextInt(10)),
                RandomFaults.draw(chance, List.of("m1", "m2", "m3", "w1", "w2")));
          }
          plan.at(
              Duration.ofSeconds(5),
              "scale",
              c -> Users.update(c, "web", spec -> spec.withReplicas(3)));
        });
  }
}
