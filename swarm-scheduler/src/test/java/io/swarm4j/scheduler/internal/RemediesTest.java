package io.swarm4j.scheduler.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.PlacementBuilder;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.scheduler.Remedy;
import io.swarm4j.scheduler.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the reasons that each node gives for rejecting a task, and the suggested remedies. */
class RemediesTest {
  private static final long GIB = World.GIB;

  private final World world = new World();

  private List<String> objections(Service service, String node) {
    return world.explain(world.task(service)).verdicts().stream()
        .filter(verdict -> verdict.node().hostname().equals(node))
        .flatMap(verdict -> ((Verdict.Refused) verdict).refusals().stream())
        .map(Verdict.Refusal::text)
        .toList();
  }

  private List<String> remedies(Service service) {
    int last = world.tasks(service).size() - 1;
    return world.explain(world.tasks(service).get(last)).remedies().stream()
        .map(Remedy::text)
        .toList();
  }

  @Test
  void theNodeThatComesClosestIsTheRemedyForALackOfMemory() {
    world.node("n1", Map.of(), Resources.of(8, 16 * GIB));
    world.node("n4", Map.of(), Resources.of(8, 61 * GIB));

    Service big = world.run(Specs.reserving("big", 1, 100 * GIB), 1);

    assertThat(objections(big, "n4")).containsExactly("needs 100 GiB of memory, 61 GiB free");
    assertThat(remedies(big)).containsExactly("reserve 61 GiB instead of 100 GiB of memory");
  }

  @Test
  void theSmallestChangeComesFirstAndThreeAreEnough() {
    world.node("full", Map.of("disk", "ssd"), Resources.of(1, 8 * GIB));
    world.node("plain", Map.of(), Resources.of(8, 8 * GIB));
    world.node("paused", Map.of("disk", "ssd"), Resources.of(8, 8 * GIB));
    world.node("both", Map.of(), Resources.of(1, 8 * GIB));
    world.availability("paused", Availability.PAUSE);
    world.availability("both", Availability.DRAIN);
    ServiceSpec spec = Specs.reserving("web", 2, 0).withConstraint("node.labels.disk==ssd");

    Service web = world.run(spec, 1);

    assertThat(objections(web, "both"))
        .containsExactly(
            "is drained", "needs 2 CPUs, 1 CPU free", "needs node.labels.disk==ssd, has none");
    assertThat(remedies(web))
        .containsExactly(
            "make paused active",
            "give plain the label disk=ssd",
            "reserve 1 CPU instead of 2 CPUs");
  }

  @Test
  void aRemedyGivesTheTaskItsPlace() {
    world.node("a", Map.of("disk", "hdd"));
    Service web = world.run(Specs.constrained("web", "node.labels.disk==ssd"), 1);
    assertThat(remedies(web)).containsExactly("give a the label disk=ssd");

    world.edit("a", node -> node.withSpec(node.spec().withLabels(Map.of("disk", "ssd"))));

    assertThat(world.places(web)).containsExactly("a");
    assertThat(remedies(web)).isEmpty();
  }

  @Test
  void ofNodesThatAreAlikeTheFirstByNameIsToBeChanged() {
    world.node("b", Map.of("disk", "hdd"));
    world.node("c", Map.of("disk", "tape"));
    world.node("a", Map.of("disk", "hdd"));

    Service web = world.run(Specs.constrained("web", "node.labels.disk==ssd"), 1);

    assertThat(remedies(web)).containsExactly("give a the label disk=ssd");
    assertThat(objections(web, "a")).containsExactly("needs node.labels.disk==ssd, has hdd");
    assertThat(objections(web, "b")).isEqualTo(objections(web, "a"));
    assertThat(objections(web, "c")).containsExactly("needs node.labels.disk==ssd, has tape");
  }

  @Test
  void limitsAndNeighborsAreNamedWithTheirNumbers() {
    world.node("a", Map.of("zone", "a"));
    Service two =
        world.run(Specs.placed("two", PlacementBuilder.builder().maxReplicasPerNode(2).build()), 3);
    assertThat(remedies(two)).containsExactly("allow 3 replicas per node");

    Service zone =
        world.run(
            Specs.plain("zone").withTopology(TopologyLimit.replicas("node.labels.zone", 1)), 2);
    assertThat(remedies(zone)).containsExactly("allow replicas=2 by node.labels.zone");

    Service near = world.run(Specs.plain("near").withAffinity(Affinity.near("db")), 1);
    assertThat(objections(near, "a")).containsExactly("must be near db, which has no task yet");
    assertThat(remedies(near)).containsExactly("run a task of db");

    Service port = world.run(Specs.hostPort("port", 8080), 2);
    assertThat(remedies(port)).containsExactly("publish a port other than 8080");
  }
}
