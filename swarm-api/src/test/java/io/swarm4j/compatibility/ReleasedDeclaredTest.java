package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens a release's swarm with declared services on local volumes. One database has moved to
 * another node without its data, and three replicas share a volume.
 */
@ParameterizedClass
@MethodSource("io.swarm4j.compatibility.Released#sinceLevel12")
@Tag("slow")
@Timeout(240)
class ReleasedDeclaredTest {
  private static final ServiceSpec MOVED = onWorkers("moved").withVolume("moved-rows", "/data");
  private static final ServiceSpec STAYED =
      onWorkers("stayed").withVolume("stayed-rows", "/data").withLocalDataRequired();
  private static final ServiceSpec SHARING =
      onWorkers("sharing").withReplicas(3).withVolume("uploads", "/data");

  @Parameter Released released;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void declaredServicesKeepTheirIdsAndReturnToTheCopiesThatTheyUsedLast(
      int managers, @TempDir Path directory) throws IOException {
    Properties expected = Released.expected(released.unpack("declared-" + managers, directory));
    try (Swarm swarm = open(directory, managers)) {
      swarm.stacks().declare("shop", MOVED, STAYED, SHARING);
      swarm.stacks().awaitConverged("shop", Duration.ofSeconds(60));

      assertThat(swarm.view().cluster().featureLevel()).isEqualTo(released.featureLevel());
      for (String service : List.of("moved", "stayed", "sharing")) {
        assertThat(swarm.services().get(service).id() + " " + places(swarm, service))
            .as(service)
            .isEqualTo(expected.getProperty(service));
      }
      assertThat(swarm.volumes().list())
          .filteredOn(volume -> volume.name().equals("moved-rows"))
          .hasSize(2);
    }
  }

  private static ServiceSpec onWorkers(String name) {
    return ServiceSpec.of(name, "app:1").withConstraint("node.role==worker");
  }

  /** Returns the slot and the node of each running task. */
  private static List<String> places(Swarm swarm, String service) {
    return swarm.services().tasks(service).stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .map(task -> task.slot() + "@" + task.nodeId())
        .sorted()
        .toList();
  }

  private static Swarm open(Path directory, int managers) {
    return Swarm.builder()
        .name("declared")
        .managers(managers)
        .workers(2)
        .dataDirectory(directory)
        .network(false)
        .image("app:1", task -> task.awaitStop())
        .start();
  }
}
