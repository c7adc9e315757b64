package io.swarm4j.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.model.FileTarget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the operator has set for all containers of an engine.
 *
 * @param logDriver the default one
 * @param rootUid the machine's id of the containers' root: not 0 with {@code userns-remap}
 * @param rootGid the same for its group
 * @param sharesFiles whether this JVM sees the engine's files, as it does not from a container
 */
record EngineSettings(
    String logDriver, long rootUid, long rootGid, boolean sharesFiles, DaemonOptions options) {
  static final EngineSettings DEFAULT = new EngineSettings("", 0, 0, false, DaemonOptions.NONE);

  /** An engine that remaps users names its data directory after the ids of their root. */
  private static final Pattern REMAPPED = Pattern.compile(".*/(\\d{1,10})\\.(\\d{1,10})");

  /** Of the engine that has answered {@code /info}. Blocks. */
  static EngineSettings of(JsonNode info, EngineAddress engine) {
    String root = info.path("DockerRootDir").asText("");
    Matcher ids = REMAPPED.matcher(root);
    boolean remaps =
        info.path("SecurityOptions").toString().contains("name=userns") && ids.matches();
    boolean local = engine.isLocal() && !root.isEmpty();
    return new EngineSettings(
        info.path("LoggingDriver").asText(""),
        remaps ? Long.parseLong(ids.group(1)) : 0,
        remaps ? Long.parseLong(ids.group(2)) : 0,
        local && Files.isDirectory(Path.of(root)),
        local ? DaemonOptions.find(Path.of("/proc"), Path.of(root)) : DaemonOptions.NONE);
  }

  /** Whether logs are set up otherwise than as the unbounded files of a fresh engine. */
  boolean hasOwnLogging() {
    return options.hasLogOptions() || !logDriver.matches("|json-file|k8s-file");
  }

  /** A task's file with the owner that it needs on the machine. */
  FileTarget onMachine(FileTarget inTask) {
    return new FileTarget(
        inTask.name(), shift(inTask.uid(), rootUid), shift(inTask.gid(), rootGid), inTask.mode());
  }

  private static String shift(String id, long root) {
    return root != 0 && id.matches("\\d{1,10}") ? Long.toString(root + Long.parseLong(id)) : id;
  }
}
