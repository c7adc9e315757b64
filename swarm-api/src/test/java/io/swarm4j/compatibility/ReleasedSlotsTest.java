package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.TaskState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens a release's swarm with a service that was stopped while it had only its second slot. */
@ParameterizedClass
@MethodSource("io.swarm4j.compatibility.Released#sinceLevel11")
@Tag("slow")
class ReleasedSlotsTest {
  @Parameter Released released;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void stoppedServiceResumesInItsLastSlot(int managers, @TempDir Path directory)
      throws IOException {
    Properties expected = Released.expected(released.unpack("slots-" + managers, directory));
    try (Swarm swarm = open(directory, managers)) {
      swarm.networks().apply(NetworkSpec.overlay("back"));
      swarm.secrets().apply(SecretSpec.of("password", "test data"));
      swarm.configs().apply(ConfigSpec.of("settings", "a=1"));
      swarm.services().scale("db", 1);
      swarm.services().awaitConverged("db", Duration.ofSeconds(60));

      assertThat(swarm.view().cluster().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
      assertThat(
              List.of(
                  swarm.networks().get("back").id(),
                  swarm.secrets().get("password").id(),
                  swarm.configs().get("settings").id()))
          .hasToString(expected.getProperty("ids"));
      assertThat(swarm.services().tasks("db"))
          .filteredOn(task -> task.desiredState() == TaskState.RUNNING)
          .singleElement()
          .satisfies(task -> {
            assertThat(task.slot()).isEqualTo(new SlotKey.Numbered(2));
            assertThat(task.nodeId()).hasToString(expected.getProperty("node"));
          });
    }
  }

  private static Swarm open(Path directory, int managers) {
    return Swarm.builder()
        .name("slots")
        .managers(managers)
        .workers(2)
        .dataDirectory(directory)
        .network(false)
        .image("db:1", task -> task.awaitStop())
        .start();
  }
}
