package io.swarm4j.sim;

import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The base class of the generators that add the random steps of a simulation scenario, such as user
 * requests and faults, to a {@link Plan}.
 */
abstract class Story {
  final Plan plan;
  final Chance chance;

  /** The time at which the next generated step happens. */
  Duration at = Duration.ZERO;

  Story(Plan plan, Chance chance) {
    this.plan = plan;
    this.chance = chance;
  }

  final void create(ServiceSpec spec) {
    plan.at(at, "create " + spec.name(), c -> Users.create(c, spec));
  }

  final void update(String name, String what, UnaryOperator<ServiceSpec> change) {
    plan.at(at, what + " of " + name, c -> Users.update(c, name, change));
  }

  final <T> T any(List<T> all) {
    return all.get(chance.nextInt(all.size()));
  }
}
