package io.swarm4j.programs.internal;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.Mount;
import io.swarm4j.model.internal.ComposeProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rewrites the arguments and variables of a program for this machine. Container paths are replaced
 * with local paths, and placeholders such as <code>${port}</code> with their values.
 */
final class TaskPaths {
  private static final Pattern PLACEHOLDER =
      Pattern.compile("\\$\\{(address|port|SWARM_[A-Z0-9_]+)}");

  /**
   * The machine's standard temporary folders. Normally, a mount's container path in a task's
   * arguments is replaced by the mount's location on this machine. That is not done for an
   * anonymous mount at one of these paths. The machine's folder serves the same purpose, and the
   * task's own files lie inside it.
   */
  private static final Set<String> SCRATCH =
      Set.of("/tmp", "/var/tmp", "/run", "/var/run", "/dev/shm");

  private final TaskContext context;
  private final ProgramFiles files;
  private volatile Map<String, Path> places = Map.of();

  TaskPaths(TaskContext context, ProgramFiles files) {
    this.context = context;
    this.files = files;
  }

  /**
   * Creates the task's mounts on this machine. Also adds two variables to {@code env} that tell the
   * program where to find them. {@code SWARM_ROOT_DIR} is the task's root folder, and {@code
   * SWARM_MOUNTS} maps each mount target to its real path. This method blocks.
   *
   * @param commands the scripts that implement the image's commands, keyed by the path that each
   *     command would have in a container
   */
  void prepare(Map<String, String> env, Map<String, Path> commands, List<String> dataFolders)
      throws IOException {
    Map<String, Path> sources = files.mount(env, commands, dataFolders);
    String workingDir = context.service().task().container().workingDir();
    if (workingDir != null
        && workingDir.startsWith("/")
        && !Files.isDirectory(workingDir(workingDir))
        && workingDir(workingDir).startsWith(files.root())) {
      Files.createDirectories(workingDir(workingDir));
    }
    sources.remove("/");
    for (Mount mount : context.service().task().container().mounts()) {
      if (mount.source() == null && SCRATCH.contains(mount.target())) {
        sources.remove(mount.target());
      }
    }
    env.put("SWARM_ROOT_DIR", files.plain(files.root(), "root").toString());
    env.put(
        "SWARM_MOUNTS",
        longestFirst(sources)
            .map(target -> target + "\t" + sources.get(target))
            .collect(Collectors.joining("\n")));
    places = sources;
  }

  /** Returns the mounted folders by their targets. */
  Map<String, Path> folders() {
    Map<String, Path> folders = new HashMap<>(places);
    folders.values().removeIf(source -> !Files.isDirectory(source));
    return folders;
  }

  private static Stream<String> longestFirst(Map<String, Path> places) {
    return places.keySet().stream().sorted(Comparator.comparingInt(String::length).reversed());
  }

  /**
   * Maps a task's absolute working directory to a path on this machine. The path is moved below the
   * task's root folder in two cases, and is otherwise returned unchanged. The first case is a
   * directory inside one of the task's mounts. The second is a directory that does not exist on
   * this machine, if the service runs with Docker Compose semantics.
   */
  Path workingDir(String path) {
    boolean mounted =
        context.service().task().container().mounts().stream()
            .anyMatch(mount -> Path.of(path).startsWith(mount.target()));
    if (!mounted && (Files.exists(Path.of(path)) || !ComposeProject.includes(context.service()))) {
      return Path.of(path);
    }
    return files.root().resolve(Path.of("/").relativize(Path.of(path).normalize()));
  }

  /**
   * Returns the path on this machine, with symbolic links resolved, for a container path that is
   * inside a mount.
   */
  Path real(String path) throws IOException {
    Path place = Path.of(withPaths(path));
    return Files.exists(place) ? place.toRealPath() : place;
  }

  String expand(String text, Map<String, String> env) {
    return PLACEHOLDER
        .matcher(withPaths(text))
        .replaceAll(found -> Matcher.quoteReplacement(value(found.group(1), env)));
  }

  private String value(String name, Map<String, String> env) {
    if (name.equals("port") && !env.containsKey("PORT")) {
      throw ProgramTask.failure(
          "${port} stands for the first declared port, but service "
              + context.service().name()
              + " has none: declare it with expose, or with Program.withPorts");
    }
    String variable =
        switch (name) {
          case "address" -> "SWARM_TASK_ADDRESS";
          case "port" -> "PORT";
          default -> name;
        };
    return env.getOrDefault(variable, "${" + name + "}");
  }

  /**
   * Replaces the container paths in the text with their paths on this machine. A target matches
   * only at the start of a path and as whole segments, so {@code /data} is replaced in {@code
   * /data/db} but not in {@code http://db/data}.
   */
  private String withPaths(String text) {
    Map<String, Path> known = places;
    if (known.isEmpty()) {
      return text;
    }
    String targets = longestFirst(known).map(Pattern::quote).collect(Collectors.joining("|"));
    return Pattern.compile(
            "(?:(?<![^\\s=:,;'\"<>@(])|(?<=://)|(?<=://localhost)(?<=file:.{11}))("
                + targets
                + ")(?![^\\s/:,;'\")?])")
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement("" + known.get(found.group())));
  }
}
