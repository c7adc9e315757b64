package io.swarm4j;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.scheduler.Filter;
import io.swarm4j.scheduler.NodeUsage;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.Users;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A custom filter holds for every kind of service, during updates, and for running tasks. */
class CustomFiltersTest {
  private static final ServiceSpec LICENSED =
      ServiceSpec.of("cad", "cad:1").withLabels(Map.of("licence", "a"));

  /** Gives one seat on each ready node that has the licence that the service names. */
  private static final class Licence implements Filter {
    @Override
    public String name() {
      return "licence";
    }

    @Override
    public boolean evictsTasks() {
      return true;
    }

    @Override
    public boolean accepts(ServiceSpec spec, Node node) {
      String licence = node.spec().labels().getOrDefault("licence", "");
      if (licence.equals("unreadable")) {
        throw new IllegalStateException("the licence cannot be read");
      }
      return node.isSchedulable() && licence.equals(spec.labels().get("licence"));
    }

    @Override
    public boolean hasRoom(ServiceSpec spec, NodeUsage usage) {
      return usage.tasksOfService() < 1;
    }
  }

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .workers(2)
          .image(
              "cad",
              SimulatedImage.builder().startDelay(ofSeconds(1)).stopDelay(ofSeconds(1)).build())
          .placement(PlacementOptions.builder().filter(new Licence()).build())
          .start();

  @AfterEach
  void close() {
    sim.close();
  }

  private void license(String node, String licence) {
    Users.node(sim.cluster(), node, spec -> spec.withLabels(Map.of("licence", licence)));
    sim.pass(ofSeconds(30));
  }

  private void startOnFirstWorker(boolean isGlobal) {
    license("w1", "a");
    sim.swarm()
        .services()
        .create(isGlobal ? LICENSED.withMode(new ServiceMode.Global()) : LICENSED);
    sim.awaitConverged("cad");
    assertThat(nodes()).containsExactly("w1");
  }

  private List<String> nodes() {
    return sim.swarm().services().tasks("cad").stream()
        .filter(Task::isDesiredAlive)
        .map(task -> sim.cluster().machineOf(task.nodeId()))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTaskLeavesANodeThatTheFilterNoLongerAccepts(boolean isGlobal) {
    startOnFirstWorker(isGlobal);

    license("w2", "a");
    license("w1", "b");

    sim.awaitConverged("cad");
    assertThat(nodes()).containsExactly("w2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTaskMovesWhenAServiceLabelChangesTheFiltersResult(boolean isGlobal) {
    startOnFirstWorker(isGlobal);
    license("w2", "b");

    sim.swarm().services().update("cad", spec -> spec.withLabels(Map.of("licence", "b")));

    sim.awaitConverged("cad");
    assertThat(nodes()).containsExactly("w2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void neitherAnElectionNorAnExceptionOfTheFilterStopsATask(boolean isGlobal) {
    startOnFirstWorker(isGlobal);
    TaskId task = sim.running("cad").get(0).id();
    license("w2", "a");

    sim.cluster().deposeLeader();
    sim.pass(ofSeconds(30));
    license("w1", "unreadable");

    assertThat(sim.running("cad")).extracting(Task::id).contains(task);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aStartFirstUpdateKeepsTheFiltersLimit(boolean isGlobal, boolean hasSecondSeat) {
    startOnFirstWorker(isGlobal);
    license("w2", hasSecondSeat ? "a" : "b");
    // The second worker is busier, so the scheduler would prefer the first one.
    sim.swarm().services().create(LICENSED.withName("other").withConstraint("node.hostname==w2"));
    UpdatePolicy startFirst = UpdatePolicy.builder().order(UpdateOrder.START_FIRST).build();

    sim.swarm().services().update("cad", spec -> spec.withUpdate(startFirst).withEnv("V", "2"));

    assertThat(sim.cluster().await(() -> sim.cluster().runtime("w1").running() > 1, ofSeconds(60)))
        .isFalse();
    assertThat(sim.awaitConverged("cad").updateStatus().state())
        .isEqualTo(UpdateStatus.State.COMPLETED);
  }

  @Test
  void anUpdateThatTheFilterRejectsEverywhereStopsNoTask() {
    startOnFirstWorker(false);

    sim.swarm()
        .services()
        .update("cad", spec -> spec.withLabels(Map.of("licence", "b")).withEnv("V", "2"));
    sim.pass(ofMinutes(30));

    assertThat(nodes()).containsExactly("w1");
    assertThat(sim.cluster().view().serviceNamed("cad").updateStatus().message())
        .contains("no active node satisfies");
  }

  @Test
  void aGlobalJobSkipsTheRejectedNodes() {
    license("w1", "a");

    sim.swarm().services().create(LICENSED.withMode(new ServiceMode.GlobalJob()));

    assertThat(nodes()).containsExactly("w1");
  }

  @Test
  void aGlobalServiceWithoutANodeNamesTheFilter() {
    sim.swarm().services().create(LICENSED.withMode(new ServiceMode.Global()));

    assertThat(sim.swarm().services().await("cad", ofSeconds(5)).toString())
        .contains("w1 is rejected by the filter licence");
  }
}
