package io.swarm4j.sim;

import io.swarm4j.time.Chance;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * A family of randomized tests for a simulated swarm. Each seed yields one {@link Plan} of user
 * requests and faults, which a {@link Simulation} runs.
 *
 * @param name a short name that selects the scenario on the command line
 * @param description one sentence that describes the scenario
 * @param swarm adjusts the options of the swarm, which by default has three managers and five
 *     workers
 * @param author adds the steps to a plan, using the given source of randomness
 */
public record Scenario(
    String name,
    String description,
    UnaryOperator<SimulationOptions.Builder> swarm,
    BiConsumer<Plan, Chance> author) {

  /** Generates the plan for a seed. */
  Plan plan(long seed) {
    Plan plan = new Plan();
    author.accept(plan, Chance.seeded(seed ^ 0x5ce4a410L));
    return plan;
  }
}
