package io.swarm4j.programs.internal;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.internal.Folders;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Mount;
import io.swarm4j.model.internal.ComposeProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Maps the container paths of a task's mounts, configs, secrets and commands to paths on this
 * machine. Replaces these paths, and placeholders such as {@code ${port}}, in the program's
 * arguments and variables.
 */
final class TaskPaths {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(address|port|SWARM_[A-Z_]+)}");

  /**
   * The machine's standard temporary folders. An anonymous mount at one of these paths is not
   * substituted in arguments, because the machine's folder serves the same purpose and contains the
   * task's own files.
   */
  private static final Set<String> SCRATCH =
      Set.of("/tmp", "/var/tmp", "/run", "/var/run", "/dev/shm");

  private final TaskContext context;
  private final Path folder;
  private final TaskRoot root;
  private volatile Map<String, Path> places = Map.of();

  /** Creates the path mapping for a task whose files are kept in the given folder. */
  TaskPaths(TaskContext context, Path folder) {
    this.context = context;
    this.folder = folder;
    this.root = new TaskRoot(folder.resolve("root"));
  }

  /**
   * Creates the task's root folder with a link for each mount, config, secret and command, and adds
   * {@code SWARM_ROOT_DIR} to {@code env}. Blocks on file I/O.
   *
   * @param commands the scripts of the image's commands, keyed by their paths in the image
   */
  void prepare(Map<String, String> env, Map<String, Path> commands) throws IOException {
    Map<String, Path> sources = new HashMap<>(commands);
    Set<String> scratch = new HashSet<>(Set.of("/"));
    for (Mount mount : context.service().task().container().mounts()) {
      sources.put(mount.target().replaceFirst("(?<=.)/+$", ""), source(mount, env));
      if (mount.source() == null && SCRATCH.contains(mount.target())) {
        scratch.add(mount.target());
      }
    }
    for (TaskFile file : context.files()) {
      boolean config = file.kind() == TaskFile.Kind.CONFIG;
      String below = config ? file.path() : file.path().replaceFirst("^" + FileTarget.SECRETS, "");
      Path files = Path.of(env.get(config ? "SWARM_CONFIGS_DIR" : "SWARM_SECRETS_DIR"));
      sources.put(file.path(), Folders.below(files, below));
    }
    Files.createDirectories(root.folder());
    root.link(sources);
    String workingDir = context.service().task().container().workingDir();
    if (workingDir != null
        && workingDir.startsWith("/")
        && !Files.isDirectory(workingDir(workingDir))
        && workingDir(workingDir).startsWith(root.folder())) {
      Files.createDirectories(workingDir(workingDir));
    }
    env.put("SWARM_ROOT_DIR", root.folder().toString());
    sources.keySet().removeAll(scratch);
    places = sources;
  }

  private Path source(Mount mount, Map<String, String> env) throws IOException {
    if (mount.type() == Mount.MountType.BIND) {
      Path source = Path.of(Objects.requireNonNull(mount.source()));
      if (Files.exists(source) || mount.target().equals(mount.source())) {
        return source;
      } else if (ComposeProject.includes(context.service())) {
        // Docker Compose also creates a missing bind source.
        return Files.createDirectories(source);
      }
      throw ProgramTask.failure("bind source path does not exist: " + source + "; create it");
    }
    Path whole =
        mount.isLocalData()
            ? Path.of(env.get("SWARM_VOLUMES_DIR"), mount.source())
            : Files.createTempDirectory(folder, "mount");
    return Files.createDirectories(
        Folders.below(whole, Objects.requireNonNullElse(mount.subpath(), "")));
  }

  /**
   * Maps an absolute working directory to a path on this machine. The result is below the task's
   * root folder if the directory is inside a mount, or if a service with Docker Compose semantics
   * names a directory that does not exist on this machine. Otherwise the path is unchanged.
   */
  Path workingDir(String path) {
    boolean mounted =
        context.service().task().container().mounts().stream()
            .anyMatch(mount -> Path.of(path).startsWith(mount.target()));
    if (!mounted && (Files.exists(Path.of(path)) || !ComposeProject.includes(context.service()))) {
      return Path.of(path);
    }
    return root.folder().resolve(Path.of("/").relativize(Path.of(path).normalize()));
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
    String targets =
        known.keySet().stream()
            .sorted(Comparator.comparing(String::length).reversed())
            .map(Pattern::quote)
            .collect(Collectors.joining("|"));
    return Pattern.compile(
            "(?:(?<![^\\s=:,;'\"<>@(])|(?<=://)|(?<=://localhost)(?<=file:.{11}))("
                + targets
                + ")(?![^\\s/:,;'\")?])")
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement("" + known.get(found.group())));
  }
}
