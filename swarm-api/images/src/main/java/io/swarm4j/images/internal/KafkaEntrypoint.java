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
 * The first process of a Kafka task: writes the configuration, formats the storage and runs the
 * broker, or runs one of Kafka's tools. Beside {@link KafkaSettings} it needs only the JDK.
 */
public final class KafkaEntrypoint {
  /** The system property with the first line of the log. */
  static final String BANNER = "swarm4j.kafka.banner";

  /** The system property with the main class of a tool to run in place of the broker. */
  static final String TOOL = "swarm4j.kafka.tool";

  private static final String STORAGE_TOOL = "kafka.tools.StorageTool";

  /** Brokers that name no cluster form one together. */
  private static final String DEFAULT_CLUSTER = "c3dhcm00ai1rYWZrYS0wMQ";

  private KafkaEntrypoint() {}

  /** Takes the arguments of the broker or tool. */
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
    Path file = root.resolveSibling("server.properties");
    try (OutputStream out = Files.newOutputStream(file)) {
      settings.store(out, null);
    }
    if (settings.containsKey("process.roles")) { // else ZooKeeper has the cluster's id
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

  /** The tool's main method ends its JVM, and before Kafka 3.9 there is no other way in. */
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

  /** Without a stack trace, so that the cause is among the task's last lines. */
  private static void fail(String cause) {
    IllegalStateException failure = new IllegalStateException(cause);
    failure.setStackTrace(new StackTraceElement[0]);
    throw failure;
  }
}
