package io.swarm4j.images.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Program;
import io.swarm4j.internal.runtime.ProgramSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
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

    assertThat(
            KafkaSettings.of(
                Map.of(
                    "SWARM_MOUNTS",
                    "/data\t" + volume,
                    "KAFKA_LOG_DIRS",
                    volume + "/a, /data/b, /tmp/logs"),
                root))
        .containsEntry("log.dirs", volume + "/a," + volume + "/b," + root + "/tmp/logs");
  }

  @Test
  void listenersFollowFromTheAdvertisedOnesAndDecideWhenANodeIsReady() throws IOException {
    Map<String, String> broker =
        Map.of("KAFKA_ADVERTISED_LISTENERS", "IN://broker:19092,OUT://localhost:29092");

    assertThat(KafkaSettings.of(broker, root))
        .containsEntry("listeners", "IN://:19092,OUT://:29092");
    assertThat(KafkaSettings.ports(broker)).containsExactly(19092, 29092);
    assertThat(KafkaSettings.ports(Map.of())).containsExactly(9092);
    assertThat(
            KafkaSettings.ports(
                Map.of(
                    "KAFKA_CFG_PROCESS_ROLES", "controller",
                    "KAFKA_CFG_CONTROLLER_LISTENER_NAMES", "C",
                    "KAFKA_CFG_LISTENERS", "C://:9093")))
        .containsExactly(9093);
  }

  @Test
  void storesAndTheirPasswordsAreFoundAmongTheSecrets() throws IOException {
    Path secrets = Files.createDirectories(root.resolve("etc/kafka/secrets"));
    Files.writeString(secrets.resolve("creds"), "open sesame\n");

    Properties settings =
        KafkaSettings.of(
            Map.of(
                "KAFKA_SSL_KEYSTORE_FILENAME", "keys.jks",
                "KAFKA_SSL_KEYSTORE_CREDENTIALS", "creds",
                "KAFKA_SSL_KEY_CREDENTIALS", "creds",
                "KAFKA_SSL_TRUSTSTORE_FILENAME", "trust.jks"),
            root);

    assertThat(settings)
        .containsEntry("ssl.keystore.location", secrets + "/keys.jks")
        .containsEntry("ssl.truststore.location", secrets + "/trust.jks")
        .containsEntry("ssl.keystore.password", "open sesame")
        .containsEntry("ssl.key.password", "open sesame");
  }

  @Test
  void onlyTheFirstBrokerDoesWithoutZooKeeper() throws IOException {
    Properties first = KafkaSettings.of(Map.of("KAFKA_ZOOKEEPER_CONNECT", "zk:2181"), root);
    Properties second = KafkaSettings.of(Map.of("KAFKA_BROKER_ID", "2"), root);

    assertThat(KafkaSettings.withoutZooKeeper(first)).isTrue();
    assertThat(first)
        .containsEntry("process.roles", "broker,controller")
        .doesNotContainKey("zookeeper.connect");
    assertThat(KafkaSettings.withoutZooKeeper(second)).isFalse();
  }

  @Test
  void aMovedPortIsAdvertisedToTheMachineOnly() throws IOException {
    Properties settings =
        KafkaSettings.of(
            Map.of("KAFKA_ADVERTISED_LISTENERS", "IN://kafka:9092,OUT://localhost:29092"), root);

    assertThat(KafkaSettings.advertiseMoved(settings, "9092=40001 29092=40002"))
        .isEqualTo(Map.of(40002, 29092));
    assertThat(settings)
        .containsEntry("advertised.listeners", "IN://kafka:9092,OUT://localhost:40002");
  }

  @Test
  void optionsForTheJvmAreAppliedOrNamedAsIgnored() {
    var broker =
        ProgramSpec.of(
            KafkaStandIn.adapted(
                Program.main("kafka.Kafka"),
                "",
                Map.of(
                    "KAFKA_HEAP_OPTS", "-Xms1g",
                    "KAFKA_OPTS", "-Da=b -javaagent:/opt/agent.jar",
                    "KAFKA_JMX_PORT", "9101")));

    assertThat(broker.jvmOptions())
        .contains("-Xms1g", "-Da=b")
        .noneMatch(option -> option.matches("-Xmx.*|-javaagent.*"));
    assertThat(broker.env()).containsEntry(Installation.IGNORED, "KAFKA_JMX_PORT KAFKA_OPTS");
  }
}
