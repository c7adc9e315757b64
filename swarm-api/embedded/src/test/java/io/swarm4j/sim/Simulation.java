package io.swarm4j.sim;

import static io.swarm4j.model.Node.Availability.ACTIVE;

import io.swarm4j.model.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Scenario} on simulated swarms. Each run starts a swarm, applies the scenario's
 * steps, ends all faults, and waits until the swarm matches its specs.
 *
 * <p>The same scenario and seed always produce the same run. This class is thread-safe.
 */
public final class Simulation {
  /** The virtual time within which a swarm must match its specs after all faults have ended. */
  static final Duration TIME_TO_SETTLE = Duration.ofMinutes(30);

  private static final Duration QUIET = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  /**
   * The limit on actions at a single virtual instant, which detects endless loops. A swarm of eight
   * nodes needs far fewer.
   */
  private static final int MAX_STEPS_PER_INSTANT = 200_000;

  /**
   * The number of trace lines that a whole run keeps. The runs that minimize a failure keep fewer.
   */
  private static final int KEPT_TRACE = 200;

  private final SimulatedParts parts;
  private final Scenario scenario;

  /**
   * Creates a simulation of a scenario.
   *
   * @param parts the parts of the engine that live outside the core module
   * @param scenario the scenario to run
   */
  public Simulation(SimulatedParts parts, Scenario scenario) {
    this.parts = parts;
    this.scenario = scenario;
  }

  /**
   * The result of one run.
   *
   * @param seed the seed of the run
   * @param hash the SHA-256 hash of the run's trace
   * @param lines the number of lines in the trace
   * @param span the virtual time that the run took
   * @param violation the violation that ended the run, or null if all invariants held
   */
  public record Outcome(
      long seed, String hash, long lines, Duration span, @Nullable InvariantViolation violation) {}

  /**
   * Runs the scenario with the given seed. A violated invariant is returned in the outcome instead
   * of being thrown.
   */
  public Outcome run(long seed) {
    List<Plan.Step> steps = scenario.plan(seed).steps();
    return play(seed, steps, KEPT_TRACE);
  }

  /**
   * Minimizes a failed run and returns a report about it. The method repeats the run up to 300
   * times with subsets of its steps, to find a small subset that still violates the same invariant.
   *
   * @param failed an outcome of {@link #run} that has a violation
   * @return a readable report with the violation, the necessary steps, the end of the trace and the
   *     command that replays the run
   * @throws NullPointerException if the outcome has no violation
   */
  public String explain(Outcome failed) {
    InvariantViolation whole =
        Objects.requireNonNull(
            failed.violation(), "the run violated no invariant, so there is nothing to explain");
    List<Plan.Step> steps = scenario.plan(failed.seed()).steps();
    BitSet needed =
        Shrinker.shrink(
            steps.size(),
            kept -> {
              InvariantViolation found = play(failed.seed(), chosen(steps, kept), 0).violation();
              return found != null && found.invariant().equals(whole.invariant());
            });
    List<Plan.Step> story = chosen(steps, needed);
    InvariantViolation shortest =
        Objects.requireNonNullElse(play(failed.seed(), story, 60).violation(), whole);
    return new Report(scenario, failed.seed(), steps.size(), story, shortest).text();
  }

  private static List<Plan.Step> chosen(List<Plan.Step> steps, BitSet kept) {
    List<Plan.Step> chosen = new ArrayList<>();
    kept.stream().forEach(index -> chosen.add(steps.get(index)));
    return chosen;
  }

  private Outcome play(long seed, List<Plan.Step> steps, int keptTrace) {
    SimulationOptions options =
        scenario
            .swarm()
            .apply(SimulationOptions.of(parts).managers(3).workers(5))
            .seed(seed)
            .keptTrace(keptTrace)
            .build();
    SimulatedCluster cluster = SimulatedCluster.create(options);
    cluster.time().limitActivity(MAX_STEPS_PER_INSTANT);
    InvariantViolation violation = null;
    try {
      cluster.open();
      runSteps(cluster, steps);
      cluster.heal();
      activateNodes(cluster);
      settle(cluster);
      List<Plan.Step> epilogue = scenario.plan(seed).epilogue().steps();
      if (!epilogue.isEmpty()) {
        runSteps(cluster, epilogue);
      }
    } catch (InvariantViolation found) {
      violation = found;
    } catch (RuntimeException fault) {
      violation = cluster.supervision().violation("nothing fails unexpectedly", fault.toString());
      violation.initCause(fault);
    }
    Outcome outcome =
        new Outcome(
            seed,
            cluster.trace().hash(),
            cluster.trace().count(),
            cluster.time().elapsed(),
            violation);
    if (keptTrace < KEPT_TRACE
        || violation != null
        || Scenarios.all().stream().anyMatch(own -> own.name().equals(scenario.name()))) {
      // Minimized runs and the built-in scenarios name absent services on purpose.
      cluster.faultNames().forgetUnmatched();
    }
    cluster.close();
    return outcome;
  }

  private static void runSteps(SimulatedCluster cluster, List<Plan.Step> steps) {
    Duration end = Duration.ZERO;
    for (Plan.Step step : steps) {
      cluster.users().schedule(step.at(), () -> step.action().accept(cluster));
      end = end.compareTo(step.at()) > 0 ? end : step.at();
      Duration until = step.until();
      Consumer<SimulatedCluster> ending = step.end();
      if (until != null && ending != null) {
        cluster.users().schedule(until, () -> ending.accept(cluster));
        end = end.compareTo(until) > 0 ? end : until;
      }
    }
    cluster.pass(end.plusMillis(1));
  }

  /**
   * Waits until the swarm matches its specs, and then checks all invariants. Some services cannot
   * recover without a user, for example after a paused roll-out. This method then fixes those
   * services as a user would, and requires them to converge too.
   */
  private static void settle(SimulatedCluster cluster) {
    converge(cluster, Settled::problems);
    cluster.pass(QUIET);
    cluster.check();
    if (UserIntervention.isNeeded(cluster)) {
      UserIntervention.intervene(cluster);
      converge(cluster, UserIntervention::problems);
      cluster.pass(QUIET);
      cluster.check();
    }
    List<String> wrong = inconsistencies(cluster);
    // Repeats the comparison after a pause. While a commit is in progress, the leader's components
    // are ahead of the committed state, so a mismatch may be temporary.
    if (!wrong.isEmpty()) {
      cluster.pass(Duration.ofMillis(100));
      wrong = inconsistencies(cluster);
    }
    if (!wrong.isEmpty()) {
      cluster.supervision().failNow("components remember what the state says", wrong.toString());
    }
  }

  private static List<String> inconsistencies(SimulatedCluster cluster) {
    return cluster.options().parts().inconsistencies(cluster.leaderComponents(), cluster.view());
  }

  private static void converge(
      SimulatedCluster cluster, Function<SimulatedCluster, List<String>> look) {
    List<String> problems = await(cluster, look);
    // Each decision changes one service, so the number of services limits the rounds.
    for (int left = cluster.view().services().size();
        left > 0 && !problems.isEmpty() && VolumeDecisions.make(cluster);
        left--) {
      problems = await(cluster, look);
    }
    if (!problems.isEmpty()) {
      cluster
          .supervision()
          .failNow(
              "desired and actual converge within a bound once faults cease",
              "after " + TIME_TO_SETTLE + ": " + problems.stream().limit(5).toList());
    }
  }

  /** Waits until there are no problems or the time is up, and returns the remaining problems. */
  private static List<String> await(
      SimulatedCluster cluster, Function<SimulatedCluster, List<String>> look) {
    Duration deadline = cluster.time().elapsed().plus(TIME_TO_SETTLE);
    List<String> problems = look.apply(cluster);
    while (!problems.isEmpty() && cluster.time().elapsed().compareTo(deadline) < 0) {
      activateNodes(cluster);
      cluster.pass(POLL_INTERVAL);
      problems = look.apply(cluster);
    }
    return problems;
  }

  /**
   * Requests that every paused or drained node becomes active. The scenario may already have
   * requested this, but that request may have been lost when a leader failed.
   */
  private static void activateNodes(SimulatedCluster cluster) {
    for (String machine : cluster.machines()) {
      Node node = cluster.view().node(cluster.node(machine));
      if (node != null && node.spec().availability() != ACTIVE) {
        Users.node(cluster, machine, spec -> spec.withAvailability(ACTIVE));
      }
    }
  }
}
