package io.swarm4j.sim;

import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;

/** A simulation scenario that drains nodes, changes the leader and then crashes some tasks. */
final class Drains {
  private Drains() {}

  static Scenario scenario() {
    RestartPolicy once = RestartPolicy.builder().maxAttempts(1).delay(Duration.ZERO).build();
    ServiceSpec web = ServiceSpec.of("web", "web:1").withReplicas(5);
    ServiceSpec spec = web.withTask(web.task().withRestart(once));
    return new Scenario(
        "drains",
        "drained nodes, another leader, and crashes",
        swarm -> swarm,
        (plan, chance) -> {
          plan.at(Duration.ZERO, "create web", c -> Users.create(c, spec));
          for (int i = 1; i <= 5; i++) {
            String node = "w" + i;
            plan.at(
                Duration.ofSeconds(10L * i),
                "drain " + node,
                c -> Users.node(c, node, old -> old.withAvailability(Availability.DRAIN)));
          }
          plan.at(Duration.ofSeconds(70), InjectedFault.leadershipLoss());
          for (int i = 0; i < 5; i++) {
            plan.at(Duration.ofSeconds(80L + i), InjectedFault.crash("web", 1));
          }
        });
  }
}
