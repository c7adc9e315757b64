package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** Checks that a slot's next task returns to the node that holds its volume data. */
class LocalDataTest {
  private static final Duration TO_BE_DOWN = Duration.ofMinutes(1);

  private static final Map<String, String> CACHE = Map.of("swarm4j.moves.local-data", "prefers");

  private final SimSwarm sim = SimSwarm.workers(4);

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void theNextTaskOfASlotRunsWhereTheLastOneHasLeftItsData() {
    run(db(3).withLabels(CACHE));
    Map<String, String> before = places();

    // Pausing m1 makes other nodes the emptier choice at times.
    sim.nodes().availability("m1", Availability.PAUSE);
    for (int i = 0; i < 3; i++) {
      sim.crash(sim.running("db").get(i), 1);
      sim.pass(LONG);
    }
    sim.services().update("db", spec -> spec.withImage("db:2"));
    sim.pass(LONG);
    assertThat(places()).isEqualTo(before);
    sim.services().update("db", spec -> spec.withReplicas(1));
    sim.pass(LONG);
    sim.services().update("db", spec -> spec.withReplicas(3));
    sim.pass(LONG);

    assertThat(places()).isEqualTo(before);
  }

  @Test
  void aTaskWaitsAndNamesVolumeAndNodeUntilTheNodeReturnsOrTheVolumeIsReleased() {
    run(db(1));
    Task task = sim.running("db").get(0);
    String home = sim.host(task);

    sim.nodes().availability(home, Availability.DRAIN);
    sim.pass(Duration.ofMinutes(9));
    assertThat(sim.running("db")).extracting(Task::id).containsExactly(task.id());
    sim.pass(Duration.ofMinutes(2));
    assertThat(sim.running("db")).isEmpty();
    assertThat(sim.wanted("db"))
        .singleElement()
        .matches(waiting -> waiting.state() == TaskState.PENDING)
        .extracting(waiting -> waiting.status().err())
        .asString()
        .startsWith("volume data of db.1 is on node " + home + ": ");

    sim.nodes().availability(home, Availability.ACTIVE);
    sim.pass(LONG);
    assertThat(sim.hosts("db")).containsExactly(home);

    sim.nodes().halt(home);
    sim.pass(TO_BE_DOWN);
    assertThat(sim.running("db")).isEmpty();
    sim.nodes().remove(home, true);
    sim.pass(LONG);
    assertThat(sim.running("db")).isEmpty();
    sim.swarm.volumes().release("data");
    sim.pass(LONG);
    assertThat(sim.running("db")).hasSize(1);
    assertThat(sim.hosts("db")).doesNotContain(home);
  }

  @Test
  void aCacheWhoseNodeIsLostStartsElsewhere() {
    run(db(1).withLabels(CACHE));
    String home = sim.hosts("db").iterator().next();

    sim.nodes().halt(home);
    sim.pass(TO_BE_DOWN);

    assertThat(sim.running("db")).hasSize(1);
    assertThat(sim.hosts("db")).doesNotContain(home);
  }

  @Test
  @Timeout(
      value = 60,
      threadMode = ThreadMode.SEPARATE_THREAD) // A bug could keep the leader busy forever.
  void severalThatWaitForOneNodeUnderARuleTowardsOthersAreNotTriedAgainUntilSomethingChanges() {
    run(
        db(2)
            .withConstraint("node.hostname==w1")
            .withAffinity(Affinity.apart("web"))
            .withLabels(Map.of("swarm4j.moves.local-data", "requires")));

    sim.nodes().availability("w1", Availability.DRAIN);
    sim.pass(Duration.ofMinutes(9));
    assertThat(sim.running("db")).hasSize(2);
    sim.nodes().availability("w1", Availability.ACTIVE);
    sim.pass(LONG);

    assertThat(sim.wanted("db")).hasSize(2).allMatch(task -> task.state() == TaskState.RUNNING);
  }

  private static ServiceSpec db(int replicas) {
    ServiceSpec spec = ServiceSpec.of("db", "db:1").withReplicas(replicas);
    Placement workers = Placement.constrained("node.role==worker");
    return spec.withTask(
        spec.task()
            .withPlacement(workers)
            .withContainer(
                spec.task().container().withMounts(List.of(Mount.volume("data", "/data")))));
  }

  private void run(ServiceSpec spec) {
    sim.services().create(spec);
    sim.converged(spec.name());
  }

  private Map<String, String> places() {
    Map<String, String> places = new TreeMap<>();
    sim.running("db").forEach(task -> places.put(task.slot().toString(), sim.host(task)));
    return places;
  }
}
