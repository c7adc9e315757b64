package io.swarm4j.programs.internal;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Mount;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Replaces placeholders in a program's arguments and variables, and the paths that a container
 * would have for volumes, configs and secrets.
 */
final class TaskPaths {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(address|port|SWARM_[A-Z_]+)}");

  private final TaskContext context;

  TaskPaths(TaskContext context) {
    this.context = context;
  }

  String expand(String text, Map<String, String> env) {
    return PLACEHOLDER
        .matcher(withPaths(text, env))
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

  /** Only whole paths, and what is below them: not {@code /data} in {@code http://db/data}. */
  private String withPaths(String text, Map<String, String> env) {
    Map<String, String> places = places(env);
    if (places.isEmpty()) {
      return text;
    }
    String targets =
        places.keySet().stream()
            .sorted(Comparator.comparing(String::length).reversed())
            .map(Pattern::quote)
            .collect(Collectors.joining("|"));
    return Pattern.compile("(?<![^\\s=:,;'\"])(" + targets + ")(?![^\\s/:,;'\"])")
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement("" + places.get(found.group())));
  }

  private Map<String, String> places(Map<String, String> env) {
    Map<String, String> places = new HashMap<>();
    for (Mount mount : context.service().task().container().mounts()) {
      if (mount.isLocalData()) {
        places.put(mount.target(), env.get("SWARM_VOLUMES_DIR") + "/" + mount.source());
      }
    }
    for (TaskFile file : context.files()) {
      if (file.kind() == TaskFile.Kind.CONFIG) {
        places.put(file.path(), env.get("SWARM_CONFIGS_DIR") + file.path());
      } else if (!file.path().startsWith(FileTarget.SECRETS)) { // the runtime replaces those
        places.put(file.path(), env.get("SWARM_SECRETS_DIR") + file.path());
      }
    }
    return places;
  }
}
