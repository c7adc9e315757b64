package io.swarm4j.sim;

import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** A generator of random steps for a scenario's plan. */
abstract class Story {
  final Plan plan;
  final Chance chance;

  /** When the step that is being written happens. */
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
