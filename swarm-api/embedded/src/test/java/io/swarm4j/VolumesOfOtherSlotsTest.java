package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Volume;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A task finds a volume that another service uses in a slot with another number. */
class VolumesOfOtherSlotsTest {
  @ParameterizedTest
  @CsvSource({
    "acme, true, true",
    "acme, true, false",
    "acme, false, true",
    "'', true, true",
    "'', false, false"
  })
  void aTaskThatNamesTheVolumeOfOneReplicaCreatesNoEmptyCopy(
      String name, boolean job, boolean databaseFirst) {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().workers(4).start()) {
      sim.swarm().scopes().create("acme", ScopeQuota.NONE);
      Swarm scope = sim.swarm().scopes().open(name);
      ServiceSpec db =
          ServiceSpec.of("db", "db").withReplicas(3).withVolume("data-{{.Task.Slot}}", "/data");
      ServiceSpec copy =
          ServiceSpec.of("copy", "copy")
              .withVolume("data-3", "/data")
              .withMode(job ? new ServiceMode.ReplicatedJob(1, 1) : ServiceSpec.DEFAULT_MODE);

      for (ServiceSpec spec : databaseFirst ? List.of(db, copy) : List.of(copy, db)) {
        scope.services().create(spec);
        sim.pass(Duration.ofMinutes(1));
      }

      assertThat(scope.volumes().list())
          .extracting(Volume::name)
          .containsExactlyInAnyOrder("data-1", "data-2", "data-3");
      assertThat(scope.volumes().get("data-3").claims()).hasSize(2);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTaskWaitsInsteadOfGettingAnEmptyCopy(boolean mountsTwoVolumes) {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().workers(4).start()) {
      Swarm scope = sim.swarm().scopes().create("acme", ScopeQuota.NONE);
      scope
          .services()
          .create(
              ServiceSpec.of("db", "db")
                  .withReplicas(3)
                  .withVolume("data-{{.Task.Slot}}", "/data"));
      sim.pass(Duration.ofMinutes(1));
      String home = scope.volumes().get("data-3").hostname();
      ServiceSpec copy = ServiceSpec.of("copy", "copy").withVolume("data-3", "/data");

      scope
          .services()
          .create(
              mountsTwoVolumes
                  ? copy.withVolume("data-1", "/other")
                  : copy.withConstraint("node.hostname!=" + home));
      sim.pass(Duration.ofMinutes(1));

      assertThat(scope.services().explain("copy").toString())
          .contains(
              "0 of 1 running",
              mountsTwoVolumes ? "but volume data-1 is on node" : "is on node " + home);
      assertThat(scope.volumes().list()).hasSize(3);
    }
  }

  @Test
  void aTaskWhoseTwoVolumesBelongToServicesOnDifferentNodesWaitsEvenIfItOnlyPrefersThem() {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().workers(2).start()) {
      Swarm scope = sim.swarm().scopes().create("acme", ScopeQuota.NONE);
      for (String node : List.of("w1", "w2")) {
        scope
            .services()
            .create(
                ServiceSpec.of(node, "db")
                    .withVolume(node, "/data")
                    .withConstraint("node.hostname==" + node));
      }
      sim.pass(Duration.ofMinutes(1));

      scope
          .services()
          .create(ServiceSpec.of("copy", "copy").withVolume("w1", "/a").withVolume("w2", "/b"));
      sim.pass(Duration.ofMinutes(1));

      assertThat(scope.services().explain("copy").toString())
          .contains("0 of 1 running", "volume w1 is on node w1, but volume w2 is on node w2");
      scope
          .services()
          .update("copy", spec -> spec.withLabel("swarm4j.moves.local-data", "prefers"));
      sim.pass(Duration.ofMinutes(1));
      assertThat(scope.services().explain("copy").toString()).contains("0 of 1 running");
    }
  }
}
