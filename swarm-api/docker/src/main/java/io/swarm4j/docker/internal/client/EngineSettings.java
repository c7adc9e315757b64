package io.swarm4j.docker.internal.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.FileTarget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The engine-wide settings that affect how the runtime creates containers.
 *
 * @param logDriver the name of the engine's default log driver
 * @param rootUid the host's user id for root in containers, which is 0 unless {@code userns-remap}
 *     is enabled
 * @param rootGid the host's group id for root in containers
 * @param sharesFiles whether this JVM sees the same files as the engine, which is not the case if
 *     the JVM runs in a container
 * @param rootless whether the engine runs as an ordinary user, who is root in its containers
 */
public record EngineSettings(
    String logDriver,
    long rootUid,
    long rootGid,
    boolean sharesFiles,
    boolean rootless,
    DaemonOptions options) {
  public static final EngineSettings DEFAULT =
      new EngineSettings("", 0, 0, false, false, DaemonOptions.NONE);

  /**
   * Matches the data directory of an engine with {@code userns-remap}, whose name is the remapped
   * {@code <uid>.<gid>} of root.
   */
  private static final Pattern REMAPPED = Pattern.compile(".*/(\\d{1,10})\\.(\\d{1,10})");

  /**
   * Reads the settings from the engine's {@code /info} response and, for a local engine, from the
   * daemon's configuration. This method blocks.
   */
  static EngineSettings of(JsonNode info, EngineAddress engine) {
    String root = info.path("DockerRootDir").asText("");
    Matcher ids = REMAPPED.matcher(root);
    boolean remaps =
        info.path("SecurityOptions").toString().contains("name=userns") && ids.matches();
    boolean local = Transports.isLocal(engine) && !root.isEmpty();
    return new EngineSettings(
        info.path("LoggingDriver").asText(""),
        remaps ? Long.parseLong(ids.group(1)) : 0,
        remaps ? Long.parseLong(ids.group(2)) : 0,
        local && Files.isDirectory(Path.of(root)),
        info.path("SecurityOptions").toString().contains("name=rootless"),
        local ? DaemonOptions.find(Path.of("/proc"), Path.of(root)) : DaemonOptions.NONE);
  }

  /**
   * Returns whether the operator has configured a log driver or log options for the container
   * engine. Without such a configuration, the engine writes log files of unbounded size.
   */
  public boolean hasOwnLogging() {
    return options.hasLogOptions() || !logDriver.matches("|json-file|k8s-file");
  }

  /**
   * Returns the file target with its owner translated from container ids to host ids, which differ
   * with {@code userns-remap}.
   */
  public FileTarget onMachine(FileTarget inTask) {
    return new FileTarget(
        inTask.name(), shift(inTask.uid(), rootUid), shift(inTask.gid(), rootGid), inTask.mode());
  }

  private static String shift(String id, long root) {
    return root != 0 && id.matches("\\d{1,10}") ? Long.toString(root + Long.parseLong(id)) : id;
  }
}
