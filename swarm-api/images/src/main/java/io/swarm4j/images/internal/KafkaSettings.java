package io.swarm4j.images.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds a broker's configuration from the {@code KAFKA_*} variables and the mounted {@code
 * server.properties}, as the official Kafka image does.
 */
final class KafkaSettings {
  static final String DATA = "/var/lib/kafka/data";
  static final String ROLES = "process.roles";

  private static final String PREFIX = "KAFKA_";
  private static final String LISTENERS = "listeners";
  private static final String ADVERTISED = "advertised.listeners";
  private static final String PROTOCOLS = "listener.security.protocol.map";
  private static final Pattern LISTENER = Pattern.compile("([\\w-]+)://([^,]*):([1-9]\\d{0,4})");
  private static final String MACHINE = "localhost|127\\.0\\.0\\.1|host\\.docker\\.internal";
  private static final int OWN_CONTROLLER = 19_099;

  /**
   * The {@code KAFKA_*} variables that configure the image's start scripts and are not broker
   * settings.
   */
  private static final Set<String> SCRIPT_VARIABLES =
      Set.of(
          "KAFKA_VERSION",
          "KAFKA_CREATE_TOPICS",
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
   * Returns the settings of a Kafka broker, from its mounted configuration file and its environment
   * variables.
   *
   * @param root the folder that stands for the task's root directory. It contains a link to each
   *     mount at the mount's target path
   */
  static Properties of(Map<String, String> env, Path root) throws IOException {
    Properties settings = new Properties();
    Path mounted = root.resolve("mnt/shared/config/server.properties");
    if (Files.exists(mounted)) {
      try (InputStream file = Files.newInputStream(mounted)) {
        settings.load(file);
      }
    }
    addVariables(settings, env);
    addStores(settings, root.resolve("etc/kafka/secrets"));
    settings.putIfAbsent("log.dirs", settings.getProperty("log.dir", DATA));
    for (String key : List.of("log.dirs", "metadata.log.dir")) {
      settings.computeIfPresent(key, (same, folders) -> inTask("" + folders, env, root));
    }
    return settings;
  }

  private static void addVariables(Properties settings, Map<String, String> env) {
    env.forEach((name, value) -> {
      if (name.startsWith(PREFIX) && !SCRIPT_VARIABLES.contains(name)) {
        settings.put(key(name), value);
      }
    });
    if (settings.isEmpty()) {
      settings.putAll(SINGLE_NODE);
    }
    String advertised = settings.getProperty(ADVERTISED, "");
    if (settings.getProperty(LISTENERS, "").isBlank() && !advertised.isBlank()) {
      settings.put(LISTENERS, advertised.replaceAll("://[^,]*:", "://:"));
    }
  }

  /**
   * Converts the {@code .filename} and {@code .credentials} settings of key stores and trust stores
   * to Kafka's {@code .location} and {@code .password} settings. As in the Kafka images, the named
   * files are looked up in the folder {@code secrets}.
   */
  private static void addStores(Properties settings, Path secrets) throws IOException {
    for (String store : List.of("ssl.keystore", "ssl.truststore", "ssl.key")) {
      if (settings.remove(store + ".filename") instanceof String name) {
        settings.putIfAbsent(store + ".location", secrets.resolve(name).toString());
      }
      if (settings.remove(store + ".credentials") instanceof String name
          && !settings.containsKey(store + ".password")) {
        Path file = secrets.resolve(name);
        if (Files.exists(file)) {
          settings.put(store + ".password", Files.readString(file).replaceFirst("\\n+$", ""));
        } else {
          System.out.println("warning: /etc/kafka/secrets has no file " + name + "; mount it");
        }
      }
    }
  }

  /**
   * Returns the ports that must be open before a Kafka node counts as ready. These are normally the
   * broker's listener ports. For a node that is only a controller, they are the controller's ports.
   * The result is empty if the environment variables define no listener.
   */
  static int[] ports(Map<String, String> env) {
    Properties settings = new Properties();
    addVariables(settings, env);
    List<String> ofController =
        List.of(settings.getProperty("controller.listener.names", "").split(" *, *", -1));
    boolean onlyController = settings.getProperty(ROLES, "").strip().equals("controller");
    return listeners(settings, LISTENERS).entrySet().stream()
        .filter(listener -> onlyController || !ofController.contains(listener.getKey()))
        .mapToInt(Map.Entry::getValue)
        .toArray();
  }

  /** Returns the port of each listener in a setting, by the listener's name. */
  private static Map<String, Integer> listeners(Properties settings, String key) {
    Map<String, Integer> ports = new LinkedHashMap<>();
    Matcher listener = LISTENER.matcher(settings.getProperty(key, ""));
    while (listener.find()) {
      ports.put(listener.group(1), Integer.parseInt(listener.group(3)));
    }
    return ports;
  }

  /**
   * Replaces fixed port numbers in the broker's {@code advertised.listeners} setting. A test may
   * publish a service on a free port instead of its fixed port, and the broker must then advertise
   * the free port.
   *
   * @param moved the replacements as pairs of port numbers {@code FIXED=FREE}, separated by spaces
   * @return a map from each newly advertised port to the port on which the broker actually listens
   */
  static Map<Integer, Integer> advertiseMoved(Properties settings, String moved) {
    Map<Integer, Integer> listenerByFree = new LinkedHashMap<>();
    Map<String, Integer> listeners = listeners(settings, LISTENERS);
    Matcher advertised = LISTENER.matcher(settings.getProperty(ADVERTISED, ""));
    String replaced =
        advertised.replaceAll(found -> {
          Matcher pair = Pattern.compile("\\b" + found.group(3) + "=(\\d+)").matcher(moved);
          Integer listener = listeners.get(found.group(1));
          if (listener == null || !found.group(2).matches(MACHINE) || !pair.find()) {
            return "$0";
          }
          listenerByFree.put(Integer.parseInt(pair.group(1)), listener);
          return "$1://$2:" + pair.group(1);
        });
    if (!listenerByFree.isEmpty()) {
      settings.put(ADVERTISED, replaced);
    }
    return listenerByFree;
  }

  /**
   * Converts the settings of a broker that is configured for ZooKeeper, so that the broker acts as
   * its own KRaft controller. Kafka 4 does not support ZooKeeper. Several converted brokers would
   * each form a separate cluster, so only the broker with the id 1 is converted, and any other
   * broker fails.
   *
   * @return whether the settings could be converted
   */
  static boolean withoutZooKeeper(Properties settings) {
    if (!settings.getProperty("broker.id", "1").strip().equals("1")) {
      return false;
    }
    settings.keySet().removeIf(key -> key.toString().matches("zookeeper\\..*|broker\\.id"));
    String protocols =
        settings.getProperty(
            PROTOCOLS,
            "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL");
    settings.put(PROTOCOLS, protocols + ",OWN_CONTROLLER:PLAINTEXT");
    settings.put(
        LISTENERS,
        settings.getProperty(LISTENERS, "PLAINTEXT://:9092")
            + ",OWN_CONTROLLER://:"
            + OWN_CONTROLLER);
    settings.put(ROLES, "broker,controller");
    settings.put("node.id", "1");
    settings.put("controller.listener.names", "OWN_CONTROLLER");
    settings.put("controller.quorum.voters", "1@localhost:" + OWN_CONTROLLER);
    return true;
  }

  private static String key(String variable) {
    return variable
        .replaceFirst("^KAFKA_(CFG_)?", "") // Bitnami's images use the longer prefix KAFKA_CFG_.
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
  private static String inTask(String folders, Map<String, String> env, Path root) {
    List<String[]> mounts =
        env.getOrDefault("SWARM_MOUNTS", "").lines().map(line -> line.split("\t", 2)).toList();
    List<String> places = new ArrayList<>();
    for (String folder : folders.strip().split(" *, *", -1)) {
      Path path = Path.of(folder);
      Optional<Path> mounted =
          mounts.stream().anyMatch(mount -> path.startsWith(mount[1]))
              ? Optional.of(path)
              : mounts.stream()
                  .filter(mount -> path.startsWith(mount[0]))
                  .map(mount -> Path.of(mount[1]).resolve(Path.of(mount[0]).relativize(path)))
                  .findFirst();
      places.add(mounted.orElse(Path.of(root.toString(), folder)).toString());
    }
    return String.join(",", places);
  }
}
