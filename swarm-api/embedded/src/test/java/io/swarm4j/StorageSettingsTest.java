package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.internal.admission.ReferenceWarnings;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Volume;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests single writers and volumes with one manager, the default timing, and placeholders in
 * mounts. The tests count the tasks on the machines, because the simulator's invariant identifies
 * storage with the same code as the leader.
 */
class StorageSettingsTest {
  private static final String WRITER = "swarm4j.storage.single-writer";
  private static final Duration SETTLE = Duration.ofMinutes(3);
  private static final Mount SHOP = Mount.bind("/mnt/shop", "/data");
  private static final Mount CHOSEN = SHOP.withSource("/mnt/{{env \"DB\"}}");

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .workers(2)
          .image("db", SimulatedImage.builder().ignoresStop(true).build())
          .start();
  private final Swarm swarm = sim.swarm();

  @AfterEach
  void close() {
    sim.close();
  }

  private static ServiceSpec service(String name, Mount mount) {
    return ServiceSpec.of(name, "db").withMount(mount).withConstraint("node.role==worker");
  }

  private static ServiceSpec writer(Mount mount) {
    return service("db", mount).withLabel(WRITER, "/data");
  }

  private static ServiceSpec restore(Mount mount) {
    return service("restore", mount)
        .withEnv("DB", "scratch")
        .withMode(new ServiceMode.ReplicatedJob(1, 1))
        .withJob(
            JobPolicy.builder()
                .onRequest(true)
                .required(Set.of("DB"))
                .concurrentRuns(3)
                .keepRuns(1)
                .build());
  }

  /** Returns the machine of each running task. */
  private List<String> machines() {
    return sim.cluster().machines().stream()
        .flatMap(name -> sim.cluster().runtime(name).runningTasks().stream().map(task -> name))
        .toList();
  }

  private void assertSettlesWithoutExceeding(int tasks) {
    assertThat(sim.cluster().await(() -> machines().size() > tasks, SETTLE)).isFalse();
    assertThat(machines()).hasSize(tasks);
  }

  @Test
  void aSingleWriterIsWarnedThatAPlaceholderInASubpathDoesNotSeparateItsReplicas() {
    Mount mount = Mount.volume("data", "/data").withSubpath("{{.Task.Slot}}");
    swarm.services().create(writer(mount).withReplicas(2));
    assertThat(swarm.services().explain("db").toString()).contains("nodes do not expand");
    assertThat(ReferenceWarnings.ofSettings(swarm.view(), writer(mount)).toString())
        .contains("nodes do not expand");
    assertThat(
            ReferenceWarnings.ofSettings(swarm.view(), writer(mount.withSubpath("one"))).toString())
        .doesNotContain("nodes do not expand");
  }

  @Test
  void aRunWaitsIfItsParameterSelectsTheStorageOfASingleWriter() {
    swarm.services().create(writer(SHOP));
    swarm.services().create(restore(CHOSEN));
    assertSettlesWithoutExceeding(1);
    swarm.jobs().run("restore", Map.of("DB", "shop"));
    assertSettlesWithoutExceeding(1);
    swarm.jobs().run("restore", Map.of("DB", "other"));
    assertSettlesWithoutExceeding(2);
    swarm.services().remove("db");
    assertSettlesWithoutExceeding(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"active", "cancelled", "removed"})
  void aSingleWriterWaitsForARunWhoseParameterSelectsItsStorage(String state) {
    swarm.services().create(restore(CHOSEN));
    JobRun run = swarm.jobs().run("restore", Map.of("DB", "shop"));
    assertSettlesWithoutExceeding(1);
    sim.cluster().kill(machines().get(0));
    if (state.equals("removed")) {
      swarm.services().remove("restore");
    } else if (state.equals("cancelled")) {
      swarm.jobs().cancel("restore", run.iteration());
      // Later runs displace the first run from the job's history.
      for (int i = 0; i < 6; i++) {
        swarm
            .jobs()
            .cancel("restore", swarm.jobs().run("restore", Map.of("DB", "other")).iteration());
        sim.pass(SETTLE);
      }
    }
    swarm.services().create(writer(SHOP));
    assertSettlesWithoutExceeding(1);
  }

  @Test
  void concurrentRunsOfASingleWriterTakeTurns() {
    swarm.services().create(restore(SHOP).withLabel(WRITER, "/data"));
    JobRun first = swarm.jobs().run("restore", Map.of("DB", "first"));
    swarm.jobs().run("restore", Map.of("DB", "second"));
    swarm.jobs().run("restore", Map.of("DB", "third"));
    assertSettlesWithoutExceeding(1);
    swarm.jobs().cancel("restore", first.iteration());
    sim.cluster().deposeLeader();
    assertSettlesWithoutExceeding(1);
  }

  @Test
  void aTenantHasOneWriterWhenTheOnlyManagerRestartsDuringATakeover() {
    Swarm tenant = swarm.scopes().create("acme", ScopeQuota.NONE);
    Mount mount = Mount.volume("data", "/data");
    tenant.services().create(service("db", mount).withLabel(WRITER, "/data"));
    tenant.services().create(service("import", mount));
    assertSettlesWithoutExceeding(1);
    String home = machines().get(0);
    sim.faults().now(InjectedFault.isolation(home));
    sim.cluster().powerOff("m1", false);
    sim.cluster().powerOn("m1");
    assertThat(sim.cluster().await(() -> !List.of(home).containsAll(machines()), SETTLE)).isFalse();
    sim.cluster().heal();
    assertSettlesWithoutExceeding(1);
    assertThat(machines()).containsExactly(home);
  }

  @Test
  void aJobWhoseParameterSelectsALocalVolumeRunsOnThatVolumesNode() {
    swarm.services().create(restore(Mount.volume("{{env \"DB\"}}", "/data")));
    for (String node : List.of("w1", "w2")) {
      swarm
          .services()
          .create(
              ServiceSpec.of("on-" + node, "db")
                  .withVolume(node, "/data")
                  .withConstraint("node.hostname==" + node));
      sim.pass(Duration.ofMinutes(1));
      swarm.jobs().run("restore", Map.of("DB", node));
      sim.pass(Duration.ofMinutes(1));
      assertThat(swarm.volumes().get(node).claims())
          .map(Volume.Claim::service)
          .containsExactly("on-" + node, "restore");
    }
  }
}
