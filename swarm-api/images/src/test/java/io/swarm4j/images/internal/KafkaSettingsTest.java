package io.swarm4j.images.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaSettingsTest {
  @TempDir Path root;

  @Test
  void withoutSettingsOneNodeIsBrokerAndController() throws IOException {
    assertThat(KafkaSettings.of(Map.of("KAFKA_HEAP_OPTS", "-Xmx1g", "HOME", "/"), root))
        .containsEntry("process.roles", "broker,controller")
        .containsEntry("log.dirs", root + "/var/lib/kafka/data")
        .doesNotContainKey("heap.opts");
  }

  @Test
  void variablesReplaceTheDefaultsAndOverrideTheMountedFile() throws IOException {
    Files.writeString(
        Files.createDirectories(root.resolve("mnt/shared/config")).resolve("server.properties"),
        "node.id=1\nnum.partitions=3\n");

    assertThat(KafkaSettings.of(Map.of("KAFKA_NODE_ID", "2", "KAFKA_A_B__C___D", "x"), root))
        .containsEntry("node.id", "2")
        .containsEntry("num.partitions", "3")
        .containsEntry("a.b_c-d", "x")
        .doesNotContainKey("process.roles");
  }

  @Test
  void onlyMountedFoldersLieOutsideOfTheTask(@TempDir Path volume) throws IOException {
    Files.createSymbolicLink(root.resolve("data"), volume);

    assertThat(KafkaSettings.of(Map.of("KAFKA_LOG_DIRS", volume + "/a, /tmp/logs"), root))
        .containsEntry("log.dirs", volume + "/a," + root + "/tmp/logs");
  }
}
