package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Runtime;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.TaskState;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that tasks wait for a tenant's volume data, and that the data is deleted on request. */
class ScopeDataTest {
  private final VirtualTime time = new VirtualTime(1);
  private final List<String> deleted = new ArrayList<>();
  private boolean deletionsFail;
  private String down = "";
  private final Swarm root =
      Swarm.builder()
          .time(time)
          .workers(2)
          .network(false)
          .runtime((node, _, loop) ->
              noting(node.name(), SimulatedRuntime.instant(loop, time.newChance())))
          .start();
  private final Swarm acme = root.scopes().create("acme", ScopeQuota.NONE);

  private Runtime noting(String node, Runtime runtime) {
    return (Runtime)
        Proxy.newProxyInstance(
            Runtime.class.getClassLoader(),
            new Class<?>[] {Runtime.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("outage") && node.equals(down)) {
                return Optional.of("no power");
              }
              if (!method.getName().equals("deleteVolumes")) {
                return method.invoke(runtime, arguments);
              }
              return deletionsFail
                  ? CompletableFuture.failedFuture(new IOException("busy"))
                  : CompletableFuture.completedFuture(deleted.add((String) arguments[1]));
            });
  }

  @AfterEach
  void close() {
    root.close();
  }

  private static ServiceSpec db(String constraint) {
    ServiceSpec spec = ServiceSpec.of("db", "db").withConstraint(constraint);
    return spec.withTask(
        spec.task()
            .withContainer(
                spec.task().container().withMounts(List.of(Mount.volume("data", "/data")))));
  }

  private boolean runs() {
    time.advance(LONG);
    return acme.view().tasks().stream()
        .anyMatch(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING);
  }

  @ParameterizedTest
  @ValueSource(strings = {"label", "scope", "swarm"})
  void taskWaitsForItsDataUntilALabelOrPolicyAllowsItToMove(String where) {
    acme.services().create(db("node.role==worker"));
    assertThat(runs()).isTrue();
    root.nodes().halt(acme.volumes().get("data").hostname());
    assertThat(runs()).isFalse();

    ScopePolicy prefers = ScopePolicy.NONE.withLocalData(MovePolicy.LocalData.PREFERS);
    switch (where) {
      case "label" ->
          acme.services()
              .update("db", spec -> spec.withLabels(Map.of("swarm4j.moves.local-data", "prefers")));
      case "scope" -> root.scopes().setPolicy("acme", prefers);
      default ->
          root.update(
              root.view().cluster().meta().version(),
              root.view().cluster().spec().withScopePolicy(prefers));
    }
    assertThat(runs()).isTrue();
  }

  @Test
  void aNewTaskWaitsUntilTheFormerDataOfItsVolumeIsDeleted() {
    acme.services().create(db("node.hostname==w1"));
    assertThat(runs()).isTrue();
    acme.services().scale("db", 0);
    assertThat(runs()).isFalse();

    deletionsFail = true;
    acme.volumes().delete("data");
    acme.services().scale("db", 1);
    assertThat(runs()).isFalse();

    deletionsFail = false;
    assertThat(runs()).isTrue();
    assertThat(deleted).containsExactly("data");
  }

  @Test
  void aNodeThatReturnsDeletesTheDataOfARemovedScope() {
    down = "w2";
    time.advance(LONG);
    root.scopes().removeWithData("acme");
    time.advance(LONG);
    assertThat(deleted).containsExactly("", "");

    down = "";
    time.advance(LONG);
    assertThat(deleted).containsExactly("", "", "");
    assertThat(root.view().objects()).noneMatch(StoredRecord.class::isInstance);
  }
}
