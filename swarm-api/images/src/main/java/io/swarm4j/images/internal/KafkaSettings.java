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

/**
 * Builds a broker's configuration from the {@code KAFKA_*} variables and the mounted {@code
 * server.properties}, as the official Kafka image does.
 */
final class KafkaSettings {
  private static final String PREFIX = "KAFKA_";

  /**
   * The {@code KAFKA_*} variables that configure the image's start scripts and are not broker
   * settings.
   */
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

  /**
   * The configuration of a single-node cluster, which is used if the service provides no settings.
   */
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
   * Returns the configuration of a broker.
   *
   * @param root the task's root folder, which contains a symbolic link for each mount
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

  /**
   * Maps a comma-separated list of data folders to paths on this machine. A folder that is not
   * inside a mount is moved below the task's root folder, so that it is private to the task, as in
   * a container.
   */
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
