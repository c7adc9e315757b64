package io.swarm4j;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription.Images;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.scheduler.Filter;
import io.swarm4j.scheduler.NodeUsage;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.sim.Users;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A filter that does not opt in to evict tasks moves a task only if that does no harm. */
class FilterWithoutEvictionTest {
  private static final ServiceSpec APP = ServiceSpec.of("app", "app:1");

  /** Gives two seats on each node that has the label {@code open}. */
  private static final class Open implements Filter {
    @Override
    public String name() {
      return "open";
    }

    @Override
    public boolean accepts(ServiceSpec spec, Node node) {
      return node.spec().labels().containsKey("open");
    }

    @Override
    public boolean hasRoom(ServiceSpec spec, NodeUsage usage) {
      return usage.tasksOfService() < 2;
    }
  }

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .workers(2)
          .placement(PlacementOptions.builder().filter(new Open()).build())
          .start();

  @AfterEach
  void close() {
    sim.close();
  }

  private void open(String node, boolean isOpen) {
    Users.node(
        sim.cluster(), node, spec -> spec.withLabels(isOpen ? Map.of("open", "1") : Map.of()));
    sim.pass(ofMinutes(1));
  }

  private TaskId startOnFirstWorker(ServiceSpec spec) {
    open("w1", true);
    sim.swarm().services().create(spec);
    sim.awaitConverged("app");
    return sim.running("app").get(0).id();
  }

  private List<String> nodes() {
    return sim.running("app").stream().map(task -> sim.cluster().machineOf(task.nodeId())).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"prefers", "requires", "bind", "global"})
  void aTaskThatCannotMoveWithoutHarmStaysWithOneWarning(String kind) {
    TaskId task =
        startOnFirstWorker(
            switch (kind) {
              case "global" -> APP.withMode(new ServiceMode.Global());
              case "bind" ->
                  APP.withTask(
                      APP.task()
                          .withContainer(
                              APP.task()
                                  .container()
                                  .withMounts(List.of(Mount.bind("/srv", "/data")))));
              default ->
                  APP.withVolume("data", "/data").withLabel("swarm4j.moves.local-data", kind);
            });
    open("w2", true);

    try (LoggedWarnings log = new LoggedWarnings()) {
      open("w1", false);
      sim.pass(ofMinutes(15));
      assertThat(log.warnings())
          .singleElement()
          .asString()
          .contains("w1", "filter open", "Filter.evictsTasks");
    }
    sim.cluster().deposeLeader();
    sim.pass(ofMinutes(15));

    sim.awaitConverged("app");
    assertThat(sim.running("app")).extracting(Task::id).contains(task);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTaskWithoutDataLeavesOnlyWhenAnotherNodeTakesIt(boolean atOnce) {
    TaskId task =
        startOnFirstWorker(
            atOnce ? APP.withLabel("swarm4j.moves.on-placement-change", "at-once") : APP);
    open("w1", false);
    sim.pass(ofMinutes(15));
    assertThat(sim.swarm().services().tasks("app")).extracting(Task::id).containsExactly(task);

    open("w2", true);

    assertThat(nodes()).containsExactly("w2");
  }

  @Test
  void onlyAsManyTasksLeaveAsTheOtherNodesHaveRoomFor() {
    startOnFirstWorker(APP.withReplicas(2));
    open("w2", true);
    sim.swarm().services().scale("app", 3);

    open("w1", false);
    sim.pass(ofMinutes(15));

    sim.awaitConverged("app");
    assertThat(nodes()).containsExactlyInAnyOrder("w1", "w2", "w2");
  }

  @Test
  void aGlobalTaskIsUpdatedWhenItsNodeIsAcceptedAgain() {
    TaskId task = startOnFirstWorker(APP.withMode(new ServiceMode.Global()));
    open("w2", true);
    open("w1", false);
    sim.swarm().services().update("app", spec -> spec.withEnv("V", "2"));
    sim.pass(ofMinutes(15));
    assertThat(sim.swarm().services().get("app").updateStatus().state())
        .isEqualTo(UpdateStatus.State.COMPLETED);
    assertThat(sim.running("app")).extracting(Task::id).contains(task);

    open("w1", true);

    sim.awaitConverged("app");
    assertThat(sim.running("app")).extracting(Task::id).hasSize(2).doesNotContain(task);
  }

  @Test
  void aGlobalServiceIsChargedOnlyForTheAcceptedNodes() {
    open("w1", true);
    Swarm tenant =
        sim.swarm().scopes().create("acme", ScopeQuota.NONE.with(ScopeQuota.Resource.TASKS, 1));
    ServiceSpec global = APP.withMode(new ServiceMode.Global());

    tenant.services().create(global);

    assertThat(tenant.services().await("app", ofMinutes(1)).isConverged()).isTrue();
    assertThatThrownBy(() -> tenant.services().create(global.withName("second")))
        .hasMessageContaining("quota");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAcceptedNodePullsAnImageThatOnlyRejectedNodesHave(boolean isGlobal) {
    SimulatedRuntime runtime = sim.cluster().runtime("w1");
    runtime.describeAs(runtime.describe().withImages(new Images(List.of(), true)));

    startOnFirstWorker(isGlobal ? APP.withMode(new ServiceMode.Global()) : APP);

    assertThat(nodes()).containsExactly("w1");
  }
}
