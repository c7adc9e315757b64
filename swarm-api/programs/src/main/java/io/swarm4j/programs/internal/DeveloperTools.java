package io.swarm4j.programs.internal;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.Quota;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a debugger or the JaCoCo agent to the JVMs of the programs that the system properties {@code
 * swarm4j.debug} and {@code swarm4j.coverage} select.
 */
final class DeveloperTools {
  private static final Logger LOG = LoggerFactory.getLogger(DeveloperTools.class);
  private static final String DEBUG = "swarm4j.debug";
  private static final String COVERAGE = "swarm4j.coverage";
  private static final String DEBUG_PORT = "5005";
  private static final Pattern JACOCO = Pattern.compile("-javaagent:([^=]*jacoco[^=]*)(?:=(.*))?");
  private static final Pattern JDWP_ON_ALL_ADDRESSES =
      Pattern.compile("(jdwp[=:]\\S*address=)(?:\\*|0\\.0\\.0\\.0):");

  private DeveloperTools() {}

  /**
   * Returns the JVM options that enable debugging or code coverage for the task, or an empty list
   * if neither is requested for it.
   */
  static List<String> options(TaskContext task) {
    List<String> options = new ArrayList<>();
    String[] debugged = System.getProperty(DEBUG, "").split(":", 2);
    String slot = debugged[0].contains(".") ? debugged[0] : debugged[0] + ".1";
    if (means(slot, task.name(), task)) {
      String port = debugged.length == 2 ? debugged[1] : DEBUG_PORT;
      LOG.warn("task={} waits for a debugger at localhost:{}", task.name(), port);
      options.add(
          "-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,address=127.0.0.1:" + port);
    }
    if (Stream.of(System.getProperty(COVERAGE, "").split(" *, *", -1))
        .anyMatch(name -> name.equals("*") || means(name, task.service().name(), task))) {
      options.addAll(jacoco(ManagementFactory.getRuntimeMXBean().getInputArguments()));
    }
    return options;
  }

  private static boolean means(String given, String name, TaskContext task) {
    return name.equals(given)
        || name.equals(task.service().labels().get(Quota.NAMESPACE) + "_" + given);
  }

  /**
   * Returns the JaCoCo agent option for a child JVM, so that the child appends to this JVM's
   * coverage file. Paths are made absolute, because the child has another working directory.
   * Returns an empty list if this JVM runs without JaCoCo.
   *
   * @param own the options of this JVM
   */
  static List<String> jacoco(List<String> own) {
    for (String option : own) {
      Matcher agent = JACOCO.matcher(option);
      if (agent.matches()) {
        String file = "jacoco.exec";
        List<String> settings = new ArrayList<>();
        for (String setting :
            agent.group(2) == null ? new String[0] : agent.group(2).split(",", -1)) {
          if (setting.startsWith("destfile=")) {
            file = setting.substring("destfile=".length());
          } else if (!setting.matches("(append|output|sessionid)=.*")) {
            settings.add(setting);
          }
        }
        settings.add("destfile=" + Path.of(file).toAbsolutePath());
        return List.of(
            "-javaagent:"
                + Path.of(agent.group(1)).toAbsolutePath()
                + "="
                + String.join(",", settings));
      }
    }
    LOG.warn("{} has no effect, because this JVM runs without JaCoCo's agent", COVERAGE);
    return List.of();
  }

  /**
   * Rewrites a JDWP debugger option that listens on all addresses, so that it listens only on the
   * task's address. Otherwise one task would occupy the debugger port for all tasks on this
   * machine. Swarm4J's Java agent cannot redirect this socket, because native code opens it.
   */
  static String onOwnAddress(String text) {
    return JDWP_ON_ALL_ADDRESSES.matcher(text).replaceAll("$1\\${address}:");
  }
}
