package io.swarm4j.images.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;

/**
 * The main class of a Kafka task. It writes the configuration, formats the storage and runs the
 * broker. Alternatively, it runs one of Kafka's tools. This class depends only on the JDK, {@link
 * KafkaSettings} and {@link LocalForwarder}.
 */
public final class KafkaEntrypoint {
  /** The system property that contains the line that the broker's task prints first. */
  static final String BANNER = "swarm4j.kafka.banner";

  /** The system property that names the main class of a Kafka tool to run instead of the broker. */
  static final String TOOL = "swarm4j.kafka.tool";

  private static final String STORAGE_TOOL = "kafka.tools.StorageTool";

  /**
   * The cluster id that is used if {@code CLUSTER_ID} is not set. It is fixed so that such brokers
   * can form one cluster.
   */
  private static final String DEFAULT_CLUSTER = "c3dhcm00ai1rYWZrYS0wMQ";

  private KafkaEntrypoint() {}

  /**
   * Runs the broker, or the tool that the system property {@link #TOOL} names, with the given
   * arguments.
   */
  public static void main(String[] args) throws Exception {
    String tool = System.getProperty(TOOL);
    try {
      if (tool == null) {
        runBroker(args);
      } else {
        runMain(tool, args);
      }
    } catch (ClassNotFoundException missing) {
      fail(
          missing.getMessage()
              + " is not on the class path: add the dependency org.apache.kafka:kafka-tools,"
              + " version 4 or later");
    } catch (InvocationTargetException failure) {
      fail(String.valueOf(failure.getCause()));
    }
  }

  private static void runBroker(String[] args) throws Exception {
    System.out.println(System.getProperty(BANNER));
    Map<String, String> env = System.getenv();
    Path root = Path.of(Objects.requireNonNull(env.get("SWARM_ROOT_DIR")));
    Properties settings = KafkaSettings.of(env, root);
    for (String name : env.getOrDefault(Installation.IGNORED, "").split(" ", -1)) {
      if (!name.isEmpty()) {
        System.out.println("warning: the variable " + name + " has no effect on this stand-in");
      }
    }
    if (!settings.containsKey(KafkaSettings.ROLES) && settings.containsKey("zookeeper.connect")) {
      checkZooKeeper(settings);
    }
    KafkaSettings.advertiseMoved(settings, env.getOrDefault("SWARM_MOVED_PORTS", ""))
        .forEach(LocalForwarder::start);
    Path file = root.resolveSibling("server.properties");
    try (OutputStream out = Files.newOutputStream(file)) {
      settings.store(out, null);
    }
    // Only KRaft mode needs formatted storage. Otherwise ZooKeeper stores the cluster id.
    if (settings.containsKey(KafkaSettings.ROLES)) {
      String cluster = env.getOrDefault("CLUSTER_ID", DEFAULT_CLUSTER);
      if (format("format", "--ignore-formatted", "--cluster-id=" + cluster, "--config=" + file)
          != 0) {
        fail("Kafka's storage cannot be formatted: check CLUSTER_ID and the KAFKA_ variables");
      }
    }
    List<String> all = new ArrayList<>(List.of(file.toString()));
    all.addAll(List.of(args));
    runMain("kafka.Kafka", all.toArray(String[]::new));
  }

  private static void checkZooKeeper(Properties settings) {
    if (KafkaEntrypoint.class.getResource("/kafka/zk/KafkaZkClient.class") != null) {
      return;
    }
    String problem = "the service is configured for ZooKeeper, which Kafka 4 does not support";
    if (!KafkaSettings.withoutZooKeeper(settings)) {
      fail(
          problem
              + ", and only a single broker with the id 1 can do without it; depend on"
              + " kafka_2.13 version 3.9, or set KAFKA_PROCESS_ROLES and the other variables of KRaft");
    }
    System.out.println("warning: " + problem + "; the broker runs as its own controller");
  }

  /**
   * Runs Kafka's storage tool and returns its exit code. Before Kafka 3.9 the tool runs in a
   * separate JVM, because its only entry point is a main method that exits the JVM.
   */
  private static int format(String... args)
      throws ReflectiveOperationException, IOException, InterruptedException {
    try {
      return (int)
          Class.forName(STORAGE_TOOL)
              .getMethod("execute", String[].class, PrintStream.class)
              .invoke(null, args, System.out);
    } catch (NoSuchMethodException old) {
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      List<String> command = new ArrayList<>(List.of(java, STORAGE_TOOL));
      command.addAll(List.of(args));
      ProcessBuilder tool = new ProcessBuilder(command).inheritIO();
      tool.environment().put("CLASSPATH", System.getProperty("java.class.path"));
      return tool.start().waitFor();
    }
  }

  private static void runMain(String mainClass, String[] args) throws ReflectiveOperationException {
    Class.forName(mainClass).getMethod("main", String[].class).invoke(null, (Object) args);
  }

  /**
   * Throws an exception without a stack trace, so that its message is among the last lines of the
   * task's output.
   */
  private static void fail(String cause) {
    IllegalStateException failure = new IllegalStateException(cause);
    failure.setStackTrace(new StackTraceElement[0]);
    throw failure;
  }
}
