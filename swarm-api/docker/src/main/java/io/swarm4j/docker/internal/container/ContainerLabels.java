package io.swarm4j.docker.internal.container;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds and reads the labels of task containers. The runtime uses the {@code io.swarm4j.*} labels
 * to find its containers after a restart. Other tools use Docker's {@code com.docker.swarm.*}
 * labels to identify a container's service and task.
 */
public final class ContainerLabels {
  public static final String OWNER = "io.swarm4j.owner";
  public static final String SCOPE = "io.swarm4j.scope";
  public static final String SCOPE_ID = "io.swarm4j.scope.id";
  public static final String TASK = "io.swarm4j.task";
  public static final String SERVICE = "com.docker.swarm.service.id";
  public static final String TEST_SESSION = "io.swarm4j.session";
  public static final String TRANSIENT_SESSION = "io.swarm4j.transient";

  /** The label with the id of the swarm, which a container gets if it mounts a volume. */
  public static final String SWARM = "io.swarm4j.swarm";

  /**
   * The label that lists the versions of the container's secrets and configs, such as {@code
   * secret:key@1,config:settings@2}.
   */
  private static final String PAYLOADS = "io.swarm4j.payloads";

  private static final Pattern PAYLOAD = Pattern.compile("(secret|config):([^,]+)@(\\d{1,9})");
  private static final String DOCKER_PREFIX = "com.docker.swarm.";

  private ContainerLabels() {}

  /**
   * Returns the labels for a task's container. They include the labels from the task's spec, which
   * cannot override the labels that the swarm sets.
   */
  public static Map<String, String> of(String owner, TaskContext context) {
    Map<String, String> labels = new LinkedHashMap<>(context.service().task().container().labels());
    labels.put(OWNER, owner);
    labels.put(TASK, context.task().id().toString());
    labels.putAll(ofScope(context));
    String swarm = VolumeSharing.of(context.service()).swarm();
    if (!swarm.isEmpty()) {
      labels.put(SWARM, swarm);
    }
    if (!context.files().isEmpty()) {
      labels.put(PAYLOADS, text(TaskFile.versions(context.files())));
    }
    labels.put(DOCKER_PREFIX + "task", "");
    labels.put(DOCKER_PREFIX + "task.id", context.task().id().toString());
    labels.put(DOCKER_PREFIX + "task.name", ContainerNames.of(context));
    labels.put(SERVICE, context.task().serviceId().toString());
    labels.put(DOCKER_PREFIX + "service.name", context.service().name());
    if (context.task().nodeId() != null) {
      labels.put(DOCKER_PREFIX + "node.id", context.task().nodeId().toString());
    }
    return labels;
  }

  /**
   * Returns the labels that record the task's scope on its containers and volumes. The map is empty
   * for the default scope.
   */
  public static Map<String, String> ofScope(TaskContext context) {
    return ofScope(context.task().scope(), context.scope());
  }

  public static Map<String, String> ofScope(String name, @Nullable ScopeId id) {
    return id == null ? Map.of() : Map.of(SCOPE, name, SCOPE_ID, id.toString());
  }

  private static String text(List<PayloadVersion> payloads) {
    return payloads.stream()
        .map(each -> (each.secret() ? "secret:" : "config:") + each.name() + "@" + each.version())
        .collect(Collectors.joining(","));
  }

  /**
   * Returns the versions of the secrets and configs with which a container was created, as recorded
   * in its labels.
   */
  public static List<PayloadVersion> payloads(Map<String, String> labels) {
    return PAYLOAD
        .matcher(labels.getOrDefault(PAYLOADS, ""))
        .results()
        .map(each ->
            new PayloadVersion(
                each.group(1).equals("secret"), each.group(2), Integer.parseInt(each.group(3))))
        .toList();
  }

  /** Returns the task id from a container's labels, if they have a valid one. */
  public static Optional<TaskId> task(Map<String, String> labels) {
    return id(labels.get(TASK), TaskId::parse);
  }

  public static Optional<NodeId> node(Map<String, String> labels) {
    return id(labels.get(DOCKER_PREFIX + "node.id"), NodeId::parse);
  }

  public static Optional<ServiceId> service(Map<String, String> labels) {
    return id(labels.get(SERVICE), ServiceId::parse);
  }

  /** Returns the name of the service of a task's container, or an empty string. */
  public static String serviceName(Map<String, String> labels) {
    return labels.getOrDefault(DOCKER_PREFIX + "service.name", "");
  }

  /** Returns the name with which a task's container was created, or an empty string. */
  public static String name(Map<String, String> labels) {
    return labels.getOrDefault(DOCKER_PREFIX + "task.name", "");
  }

  private static <T> Optional<T> id(@Nullable String text, Function<String, T> parser) {
    try {
      return Optional.ofNullable(text).map(parser);
    } catch (InvalidSpecException unreadable) {
      return Optional.empty();
    }
  }
}
