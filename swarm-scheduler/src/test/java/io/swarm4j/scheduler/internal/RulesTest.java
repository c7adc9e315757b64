package io.swarm4j.scheduler.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.PlacementBuilder;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.scheduler.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests affinity and topology rules while tasks and nodes are added and removed. */
class RulesTest {
  private static final String ZONE = "node.labels.zone";

  private final World world = new World();

  @BeforeEach
  void startNodes() {
    world.node("a1", Map.of("zone", "a"));
    world.node("a2", Map.of("zone", "a"));
    world.node("b1", Map.of("zone", "b"));
    world.node("b2", Map.of("zone", "b"));
  }

  private static ServiceSpec spec(String name, Affinity... affinities) {
    return Specs.placed(name, PlacementBuilder.builder().affinities(List.of(affinities)).build());
  }

  private static ServiceSpec limited(String name, TopologyLimit... limits) {
    return Specs.placed(name, PlacementBuilder.builder().topology(List.of(limits)).build());
  }

  @Test
  void aTaskThatMustBeNearAServiceWaitsForIt() {
    Service app = world.run(spec("app", Affinity.near("db")), 2);
    assertThat(world.err(app)).isEqualTo("no suitable node (required neighbor missing on 4 nodes)");

    Service db = world.run(Specs.constrained("db", "node.hostname==b2"), 1);

    assertThat(world.places(db)).containsExactly("b2");
    assertThat(world.places(app)).containsExactly("b2", "b2");
  }

  @Test
  void theOtherServiceKeepsApartAsWell() {
    Service web = world.run(spec("web", Affinity.apart("batch").by(ZONE)), 1);
    String zone = world.places(web).get(0).substring(0, 1);

    Service batch = world.run(Specs.plain("batch"), 3);

    assertThat(world.places(batch)).hasSize(3).noneMatch(node -> node.startsWith(zone));
  }

  @Test
  void aWaitingTaskGetsAPlaceWhenTheOtherServiceMakesRoom() {
    Service batch = world.run(Specs.plain("batch"), 4);
    Service web = world.run(spec("web", Affinity.apart("batch")), 1);
    assertThat(world.err(web)).isEqualTo("no suitable node (tasks to stay apart from on 4 nodes)");

    String left = world.places(batch).get(0);
    world.setDesired(world.task(batch), TaskState.SHUTDOWN);

    assertThat(world.places(web)).containsExactly(left);
  }

  @Test
  void replacementTaskIsPlacedNearTheServicesThatRequireIt() {
    Service db = world.run(Specs.plain("db"), 1);
    Service app = world.run(spec("app", Affinity.near("db")), 1);
    String home = world.places(app).get(0);

    world.setDesired(world.task(db), TaskState.SHUTDOWN);
    world.scale(db, 2);

    assertThat(world.places(db)).containsExactly(home, home);
  }

  @Test
  void servicesThatMustBeNearEachOtherAreTogether() {
    Service app = world.run(spec("app", Affinity.near("cache").by(ZONE)), 2);
    assertThat(world.places(app)).containsExactly("-", "-");

    Service cache = world.run(spec("cache", Affinity.near("app").by(ZONE)), 2);

    assertThat(world.places(cache)).doesNotContain("-");
    String zone = world.places(cache).get(0).substring(0, 1);
    assertThat(world.places(cache)).allMatch(node -> node.startsWith(zone));
    assertThat(world.places(app)).allMatch(node -> node.startsWith(zone));
  }

  @Test
  void aLargestSkewHoldsWhileZonesFillUp() {
    world.edit(
        "b1", node -> node.withDescription(node.description().withResources(Resources.of(1, 0))));
    ServiceSpec spec = Specs.reserving("web", 1, 0).withConstraint("node.hostname!=b2");
    Service web =
        world.run(
            spec.withTask(
                spec.task()
                    .withPlacement(
                        spec.task()
                            .placement()
                            .withTopology(List.of(TopologyLimit.skew(ZONE, 1))))),
            5);

    assertThat(world.spread(web)).containsEntry("a1", 1).containsEntry("a2", 1);
    assertThat(world.spread(web)).containsEntry("b1", 1);
    assertThat(world.err(web)).isEmpty();

    world.edit(
        "b1", node -> node.withDescription(node.description().withResources(Resources.of(2, 0))));
    assertThat(world.places(web)).doesNotContain("-");
  }

  @Test
  void noValueTakesMoreThanItsLimit() {
    Service web = world.run(limited("web", TopologyLimit.replicas(ZONE, 2)), 6);

    assertThat(world.spread(web))
        .containsOnly(
            Map.entry("a1", 1), Map.entry("a2", 1), Map.entry("b1", 1), Map.entry("b2", 1));
    assertThat(world.tasks(web).get(5).status().err())
        .isEqualTo("no suitable node (topology limit reached on 4 nodes)");

    world.node("c1", Map.of("zone", "c"));
    assertThat(world.places(web)).endsWith("c1", "c1");
  }

  @Test
  void aGlobalTaskWaitsUntilItsNodeIsRidOfTheOther() {
    Service load = world.run(Specs.constrained("load", "node.hostname==a1"), 1);
    Service agent = world.service(spec("agent", Affinity.apart("load")));
    world.change(tx -> tx.put(world.pendingOn(agent, "a1")));
    assertThat(world.err(agent)).isEqualTo("tasks to stay apart from on 1 node");

    world.setDesired(world.task(load), TaskState.SHUTDOWN);

    assertThat(world.task(agent).state()).isEqualTo(TaskState.ASSIGNED);
  }

  @Test
  void explanationNamesTheServiceThatViolatesARule() {
    world.run(Specs.constrained("batch", "node.hostname==a1"), 1);
    Service web = world.run(spec("web", Affinity.apart("batch").by(ZONE), Affinity.near("db")), 1);

    assertThat(world.explain(world.task(web)).verdicts())
        .filteredOn(verdict -> verdict.node().hostname().startsWith("a"))
        .allSatisfy(verdict ->
            assertThat(((Verdict.Refused) verdict).refusals())
                .extracting(Verdict.Refusal::text)
                .contains("a task of batch is on node.labels.zone=a"));
  }
}
