package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.sim.SimulatedCluster;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulationOptions;
import io.swarm4j.sim.Users;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests service priorities in a swarm that has no free capacity. */
class PriorityTest {
  private static final Duration WHILE = Duration.ofMinutes(2);

  private final SimSwarm sim = SimSwarm.workers(2);
  private final Services services = sim.services();
  private final double cpus = sim.nodes().get("w1").description().resources().nanoCpus() / 1e9;

  @AfterEach
  void close() {
    sim.close();
  }

  /** Returns a service whose tasks each reserve the given share of a node's CPUs. */
  private ServiceSpec spec(String name, double share, int replicas, int priority) {
    ServiceSpec spec = ServiceSpec.of(name, name).withReplicas(replicas).withPriority(priority);
    return spec.withTask(
        spec.task()
            .withResources(new ResourceRequirements(null, Resources.of(cpus * share, 0), 0)));
  }

  private void run(ServiceSpec spec) {
    services.create(spec);
    sim.converged(spec.name());
  }

  private List<Task> ended(String service) {
    return services.tasks(service).stream().filter(task -> !task.isDesiredAlive()).toList();
  }

  @Test
  void higherPriorityTaskPreemptsALowerOneWhoseStatusNamesTheCause() {
    run(spec("batch", 0.5, 6, 0));

    services.create(spec("web", 0.5, 1, 10));

    sim.converged("web");
    sim.pass(WHILE);
    assertThat(sim.running("batch")).hasSize(5);
    assertThat(ended("batch"))
        .singleElement()
        .satisfies(task ->
            assertThat(task.status().err())
                .isEqualTo("made room for web.1, which has priority 10 over 0"));
    assertThat(ended("batch").get(0).status().marks()).containsExactly(TaskStatus.Mark.PREEMPTED);
  }

  @Test
  void tasksThatNoNodeSuitsDoNotKeepOthersFromTheirTurn() {
    run(spec("batch", 0.5, 6, 0));
    services.create(spec("gpu", 0.5, 20, 10).withConstraint("node.labels.gpu==yes"));
    sim.pass(WHILE);

    services.create(spec("web", 0.5, 1, 10));

    sim.converged("web");
    assertThat(sim.running("batch")).hasSize(5);
  }

  @Test
  void preemptionStopsTheFewestTasksOfTheLowestPriority() {
    run(spec("small", 0.25, 4, 0).withConstraint("node.hostname==w1"));
    run(spec("large", 1, 1, 3).withConstraint("node.hostname==w2"));
    run(spec("low", 1, 1, 1).withConstraint("node.hostname==m1"));

    services.create(spec("web", 1, 1, 10));

    sim.converged("web");
    sim.pass(WHILE);
    assertThat(sim.hosts("web")).containsExactly("m1");
    assertThat(sim.running("small")).hasSize(4);
    assertThat(sim.running("large")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "true, 2", "false, 1", "false, 2"})
  void replacementsOfPreemptedTasksDoNotTakeTheFreedRoom(boolean global, int victims) {
    for (int i = 0; i < victims; i++) {
      ServiceSpec low = spec("low" + i, 0.5, 1, 0).withConstraint("node.hostname==w1");
      run(global ? low.withMode(new ServiceMode.Global()) : low);
    }

    services.create(spec("web", 1, 1, 10).withConstraint("node.hostname==w1"));
    sim.pass(WHILE);

    assertThat(sim.running("web")).hasSize(1);
    assertThat(ended("low0")).hasSize(1);
  }

  @Test
  void norDoesOneThatIsBoundToTheNodeAndHasRules() {
    ServiceMode global = new ServiceMode.Global();
    run(spec("low", 1, 1, 0).withConstraint("node.hostname==w1").withMode(global));
    run(spec("other", 0, 1, 0).withAffinity(Affinity.apart("low")));

    services.create(spec("web", 1, 1, 10).withConstraint("node.hostname==w1").withMode(global));
    sim.pass(WHILE);

    assertThat(sim.running("web")).hasSize(1);
    assertThat(ended("low")).hasSize(1);
  }

  @Test
  void aPriorityThatIsRaisedCountsForTasksThatWaitAlready() {
    run(spec("low", 1, 1, 5).withConstraint("node.hostname==w1"));
    services.create(
        spec("web", 1, 1, 1)
            .withConstraint("node.hostname==w1")
            .withMode(new ServiceMode.Global()));
    sim.pass(WHILE);

    services.update("web", spec -> spec.withPriority(10));
    sim.pass(WHILE);

    assertThat(sim.running("web")).hasSize(1);
    assertThat(ended("low")).hasSize(1);
  }

  @Test
  void taskRequiredByTheWaitingTasksAffinityIsNotPreempted() {
    run(spec("cache", 1, 1, 0));

    services.create(spec("web", 0.5, 1, 10).withAffinity(Affinity.near("cache")));
    sim.pass(WHILE);

    assertThat(ended("cache")).isEmpty();
  }

  @Test
  void nobodyEndsWhereThatWouldMakeNoRoom() {
    run(spec("batch", 0.5, 6, 0));

    services.create(spec("huge", 2, 1, 10));
    services.create(spec("equal", 0.5, 1, 0));
    sim.pass(WHILE);

    assertThat(sim.running("batch")).hasSize(6);
    assertThat(ended("batch")).isEmpty();
  }

  @Test
  void aServiceMissesNoMoreTasksThanItAllows() {
    run(spec("batch", 0.5, 6, 0).withLabels(Map.of("swarm4j.moves.max-missing", "2")));

    services.create(spec("web", 0.5, 4, 10));
    sim.pass(WHILE);

    assertThat(sim.running("web")).hasSize(2);
    assertThat(sim.running("batch")).hasSize(4);
  }

  @Test
  void waitingTaskWithTheHighestPriorityIsPlacedFirst() {
    run(spec("full", 1, 3, 0).withLabels(Map.of("swarm4j.moves.max-missing", "0")));
    for (int priority : new int[] {1, 3, 2}) {
      services.create(spec("p" + priority, 1, 1, priority));
    }
    sim.pass(WHILE);
    assertThat(sim.running("full")).hasSize(3);

    services.scale("full", 2);
    sim.pass(WHILE);

    assertThat(sim.running("p3")).hasSize(1);
    assertThat(sim.running("full")).hasSize(2);
  }

  @Test
  void aNewLeaderWaitsForTheTasksThatEndAlready() {
    SimulatedImage slow = SimulatedImage.builder().stopDelay(Duration.ofMinutes(1)).build();
    ServiceSpec spec = spec("batch", 0.5, 6, 0);
    ServiceSpec batch =
        spec.withTask(
            spec.task().withContainer(spec.task().container().withStopGracePeriod(WHILE)));
    try (SimulatedCluster cluster =
        SimulatedCluster.start(
            SimulationOptions.builder()
                .workers(2)
                .nodeResources(Resources.of(cpus, 0))
                .image("batch", slow)
                .build())) {
      Users.create(cluster, batch.withLabels(Map.of("swarm4j.moves.max-missing", "6")));
      cluster.pass(WHILE);
      Users.create(cluster, spec("web", 0.5, 1, 10));
      cluster.pass(Duration.ofSeconds(1));

      cluster.deposeLeader();
      cluster.pass(Duration.ofSeconds(20));

      assertThat(cluster.view().tasksOf(cluster.view().serviceNamed("batch").id()))
          .filteredOn(task -> !task.isDesiredAlive())
          .hasSize(1);
      cluster.pass(WHILE);
      assertThat(cluster.view().tasksOf(cluster.view().serviceNamed("web").id()))
          .allMatch(task -> task.state() == TaskState.RUNNING);
    }
  }
}
