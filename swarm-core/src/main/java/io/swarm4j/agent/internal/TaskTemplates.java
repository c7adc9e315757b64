package io.swarm4j.agent.internal;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.Template;
import io.swarm4j.model.internal.Template.Call;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Expands the templates in one task's environment, hostname, mounts, secrets and configs. All
 * expansions of an instance share one {@link Template.Budget}.
 */
final class TaskTemplates implements Template.Values {
  private static final String RESOURCE = "DOCKER_RESOURCE_";

  private final Agent agent;
  private final Assignment assignment;
  private final NodeDescription node;
  private final Template.Budget budget = new Template.Budget();
  private boolean inVariable;

  TaskTemplates(Agent agent, Assignment assignment) {
    this.agent = agent;
    this.assignment = assignment;
    this.node = agent.runtime().describe();
  }

  /**
   * Returns the runtime's context for the task, with all templates expanded.
   *
   * @throws io.swarm4j.model.InvalidSpecException if a placeholder has no value
   */
  TaskContext context() {
    ContainerSpec container = container();
    ServiceSpec service = assignment.service();
    Map<String, String> env = new TreeMap<>();
    container.env().forEach((name, value) -> env.put(name, variable(name, value)));
    env.putAll(resources(assignment.task().assigned()));
    if (service.isFenced()) {
      env.put(TaskRun.FENCING_TOKEN, Long.toString(assignment.task().generation()));
    }
    String hostname =
        text(
            "task.container.hostname",
            Objects.requireNonNullElse(container.hostname(), assignment.name()));
    List<Mount> mounts = container.mounts().stream().map(this::mount).toList();
    ServiceSpec filled =
        env.equals(container.env()) && mounts.equals(container.mounts())
            ? service
            : service.withTask(
                service.task().withContainer(container.withEnv(env).withMounts(mounts)));
    return new TaskContext(
        assignment.task(),
        filled,
        assignment.name(),
        env,
        hostname,
        files(assignment.files()),
        agent.names(),
        agent.address(),
        assignment.scope(),
        assignment.checksImage(),
        assignment.networks());
  }

  /**
   * Returns the {@code DOCKER_RESOURCE_*} environment variables that list a task's generic
   * resources, as Docker sets them.
   */
  private static Map<String, String> resources(List<GenericResource> assigned) {
    Map<String, String> variables = new TreeMap<>();
    for (GenericResource resource : assigned) {
      String name = RESOURCE + resource.kind().toUpperCase(Locale.ROOT);
      switch (resource) {
        case GenericResource.Named named ->
            variables.merge(name, named.value(), (before, next) -> before + "," + next);
        case GenericResource.Discrete discrete ->
            variables.put(name, Long.toString(discrete.count()));
      }
    }
    return variables;
  }

  /**
   * Returns the files with their templates expanded. Files that are not templates are returned
   * unchanged.
   */
  List<TaskFile> files(List<TaskFile> files) {
    return files.stream().map(this::file).toList();
  }

  private TaskFile file(TaskFile file) {
    if (!file.templated()) {
      return file;
    }
    String name = file.source() == null ? file.target().name() : file.source().toString();
    String text = utf8(file.content());
    Template template =
        file.kind() == TaskFile.Kind.SECRET ? Template.ofSecret(text) : Template.of(text);
    return file.filledIn(Payload.of(template.expand(name, this, budget)));
  }

  /** Returns the names of the task's local volumes, each with whether the task can write to it. */
  Map<String, Boolean> localVolumes() {
    return container().mounts().stream()
        .filter(Mount::isLocalData)
        .collect(
            Collectors.toMap(
                mount -> text("task.container.mounts", Objects.requireNonNull(mount.source())),
                mount -> !mount.readOnly(),
                Boolean::logicalOr));
  }

  private Mount mount(Mount mount) {
    String path = "task.container.mounts." + mount.target();
    Mount filled =
        mount
            .withTarget(text(path, mount.target()))
            .withLabels(texts(path, mount.labels()))
            .withDriverOptions(texts(path, mount.driverOptions()));
    return mount.source() == null ? filled : filled.withSource(text(path, mount.source()));
  }

  /**
   * Expands the value of an environment variable. Other variables that it refers to are inserted
   * without expansion, so that references cannot form a cycle.
   */
  private String variable(String name, String value) {
    inVariable = true;
    try {
      return text("task.container.env." + name, value);
    } finally {
      inVariable = false;
    }
  }

  private String text(String component, String text) {
    return text.contains("{{") ? Template.of(text).expand(component, this, budget) : text;
  }

  private Map<String, String> texts(String component, Map<String, String> written) {
    Map<String, String> filled = new TreeMap<>();
    written.forEach((key, value) -> filled.put(key, text(component, value)));
    return filled;
  }

  private static String utf8(Payload payload) {
    return new String(payload.bytes(), StandardCharsets.UTF_8);
  }

  private ContainerSpec container() {
    return assignment.service().task().container();
  }

  @Override
  public String field(String name) {
    return switch (name) {
      case "Service.ID" -> assignment.task().serviceId().toString();
      case "Service.Name" -> assignment.service().name();
      case "Node.ID" -> agent.node().toString();
      case "Node.Hostname" -> node.hostname();
      case "Node.Platform.OS" -> node.platform().os();
      case "Node.Platform.Architecture" -> node.platform().machine();
      case "Task.ID" -> assignment.task().id().toString();
      case "Task.Name" -> assignment.name() + "." + assignment.task().id();
      case "Task.Slot" -> assignment.task().slot().toString();
      default -> throw new IllegalArgumentException(name);
    };
  }

  @Override
  public Map<String, String> labels() {
    return assignment.service().labels();
  }

  @Override
  public @Nullable String call(Call call) {
    if (call.function().equals("env")) {
      String value = container().env().get(call.argument());
      if (value == null) {
        return null;
      }
      return inVariable ? JobVariables.unescaped(value) : variable(call.argument(), value);
    }
    TaskFile.Kind kind =
        call.function().equals("secret") ? TaskFile.Kind.SECRET : TaskFile.Kind.CONFIG;
    for (TaskFile file : assignment.files()) {
      if (file.kind() == kind && file.target().name().equals(call.argument())) {
        return utf8(file.content());
      }
    }
    return null;
  }
}
