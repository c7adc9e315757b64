package io.swarm4j.images.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;

/** The configuration that Kafka's image makes of its variables and its mounted file. */
final class KafkaSettings {
  private static final String PREFIX = "KAFKA_";

  /** For the image's scripts, not for the broker. */
  private static final Set<String> OF_SCRIPTS =
      Set.of(
          "KAFKA_VERSION",
          "KAFKA_HEAP_OPTS",
          "KAFKA_OPTS",
          "KAFKA_LOG4J_OPTS",
          "KAFKA_LOG4J_LOGGERS",
          "KAFKA_LOG4J_ROOT_LOGLEVEL",
          "KAFKA_TOOLS_LOG4J_LOGLEVEL",
          "KAFKA_GC_LOG_OPTS",
          "KAFKA_JVM_PERFORMANCE_OPTS",
          "KAFKA_JMX_OPTS",
          "KAFKA_JMX_PORT",
          "KAFKA_JMX_HOSTNAME");

  /** What runs if nothing at all is set. */
  private static final Map<String, String> SINGLE_NODE =
      Map.of(
          "process.roles", "broker,controller",
          "node.id", "1",
          "controller.quorum.voters", "1@localhost:9093",
          "controller.listener.names", "CONTROLLER",
          "listeners", "PLAINTEXT://:9092,CONTROLLER://:9093",
          "advertised.listeners", "PLAINTEXT://localhost:9092",
          "offsets.topic.replication.factor", "1",
          "transaction.state.log.replication.factor", "1",
          "transaction.state.log.min.isr", "1");

  private KafkaSettings() {}

  /**
   * The settings of a broker.
   *
   * @param root the task's folder that has each mount as a link
   */
  static Properties of(Map<String, String> env, Path root) throws IOException {
    Properties settings = new Properties();
    Path mounted = root.resolve("mnt/shared/config/server.properties");
    if (Files.exists(mounted)) {
      try (InputStream file = Files.newInputStream(mounted)) {
        settings.load(file);
      }
    }
    env.forEach(
        (name, value) -> {
          if (name.startsWith(PREFIX) && !OF_SCRIPTS.contains(name)) {
            settings.put(key(name), value);
          }
        });
    if (settings.isEmpty()) {
      settings.putAll(SINGLE_NODE);
    }
    String folders =
        settings.getProperty("log.dirs", settings.getProperty("log.dir", "/var/lib/kafka/data"));
    settings.put("log.dirs", inTask(folders, root));
    if (settings.containsKey("metadata.log.dir")) {
      settings.put("metadata.log.dir", inTask(settings.getProperty("metadata.log.dir"), root));
    }
    return settings;
  }

  private static String key(String variable) {
    return variable
        .substring(PREFIX.length())
        .toLowerCase(Locale.ROOT)
        .replace('_', '.')
        .replace("...", "-")
        .replace("..", "_");
  }

  /** A folder that no mount holds belongs to the task, as in a container, not to the machine. */
  private static String inTask(String folders, Path root) throws IOException {
    List<Path> mounts = new ArrayList<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path link : files.filter(Files::isSymbolicLink).toList()) {
        mounts.add(Files.readSymbolicLink(link));
      }
    }
    List<String> places = new ArrayList<>();
    for (String folder : folders.strip().split(" *, *")) {
      boolean mounted = mounts.stream().anyMatch(Path.of(folder)::startsWith);
      places.add(mounted ? folder : Path.of(root.toString(), folder).toString());
    }
    return String.join(",", places);
  }
}
