package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.NodeOptions;
import io.swarm4j.Swarm;
import io.swarm4j.agent.Container;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheckBuilder;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.store.View;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that process tasks move between nodes without downtime. Each task records its start and
 * its exit in a journal.
 */
@Timeout(60)
@Tag("slow")
class MovingProcessesTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final String NOTE_LIFE =
      "trap 'echo down >>$JOURNAL; exit 0' TERM; echo up >>$JOURNAL; touch up; sleep 1000 & wait";
  private static final String ADD_ROW =
      "cd $SWARM_VOLUMES_DIR/data; echo row >>rows; wc -l <rows >>$JOURNAL; touch $HOME/up;"
          + " exec sleep 1000";
  private static final HealthCheck IS_UP =
      HealthCheckBuilder.builder()
          .probe(new HealthCheck.Probe.Exec(List.of("test", "-e", "up")))
          .interval(Duration.ofMillis(50))
          .retries(1000)
          .build();

  @TempDir Path dir;

  /** Completed by the test to end the simulated pull of new images. */
  private final CompletableFuture<Void> pulled = new CompletableFuture<>();

  private Swarm swarm;

  private void start(int workers) {
    swarm =
        Swarm.builder()
            .workers(workers)
            .network(false)
            .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMillis(300)))
            .runtime((node, time, loop) ->
                new Pulling(ProcessRuntime.builder(time, dir.resolve(node.name())).build()))
            .start();
    swarm.nodes().availability("m1", Availability.DRAIN);
  }

  @AfterEach
  void close() {
    swarm.close();
  }

  /**
   * A process runtime that simulates an image pull. Preparing a task of a new release waits for
   * {@link #pulled}.
   */
  private final class Pulling implements Runtime {
    private final Runtime runtime;

    Pulling(Runtime runtime) {
      this.runtime = runtime;
    }

    @Override
    public NodeDescription describe() {
      return runtime.describe();
    }

    @Override
    public Container create(TaskContext task) {
      Container container = runtime.create(task);
      if (!task.env().containsKey("RELEASE")) {
        return container;
      }
      return (Container)
          Proxy.newProxyInstance(
              Container.class.getClassLoader(),
              new Class<?>[] {Container.class},
              (proxy, method, args) ->
                  method.getName().equals("prepare")
                      ? pulled.thenCompose(done -> container.prepare())
                      : method.invoke(container, args));
    }

    @Override
    public CompletionStage<List<Container>> recover() {
      return runtime.recover();
    }

    @Override
    public void close() {
      runtime.close();
    }
  }

  private ServiceSpec processes(String name, String script) {
    ContainerSpec shell =
        ContainerSpec.of("process")
            .withCommand(List.of("sh", "-c", script))
            .withHealth(IS_UP)
            .withEnv(Map.of("JOURNAL", dir.resolve(name).toString()));
    ServiceSpec spec = ServiceSpec.of(name, "process");
    return spec.withTask(spec.task().withContainer(shell));
  }

  private void run(ServiceSpec spec) {
    swarm.services().create(spec);
    converged(spec.name());
  }

  private void converged(String service) {
    assertThat(swarm.services().await(service, LONG).isConverged()).isTrue();
  }

  private void await(Predicate<View> condition) {
    assertThat(swarm.await(condition, LONG)).isTrue();
  }

  private static List<Task> wanted(View view, String service) {
    return view.tasksOf(view.serviceNamed(service).id()).stream()
        .filter(Task::isDesiredAlive)
        .toList();
  }

  private static boolean runsOn(View view, String service, Set<String> nodes) {
    Set<String> found = new TreeSet<>();
    for (Task task : wanted(view, service)) {
      found.add(
          task.state() == TaskState.RUNNING ? view.node(task.nodeId()).hostname() : "none yet");
    }
    return found.equals(nodes);
  }

  private String home(String service) {
    View view = swarm.view();
    return view.node(wanted(view, service).get(0).nodeId()).hostname();
  }

  private List<String> journal(String service) throws IOException {
    return Files.readAllLines(dir.resolve(service));
  }

  /**
   * Returns the lowest number of processes that ran at the same time after the service first
   * reached {@code wanted}.
   */
  private int fewest(String service, int wanted) throws IOException {
    int running = 0;
    int fewest = wanted;
    boolean complete = false;
    for (String line : journal(service)) {
      running += line.equals("up") ? 1 : -1;
      complete |= running == wanted;
      fewest = complete ? Math.min(fewest, running) : fewest;
    }
    assertThat(complete).isTrue();
    return fewest;
  }

  @Test
  void theOnlyReplicaOfADrainedNodeHasASuccessorBeforeItEnds() throws IOException {
    start(2);
    UpdatePolicy startFirst = UpdatePolicy.builder().order(UpdateOrder.START_FIRST).build();
    run(processes("web", NOTE_LIFE).withUpdate(startFirst));
    String home = home("web");

    swarm.nodes().drain(home, LONG);

    assertThat(swarm.nodes().awaitDrained(home, LONG)).isTrue();
    assertThat(home("web")).isNotEqualTo(home);
    assertThat(journal("web")).containsExactly("up", "up", "down");
  }

  @Test
  void aTaskRunsForAsLongAsItsNextReleaseIsPrepared() throws IOException {
    start(1);
    UpdatePolicy unwatched = UpdatePolicy.builder().monitor(Duration.ZERO).build();
    run(processes("web", NOTE_LIFE).withUpdate(unwatched));

    swarm
        .services()
        .update(
            "web",
            spec -> {
              ContainerSpec old = spec.task().container();
              Map<String, String> env = Map.of("JOURNAL", old.env().get("JOURNAL"), "RELEASE", "2");
              return spec.withTask(spec.task().withContainer(old.withEnv(env)));
            });
    await(
        view -> wanted(view, "web").stream().anyMatch(task -> task.state() == TaskState.PREPARING));
    assertThat(journal("web")).containsExactly("up");
    pulled.complete(null);
    converged("web");

    assertThat(journal("web")).containsExactly("up", "down", "up");
  }

  @Test
  void tasksLeaveNodesWithoutTheirLabelOneAfterTheOther() throws IOException {
    start(3);
    for (String node : List.of("w1", "w2", "w3")) {
      swarm.nodes().update(node, spec -> spec.withLabels(Map.of("tier", "front")));
    }
    run(processes("web", NOTE_LIFE).withReplicas(4).withConstraint("node.labels.tier==front"));

    for (String node : List.of("w1", "w2")) {
      swarm.nodes().update(node, spec -> spec.withLabels(Map.of()));
    }
    await(view -> runsOn(view, "web", Set.of("w3")));

    assertThat(fewest("web", 4)).isEqualTo(3);
  }

  @Test
  void aNodeThatJoinsGetsItsShareOnRequest() throws IOException {
    start(2);
    run(processes("web", NOTE_LIFE).withReplicas(6));
    swarm.nodes().join(NodeOptions.worker("w3"));

    swarm.rebalance().start();
    assertThat(swarm.rebalance().await(LONG)).isTrue();

    assertThat(swarm.nodes().tasks("w3"))
        .filteredOn(task -> task.state() == TaskState.RUNNING)
        .hasSize(2);
    assertThat(fewest("web", 6)).isEqualTo(5);
  }

  @Test
  void aReplicaWaitsForTheNodeThatHasItsVolume() throws IOException {
    start(2);
    ServiceSpec db =
        processes("db", ADD_ROW).withLabels(Map.of("swarm4j.moves.local-data", "requires"));
    ContainerSpec withVolume =
        db.task().container().withMounts(List.of(Mount.volume("data", "/data")));
    run(db.withTask(db.task().withContainer(withVolume)));
    String home = home("db");

    swarm.nodes().drain(home, Duration.ZERO);
    await(view -> waitsFor(view, home));
    swarm.nodes().availability(home, Availability.ACTIVE);
    await(view -> runsOn(view, "db", Set.of(home)));
    swarm.nodes().halt(home);
    await(view -> waitsFor(view, home));

    assertThat(journal("db")).containsExactly("1", "2");
  }

  private static boolean waitsFor(View view, String node) {
    String text = "volume data of db.1 is on node " + node;
    return wanted(view, "db").stream().anyMatch(task -> task.status().err().startsWith(text));
  }
}
