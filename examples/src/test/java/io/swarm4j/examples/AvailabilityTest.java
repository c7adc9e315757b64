package io.swarm4j.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.DrainProgress;
import io.swarm4j.MovePlan;
import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the manual's example of planning a drain and following its progress. */
@Timeout(60)
class AvailabilityTest {
  private final List<String> printed = new ArrayList<>();
  private final VirtualTime time = new VirtualTime(1);

  private void print(Object line) {
    printed.add(String.valueOf(line));
  }

  @Test
  void aDrainIsPlannedCarriedOutAndFollowedAsThePageShows() throws IOException {
    try (Swarm swarm = start()) {
      swarm.nodes().update("w1", spec -> spec.withLabels(Map.of("disk", "ssd")));
      swarm.services().create(ServiceSpec.of("db", "db").withConstraint("node.labels.disk==ssd"));
      swarm.services().create(ServiceSpec.of("web", "web").withReplicas(6));
      swarm.services().awaitConverged("db", Duration.ofMinutes(1));
      swarm.services().awaitConverged("web", Duration.ofMinutes(1));

      MovePlan plan = swarm.nodes().planDrain("w1", Duration.ofMinutes(5)); // changes nothing
      plan.services().forEach(this::print);
      plan.waiting().forEach(this::print);
      print(plan.remark());
      String planned = take();

      swarm.nodes().apply(plan); // a ConflictException if the node has changed since
      boolean empty = swarm.nodes().awaitDrained("w1", Duration.ofSeconds(8)); // false here
      DrainProgress drain = swarm.nodes().drainProgress("w1").orElseThrow();
      print(drain.left() + " of " + drain.tasks() + " tasks have left w1");
      drain.remaining().forEach(this::print);
      String progress = take();

      assertThat(empty).isFalse();
      assertThat(Files.readString(Path.of("../docs/updates.md")))
          .contains("```\n" + planned + "```\n")
          .contains("```\n" + progress + "```\n");
    }
  }

  private Swarm start() {
    SimulatedImage slow = SimulatedImage.builder().prepareDelay(Duration.ofSeconds(5)).build();
    return Swarm.builder()
        .workers(2)
        .time(time)
        .network(false)
        .runtime((node, _, loop) ->
            new SimulatedRuntime(
                loop, time.newChance(), Map.of("web", slow, "db", SimulatedImage.INSTANT)))
        .start();
  }

  private String take() {
    String lines = String.join("\n", printed) + "\n";
    printed.clear();
    return lines;
  }
}
