package io.swarm4j.images.internal;

import io.swarm4j.Program;
import io.swarm4j.StandIn;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs Kafka from the class path or from {@code KAFKA_HOME} in place of the Kafka container images.
 */
public final class KafkaStandIn implements StandIn {
  private static final int PORT = 9092;
  private static final String IGNORED =
      "KAFKA_(LOG4J_.*|TOOLS_LOG4J_LOGLEVEL|GC_LOG_OPTS|JVM_PERFORMANCE_OPTS|JMX_.*)|JMX_PORT"
          + "|EXTRA_ARGS|CONFLUENT_.*|KAFKA_CREATE_TOPICS";

  private static final Set<String> IMAGES =
      Set.of("apache/kafka", "apache/kafka-native", "confluentinc/cp-kafka");

  /**
   * Maps the name of each Kafka tool script to its main class, relative to the package {@code
   * org.apache.kafka.tools}.
   */
  private static final Map<String, String> TOOLS =
      Map.of(
          "kafka-topics", "TopicCommand",
          "kafka-broker-api-versions", "BrokerApiVersionsCommand",
          "kafka-cluster", "ClusterTool",
          "kafka-metadata-quorum", "MetadataQuorumCommand",
          "kafka-console-producer", "ConsoleProducer",
          "kafka-console-consumer", "consumer.ConsoleConsumer",
          "kafka-consumer-groups", "consumer.group.ConsumerGroupCommand");

  /**
   * JVM options that make Kafka start quickly and that make it log at level INFO if Logback is the
   * logging library on the class path.
   */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-Dlogback.configurationFile=io/swarm4j/images/internal/logback.xml");

  @Override
  public Optional<Program> programFor(String repository, String tag) {
    return IMAGES.contains(repository)
        ? Optional.of(program(repository, tag, System.getenv("KAFKA_HOME")))
        : Optional.empty();
  }

  static Program program(String repository, String tag, @Nullable String home) {
    Program java = Program.main(KafkaEntrypoint.class);
    String version = version(KafkaEntrypoint.class.getClassLoader());
    if (version == null && home != null && Files.isDirectory(Path.of(home, "libs"))) {
      version = version(Path.of(home, "libs"));
      java = java.withClassPath(ownJar(), Path.of(home, "libs", "*"));
    }
    if (version == null) {
      throw new UnavailableException(
          "Kafka is not on the class path: add the dependency org.apache.kafka:kafka_2.13, or set"
              + " KAFKA_HOME to an unpacked release"
              + (home == null
                  ? ""
                  : " (KAFKA_HOME is " + home + ", which is not a Kafka release)"));
    }
    String sentence = StandIn.announce("Kafka", version, repository, tag);
    Program image =
        java.withPorts(PORT)
            .withDataFolder(KafkaSettings.DATA)
            .withAdaptation((program, env) -> adapted(program, sentence, env));

    for (Map.Entry<String, String> tool : TOOLS.entrySet()) {
      String main = "org.apache.kafka.tools." + tool.getValue();
      Program command = run(java, "WARN", List.of("-D" + KafkaEntrypoint.TOOL + "=" + main));
      image =
          image
              .withCommand("/opt/kafka/bin/" + tool.getKey() + ".sh", command)
              .withCommand("/usr/bin/" + tool.getKey(), command);
    }
    return image;
  }

  /**
   * Returns a copy of the Kafka broker program that is configured from the task's environment
   * variables. The copy gets the JVM options from {@code KAFKA_HEAP_OPTS} and {@code KAFKA_OPTS},
   * as the scripts of the Kafka container image would apply them. It also declares the ports of the
   * configured listeners.
   */
  static Program adapted(Program broker, String sentence, Map<String, String> env) {
    List<String> options = new ArrayList<>(words(env, "KAFKA_HEAP_OPTS"));
    // Passes on only the -D options of KAFKA_OPTS, because other options, such as agents, name
    // files that only the container image has.
    List<String> properties = words(env, "KAFKA_OPTS");
    properties.stream().filter(option -> option.startsWith("-D")).forEach(options::add);
    options.add("-D" + KafkaEntrypoint.BANNER + "=" + sentence);
    int[] ports = KafkaSettings.ports(env);
    return Installation.ignoring(
        run(ports.length == 0 ? broker : broker.withPorts(ports), "INFO", options),
        "Kafka",
        env,
        options.containsAll(properties) ? IGNORED : IGNORED + "|KAFKA_OPTS");
  }

  private static List<String> words(Map<String, String> env, String name) {
    return Stream.of(env.getOrDefault(name, "").split("\\s+", -1))
        .filter(word -> word.startsWith("-"))
        .toList();
  }

  private static Program run(Program java, String level, List<String> more) {
    List<String> options = new ArrayList<>(JVM_OPTIONS);
    boolean ownHeap = more.stream().anyMatch(option -> option.matches("-Xm[sx].*"));
    if (!ownHeap) {
      options.add("-Xmx512m");
    }
    // A given heap size was chosen for G1, which Kafka's start script selects. The serial collector
    // starts faster, but leaves only two thirds of the heap for large buffers.
    if (more.stream().noneMatch(option -> option.matches("-XX:\\+Use\\w+GC"))) {
      options.add(ownHeap ? "-XX:+UseG1GC" : "-XX:+UseSerialGC");
    }
    options.add("-Dlog4j2.level=" + level);
    options.addAll(more);
    return java.withJvmOptions(options.toArray(String[]::new));
  }

  /**
   * Returns the version of the Kafka broker that the class loader provides, or null if it provides
   * no broker.
   */
  private static @Nullable String version(ClassLoader loader) {
    try (InputStream file = loader.getResourceAsStream("kafka/kafka-version.properties")) {
      if (file == null || loader.getResource("kafka/Kafka.class") == null) {
        return null;
      }
      Properties properties = new Properties();
      properties.load(file);
      return properties.getProperty("version");
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static @Nullable String version(Path libraries) {
    try (Stream<Path> jars = Files.list(libraries)) {
      List<URL> urls = new ArrayList<>();
      for (Path jar : jars.toList()) {
        urls.add(jar.toUri().toURL());
      }
      try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), null)) {
        return version(loader);
      }
    } catch (IOException failure) {
      throw new UnavailableException(libraries + " cannot be read: " + failure, failure);
    }
  }

  private static Path ownJar() {
    URL jar = KafkaEntrypoint.class.getProtectionDomain().getCodeSource().getLocation();
    try {
      return Path.of(jar.toURI());
    } catch (URISyntaxException unescaped) {
      return Path.of(jar.getPath());
    }
  }
}
