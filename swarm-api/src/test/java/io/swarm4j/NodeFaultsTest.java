package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests injected faults that affect heartbeats and log replication, with each kind of log. */
@Tag("slow")
@Timeout(120)
class NodeFaultsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final Set<String> running = ConcurrentHashMap.newKeySet();

  @TempDir Path directory;

  private Swarm start(int managers, int workers, boolean onDisk) {
    Swarm.Builder builder =
        Swarm.builder()
            .managers(managers)
            .workers(workers)
            .faults(true)
            .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMillis(300)))
            .image(
                "echo",
                task -> {
                  running.add(task.id().toString());
                  task.own(() -> running.remove(task.id().toString()));
                  task.serve(
                      7000, client -> client.getInputStream().transferTo(client.getOutputStream()));
                  task.awaitStop();
                },
                image -> image.expose(7000));
    return (onDisk ? builder.dataDirectory(directory) : builder).start();
  }

  private static Task runOn(Swarm swarm, String node) {
    ServiceSpec spec =
        ServiceSpec.of("echo", "echo").withPort(0, 7000).withWish("node.hostname==" + node);
    RestartPolicy atOnce = RestartPolicy.DEFAULT.withDelay(Duration.ZERO);
    swarm.services().create(spec.withTask(spec.task().withRestart(atOnce)));
    swarm.services().awaitConverged("echo", LIMIT);
    return swarm.view().tasksOn(swarm.nodes().get(node).id()).get(0);
  }

  @Test
  void aNodeThatIsCutOffGoesDownWhileItsTaskRunsOnAndEndsItAfterwards() throws IOException {
    try (Swarm swarm = start(1, 1, false)) {
      Task first = runOn(swarm, "w1");

      try (var cut = swarm.faults().muteness("w1")) {
        await(swarm, view -> is(view, "w1", NodeState.DOWN) && runsOn(view, "m1"));
        assertThat(running).hasSize(2);
        swarm.services().awaitConverged("echo", LIMIT);
        assertServes(swarm);
      }

      await(swarm, view -> is(view, "w1", NodeState.READY) && !runsOn(view, "w1"));
      assertThat(running).doesNotContain(first.id().toString());
      assertThat(swarm.faults().timeline())
          .extracting(Faults.Event::text)
          .containsExactly("begins: muteness of w1", "ends: muteness of w1");
    }
  }

  @ParameterizedTest(name = "on disk: {0}")
  @ValueSource(booleans = {false, true})
  void theMajorityReplacesALeaderThatIsCutOff(boolean onDisk) throws IOException {
    try (Swarm swarm = start(3, 0, onDisk)) {
      await(swarm, view -> !leader(view).isEmpty());
      String first = leader(swarm.view());
      runOn(swarm, first);

      try (var cut = swarm.faults().isolation(first)) {
        await(swarm, view -> !List.of("", first).contains(leader(view)));
        await(swarm, view -> is(view, first, NodeState.DOWN));
        swarm.services().scale("echo", 2);
        swarm.services().awaitConverged("echo", LIMIT);
        assertServes(swarm);
      }

      await(swarm, view -> is(view, first, NodeState.READY));
      try (var loss = swarm.faults().leaderLoss()) {
        // This commit needs the former leader, which has caught up.
        swarm.services().scale("echo", 3);
        assertThat(swarm.services().get("echo").spec().mode())
            .isEqualTo(ServiceSpec.of("echo", "echo").withReplicas(3).mode());
      }
    }
  }

  @ParameterizedTest(name = "on disk: {0}")
  @ValueSource(booleans = {false, true})
  void aSwarmContinuesAfterItsOnlyManagerHasLostPower(boolean onDisk) throws IOException {
    try (Swarm swarm = start(1, 1, onDisk)) {
      Task task = runOn(swarm, "w1");
      String address = swarm.nodeAddresses().get("m1");

      Faults.Active off = swarm.faults().powerOff("m1");
      assertThatThrownBy(() -> swarm.faults().powerOff("m1")).isInstanceOf(ConflictException.class);
      assertServes(swarm);
      swarm.faults().powerOn("m1");
      off.close();

      swarm.services().scale("echo", 2);
      swarm.services().awaitConverged("echo", LIMIT);
      assertThat(running).contains(task.id().toString());
      assertThat(swarm.nodeAddresses()).containsEntry("m1", address);
    }
  }

  @Test
  void tasksOutliveAKilledAgentButNotAPowerFailure() throws IOException {
    try (Swarm swarm = start(1, 1, false)) {
      swarm.update(
          swarm.view().cluster().meta().version(),
          swarm.view().cluster().spec().withHeartbeatPeriod(Duration.ofSeconds(20)));
      Task task = runOn(swarm, "w1");

      try (var killed = swarm.faults().kill("w1")) {
        assertThat(running).containsExactly(task.id().toString());
        assertServes(swarm);
      }
      swarm.faults().kill("echo.1");
      assertThat(swarm.view().task(task.id()).state()).isEqualTo(TaskState.FAILED);

      swarm.services().awaitConverged("echo", LIMIT);
      try (var off = swarm.faults().powerOff("w1")) {
        assertThat(running).isEmpty();
      }
      swarm.services().awaitConverged("echo", LIMIT);
      assertServes(swarm);
    }
  }

  @Test
  void errorForDisabledFaultsNamesTheBuilderOption() {
    try (Swarm swarm = Swarm.builder().start()) {
      assertThatThrownBy(swarm::faults).hasMessageContaining("faults(true)");
    }
  }

  private static void assertServes(Swarm swarm) throws IOException {
    URI uri = swarm.services().uri("echo", 7000);
    try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
      socket.setSoTimeout((int) LIMIT.toMillis());
      socket.getOutputStream().write(1);
      assertThat(socket.getInputStream().read()).isEqualTo(1);
    }
  }

  private static void await(Swarm swarm, Predicate<View> condition) {
    assertThat(swarm.await(condition, LIMIT)).as(() -> swarm.nodes().list().toString()).isTrue();
  }

  private static Node node(View view, String name) {
    return view.nodes().stream().filter(node -> node.hostname().equals(name)).findAny().get();
  }

  private static boolean is(View view, String name, NodeState state) {
    return node(view, name).status().state() == state;
  }

  private static boolean runsOn(View view, String name) {
    return view.tasksOn(node(view, name).id()).stream()
        .anyMatch(task -> task.state() == TaskState.RUNNING);
  }

  private static String leader(View view) {
    return view.nodes().stream()
        .filter(node -> node.manager() != null && node.manager().leader())
        .map(Node::hostname)
        .findAny()
        .orElse("");
  }
}
