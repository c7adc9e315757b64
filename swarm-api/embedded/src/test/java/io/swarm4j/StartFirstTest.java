package io.swarm4j;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Convergence.Converged;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Placement;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a start-first update keeps the old task serving until the new task is ready. */
class StartFirstTest {
  private static final Duration LISTENS_AFTER = ofSeconds(6);
  private static final Duration STEP = ofMillis(100);
  private static final long GIB = 1L << 30;
  private static final UpdatePolicy START_FIRST =
      UpdatePolicy.builder().order(UpdateOrder.START_FIRST).build();

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder().workers(2).nodeResources(Resources.of(4, 4 * GIB)).start();
  private final Swarm swarm = sim.swarm();
  private final Services services = swarm.services();
  private final Map<TaskId, Duration> started = new HashMap<>();

  @AfterEach
  void close() {
    sim.close();
  }

  private static ServiceSpec web(boolean global) {
    ServiceSpec spec =
        ServiceSpec.of("web", "late:1")
            .withEnv(SimulatedImage.LISTEN_DELAY, LISTENS_AFTER.toString())
            .withPort(8080, 80)
            .withUpdate(START_FIRST)
            .withRollback(START_FIRST);
    return global ? spec.withMode(new ServiceMode.Global()) : spec;
  }

  private static ServiceSpec on(String node, ServiceSpec spec) {
    return spec.withTask(
        spec.task().withPlacement(Placement.constrained("node.hostname==" + node)));
  }

  /**
   * Advances the time, and returns the lowest number of tasks that were listening at any moment.
   */
  private int fewestListening(Duration span) {
    int fewest = Integer.MAX_VALUE;
    for (long i = 0; i < span.dividedBy(STEP); i++) {
      sim.pass(STEP);
      int listening = 0;
      for (String machine : sim.cluster().machines()) {
        for (TaskId task : sim.cluster().runtime(machine).runningTasks()) {
          Duration since = started.computeIfAbsent(task, any -> sim.elapsed().minus(STEP));
          listening += sim.elapsed().minus(since).compareTo(LISTENS_AFTER) >= 0 ? 1 : 0;
        }
      }
      fewest = Math.min(fewest, listening);
    }
    return fewest;
  }

  private List<TaskId> run(ServiceSpec spec) {
    services.create(spec);
    fewestListening(ofSeconds(10));
    sim.awaitConverged("web");
    return running();
  }

  private List<TaskId> running() {
    return sim.running("web").stream().map(Task::id).toList();
  }

  private void assertReplaced(List<TaskId> old) {
    assertThat(services.await("web", ofMinutes(5))).isInstanceOf(Converged.class);
    assertThat(running()).hasSameSizeAs(old).doesNotContainAnyElementsOf(old);
  }

  @ParameterizedTest
  @CsvSource({
    "update, false",
    "update, true",
    "force, false",
    "force, true",
    "rollback, false",
    "rollback, true",
    "constraint, false",
    "constraint, true",
    "constraint and image, false",
    "constraint and image, true"
  })
  void theOldTaskServesUntilTheNewOneListens(String change, boolean global) {
    List<TaskId> old = run(on("w1", web(global)));
    switch (change) {
      case "update" -> services.update("web", spec -> spec.withImage("late:2"));
      case "force" -> services.update("web", spec -> spec.withTask(spec.task().withForceUpdate(1)));
      case "constraint" -> services.update("web", spec -> on("w2", spec));
      case "constraint and image" ->
          services.update("web", spec -> on("w2", spec.withImage("late:2")));
      default -> {
        services.update("web", spec -> spec.withImage("late:2"));
        fewestListening(ofSeconds(30));
        old = running();
        services.rollback("web");
      }
    }

    assertThat(fewestListening(ofSeconds(30))).isEqualTo(1);
    assertReplaced(old);
  }

  @Test
  void aDrainedTaskServesUntilItsSuccessorListens() {
    List<TaskId> old = run(web(false));

    String node = sim.cluster().machineOf(sim.running("web").get(0).nodeId());
    swarm.nodes().availability(node, Availability.DRAIN);

    assertThat(fewestListening(ofSeconds(30))).isEqualTo(1);
    assertReplaced(old);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTaskServesUntilItsSuccessorListensWhenItsNodeLosesALabel(boolean global) {
    swarm.nodes().update("w1", node -> node.withLabels(Map.of("role", "edge")));
    List<TaskId> old = run(web(global).withConstraint("node.labels.role==edge"));

    swarm.nodes().update("w2", node -> node.withLabels(Map.of("role", "edge")));
    swarm.nodes().update("w1", node -> node.withLabels(Map.of()));

    assertThat(fewestListening(ofSeconds(30))).isEqualTo(1);
    assertReplaced(old);
  }

  @Test
  void aGlobalTaskEndsAtOnceWhereNoOtherNodeIsAllowed() {
    run(on("w1", web(true)));

    services.update("web", spec -> on("nowhere", spec));
    sim.pass(ofSeconds(1));

    assertThat(sim.cluster().runningTasks()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReleaseThatNeverListensReplacesNoTask(boolean global) {
    List<TaskId> old = run(web(global));

    services.update("web", spec -> spec.withEnv(SimulatedImage.LISTEN_DELAY, "P9D"));

    assertThat(services.await("web", ofMinutes(5)))
        .asString()
        .contains("does not listen on port 80");
    assertThat(running()).isEqualTo(old);
    assertThat(services.get("web").updateStatus().state()).isEqualTo(UpdateStatus.State.UPDATING);
  }

  @ParameterizedTest
  @CsvSource({
    "room, false",
    "room, true",
    "port, false",
    "port, true",
    "limit per node, false",
    "fixed address, false",
    "last address, false",
    "last address, true"
  })
  void whereASecondTaskLacksAnythingTheOldOneStopsFirst(String lack, boolean global) {
    List<TaskId> old = run(lacking(lack, on("w1", web(global))));

    services.update("web", spec -> spec.withImage("late:2"));

    assertReplaced(old);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fixed address", "last address"})
  void aDrainHandsTheAddressOverAtOnce(String lack) {
    List<TaskId> old = run(lacking(lack, web(false)));

    String node = sim.cluster().machineOf(sim.running("web").get(0).nodeId());
    swarm.nodes().availability(node, Availability.DRAIN);
    sim.pass(ofSeconds(10));

    assertThat(running()).doesNotContainAnyElementsOf(old);
    assertReplaced(old);
  }

  @Test
  void aGlobalServiceThatMovesHandsItsLastAddressOver() {
    List<TaskId> old = run(lacking("last address", on("w1", web(true))));

    services.update("web", spec -> on("w2", spec));

    assertReplaced(old);
  }

  private ServiceSpec lacking(String lack, ServiceSpec spec) {
    return switch (lack) {
      case "room" ->
          spec.withTask(
              spec.task()
                  .withResources(new ResourceRequirements(null, Resources.of(0, 3 * GIB), 0)));
      case "port" -> spec.withEndpoint(EndpointSpec.publish(PortSpec.host(8080, 80)));
      case "limit per node" ->
          spec.withTask(
              spec.task().withPlacement(spec.task().placement().withMaxReplicasPerNode(1)));
      case "fixed address" -> {
        network("192.168.7.0/24");
        Ip fixed = Ip.parse("192.168.7.7");
        yield spec.withTask(
            spec.task().withNetworks(List.of(new NetworkAttachmentSpec("back", List.of(), fixed))));
      }
      default -> {
        // The subnet fits a gateway, two virtual addresses and three tasks.
        network("192.168.7.0/29");
        services.create(ServiceSpec.of("filler", "filler").withReplicas(2).withNetwork("back"));
        sim.awaitConverged("filler");
        yield spec.withNetwork("back");
      }
    };
  }

  private void network(String subnet) {
    swarm
        .networks()
        .create(NetworkSpec.overlay("back").withPools(List.of(NetworkSpec.IpPool.of(subnet))));
  }
}
