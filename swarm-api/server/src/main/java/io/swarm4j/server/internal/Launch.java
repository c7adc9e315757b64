package io.swarm4j.server.internal;

import io.swarm4j.model.SwarmException;
import io.swarm4j.text.internal.TextFile;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a node's process was started, and runs another program with the same arguments.
 *
 * @param arguments the arguments of the {@code swarm4j} program
 * @param isRepeatable whether the arguments trigger no one-time action, such as a restore
 * @param settings the settings that {@link RestartCheck} compares
 * @param config the configuration file, or null if there is none
 */
record Launch(
    List<String> arguments,
    boolean isRepeatable,
    Map<String, String> settings,
    @Nullable Path config) {
  static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

  /**
   * JVM flags are left out of a check, because they can name ports and files that the node holds.
   */
  private static final Set<String> NOT_FOR_CHECKS =
      Set.of("NOTIFY_SOCKET", "JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS");

  /** Returns a description without the arguments, which can hold secrets. */
  @Override
  public String toString() {
    return "Launch" + settings;
  }

  /** Returns the script that has started this program. */
  static String ownLauncher() {
    return ownJar().resolveSibling("../bin/swarm4j").normalize().toString();
  }

  private static Path ownJar() {
    return Path.of(System.getProperty("java.class.path")).toAbsolutePath();
  }

  /** Checks that every jar of this program can be opened. The JVM silently skips any other jar. */
  static void requireCompleteProgram() {
    Path jar = ownJar();
    if (!jar.endsWith("swarm4j.jar")) {
      return;
    }
    try (JarFile index = new JarFile(jar.toFile())) {
      Manifest manifest = index.getManifest();
      for (String library : manifest.getMainAttributes().getValue("Class-Path").split(" ", -1)) {
        jar = Path.of(ownJar().toUri().resolve(library));
        if (library.endsWith(".jar")) {
          new JarFile(jar.toFile()).close();
        }
      }
    } catch (IOException damaged) {
      throw new SwarmException(jar + " is missing or damaged; install the program again", damaged);
    }
  }

  static boolean canRun(String launcher) {
    return !launcher.isEmpty() && Files.isExecutable(Path.of(launcher));
  }

  /** Returns the content of the configuration file, or an empty string if it cannot be read. */
  String readConfig() {
    try {
      return config == null || !Files.isRegularFile(config) ? "" : TextFile.read(config);
    } catch (IOException unreadable) {
      return "";
    }
  }

  /**
   * Lets a program run its {@link RestartCheck}, and returns its warnings.
   *
   * @throws IOException if the program does not start, or refuses the restart
   */
  String check(String launcher, Map<String, String> facts) throws IOException {
    Properties running = new Properties();
    running.putAll(settings);
    running.putAll(facts);
    StringWriter input = new StringWriter();
    running.store(input, null);
    ProcessBuilder check = new ProcessBuilder(launcher).redirectErrorStream(true);
    check.command().addAll(arguments);
    check.command().add(RestartCheck.OPTION);
    check.environment().keySet().removeAll(NOT_FOR_CHECKS);
    check.environment().put("SWARM_JAVA_OPTS", "-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
    Subprocess.Result result;
    try {
      result = Subprocess.run(check, input.toString(), CHECK_TIMEOUT);
    } catch (IOException failure) {
      // The failure's message is left out, because it quotes the arguments, which can hold secrets.
      throw new IOException(
          launcher + " did not start, or did not finish its check within a minute", failure);
    }
    if (result.exitCode() != 0) {
      throw new IOException(
          "the check by "
              + launcher
              + " has failed, so the node keeps running as before\n"
              + result.output().strip());
    }
    return result.output().strip();
  }

  /** Starts a shell that runs the program when its input ends, which it does with this process. */
  Process startSuccessor(String launcher) throws IOException {
    String remedy = "; add --no-start, and start the next process yourself";
    if (!canRun(launcher)) {
      throw new IOException("the node's user cannot run the program '" + launcher + "'" + remedy);
    }
    if (!isRepeatable) {
      throw new IOException(
          "the node was started with an option for its recovery, which must not be repeated"
              + remedy);
    }
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "read -r _; exec \"$@\" < /dev/null", "sh", launcher));
    command.addAll(arguments);
    return Subprocess.spawn(
        new ProcessBuilder(command)
            .redirectOutput(Redirect.INHERIT)
            .redirectError(Redirect.INHERIT));
  }
}
