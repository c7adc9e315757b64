package io.swarm4j;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.Users;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that concerns a restarting node waits for that node, and says so. */
class RestartingHomeTest {
  private static final InjectedFault RESTART = InjectedFault.restartInPlace("w1", ofMinutes(3));
  private static final ServiceSpec APP = ServiceSpec.of("app", "app:1");
  private static final ServiceSpec DB =
      APP.withTask(
              APP.task()
                  .withContainer(
                      APP.task().container().withMounts(List.of(Mount.volume("data", "/data")))))
          .withLabel("swarm4j.moves.local-data", "prefers");

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .workers(1)
          .image(
              "app",
              SimulatedImage.builder().prepareDelay(ofSeconds(2)).stopDelay(ofSeconds(2)).build())
          .image("job", SimulatedImage.exits(ofSeconds(1), 0))
          .start();
  private final Services services = sim.swarm().services();

  @AfterEach
  void close() {
    sim.close();
  }

  private void setAvailability(String node, Availability availability) {
    Users.node(sim.cluster(), node, spec -> spec.withAvailability(availability));
    sim.pass(ofSeconds(1));
  }

  private void startOnWorker(ServiceSpec spec) {
    setAvailability("m1", Availability.PAUSE);
    services.create(spec);
    sim.awaitConverged(spec.name());
    setAvailability("m1", Availability.ACTIVE);
  }

  private void beginRestart() {
    RESTART.begin(sim.cluster());
    sim.pass(ofSeconds(1));
  }

  private void replace(String how, ServiceSpec spec) {
    switch (how) {
      case "update" -> services.update("app", old -> old.withEnv("V", "2"));
      case "drain" -> setAvailability("w1", Availability.DRAIN);
      case "scale" -> {
        services.update("app", old -> old.withReplicas(0));
        services.update("app", old -> old.withReplicas(1));
      }
      default -> {
        services.remove("app");
        services.create(spec);
      }
    }
  }

  private List<TaskId> runningOn(String machine) {
    return sim.cluster().runtime(machine).runningTasks();
  }

  @ParameterizedTest
  @CsvSource({"update, w1", "scale, w1", "recreate, w1", "drain, m1"})
  void aCacheStartsNeitherEmptyNorTwice(String how, String finalNode) {
    // The node has room for only one such task.
    ServiceSpec spec =
        DB.withTask(DB.task().withResources(new ResourceRequirements(null, Resources.of(3, 0), 0)));
    startOnWorker(spec);
    TaskId old = runningOn("w1").get(0);
    beginRestart();

    replace(how, spec);
    sim.pass(ofSeconds(80));
    sim.cluster().deposeLeader();
    sim.pass(ofSeconds(80));

    assertThat(runningOn("m1")).isEmpty();
    assertThat(services.explain("app").toString()).contains("w1", "is restarting");
    RESTART.end(sim.cluster());
    assertThat(
            sim.cluster()
                .await(() -> runningOn("w1").size() + runningOn("m1").size() > 1, ofMinutes(1)))
        .isFalse();
    assertThat(runningOn(finalNode)).hasSize(1).doesNotContain(old);
  }

  @ParameterizedTest
  @ValueSource(strings = {"update", "scale", "recreate", "drain"})
  void theTaskMovesWhenTheWaitIsOver(String how) {
    startOnWorker(DB);
    beginRestart();

    replace(how, DB);
    sim.pass(ofSeconds(200));

    assertThat(runningOn("m1")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "START_FIRST, port, false",
    "START_FIRST, port, true",
    "STOP_FIRST, port, false",
    "STOP_FIRST, port, true",
    "START_FIRST, network, true"
  })
  void anUpdateKeepsTheTasksToWhichTheNodeSendsTraffic(
      UpdateOrder order, String path, boolean isUnderWay) {
    ServiceSpec spec = APP.withEndpoint(EndpointSpec.publish(PortSpec.ingress(8080, 80)));
    if (path.equals("network")) {
      sim.swarm().networks().create(NetworkSpec.overlay("back"));
      spec = APP.withTask(APP.task().withNetworks(List.of(NetworkAttachmentSpec.of("back"))));
      startOnWorker(spec.withName("client"));
    }
    services.create(
        spec.withReplicas(2)
            .withConstraint("node.role==manager")
            .withUpdate(
                UpdatePolicy.builder().order(order).progressDeadline(ofSeconds(30)).build()));
    sim.awaitConverged("app");
    List<TaskId> old = runningOn("m1");

    sim.faults().at(ofSeconds(isUnderWay ? 2 : 0), RESTART);
    sim.pass(ofSeconds(1));
    replace("update", spec);
    sim.pass(ofSeconds(149));

    assertThat(runningOn("m1")).containsAll(old);
    assertThat(services.explain("app").toString()).contains("node w1 is restarting");
    RESTART.end(sim.cluster());
    assertThat(sim.awaitConverged("app").updateStatus().state())
        .isEqualTo(UpdateStatus.State.COMPLETED);
  }

  @Test
  void anUpdateThatDoesNotConcernTheNodeContinues() {
    startOnWorker(APP.withName("other"));
    beginRestart();
    services.create(APP);
    sim.awaitConverged("app");

    replace("update", APP);

    assertThat(services.await("app", ofSeconds(30))).isInstanceOf(Convergence.Converged.class);
  }

  @ParameterizedTest
  @CsvSource({"true, 2 completed", "false, 1 completed"})
  void aGlobalJobWaitsUntilTheNodeIsBackOrDown(boolean returns, String result) {
    beginRestart();

    services.create(ServiceSpec.of("sweep", "job:1").withMode(new ServiceMode.GlobalJob()));
    sim.pass(ofMinutes(2));

    assertThat(services.explain("sweep").toString()).contains("w1 is restarting");
    if (returns) {
      RESTART.end(sim.cluster());
    }
    assertThat(sim.awaitConverged("sweep").job().latest().message()).isEqualTo(result);
  }

  @Test
  void aRenamedNodeKeepsItsTaskAndItsVolume() {
    startOnWorker(DB);
    List<TaskId> tasks = runningOn("w1");

    sim.faults().now(InjectedFault.rename("w1", "db1")).during(ofSeconds(0), ofSeconds(5), RESTART);
    sim.pass(ofMinutes(1));

    assertThat(runningOn("w1")).isEqualTo(tasks);
    assertThat(sim.swarm().volumes().get("data").qualifiedName()).isEqualTo("data@db1");
  }
}
