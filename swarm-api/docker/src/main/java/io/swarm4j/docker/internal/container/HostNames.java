package io.swarm4j.docker.internal.container;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.SpareHostName;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the host names of a runtime's containers apart from the names of services. An engine
 * resolves a container's host name on all its networks, so the task {@code db.1} with the host name
 * {@code db-1} would get connections that are meant for the service {@code db-1}.
 *
 * <p>A new task gets a {@link SpareHostName} where that is harmless. Any other clash causes one
 * warning for each task. A runtime that does not {@linkplain #follow follow} the swarm's state
 * knows only of services with running tasks, and warns only of those on its own node.
 *
 * <p>This class is thread-safe. The watched containers are confined to the runtime's loop.
 */
public final class HostNames {
  private static final Logger LOG = LoggerFactory.getLogger(HostNames.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  /** The prefix of a name that resolves only if its remainder is the name or alias of a service. */
  private static final String TASKS = "tasks.";

  private final Loop loop;
  private final Map<TaskId, Watched> watched = new HashMap<>();
  private volatile @Nullable Discovery services;

  /** A running container. */
  private static final class Watched {
    private final String description;
    private final String hostname;
    private final String remedy;
    private final Map<NetworkId, List<String>> serviceNames;
    private boolean reported;

    Watched(TaskContext task, String hostname) {
      String scope = task.task().scope();
      this.description = (scope.isEmpty() ? "" : scope + "/") + task.name();
      this.hostname = hostname;
      this.remedy = remedy(task);
      this.serviceNames = serviceNames(task);
    }
  }

  public HostNames(Loop loop) {
    this.loop = loop;
  }

  /** Begins to look up services in the swarm's state. Call this method at most once. */
  public void follow(Supplier<View> views) {
    Discovery found = new Discovery(views);
    services = found;
    loop.execute(() -> checkAll(found));
  }

  /**
   * Returns the context with which a task's container is created. It has a spare host name if the
   * default is taken and may change. This method blocks.
   *
   * @param hostname the host name that the container would otherwise get
   */
  public TaskContext choose(TaskContext task, String hostname) {
    ContainerSpec spec = task.service().task().container();
    if (spec.hostname() != null || keepsData(spec) || !isTaken(task, hostname)) {
      return task;
    }
    return new TaskContext(
        task.task(),
        task.service(),
        task.name(),
        task.env(),
        SpareHostName.of(task.service().name(), task.task().id()),
        task.files(),
        task.names(),
        task.nodeAddress(),
        task.scope(),
        task.checksImage(),
        task.networks());
  }

  /**
   * Checks whether a task can have data that depends on its host name, as that of RabbitMQ does.
   */
  private static boolean keepsData(ContainerSpec spec) {
    return spec.mounts().stream()
        .anyMatch(mount ->
            mount.type() == Mount.MountType.BIND
                ? !mount.readOnly()
                : mount.type() != Mount.MountType.TMPFS);
  }

  private boolean isTaken(TaskContext task, String hostname) {
    List<NetworkId> networks = networksAtRisk(serviceNames(task), hostname);
    Discovery known = services;
    if (networks.isEmpty()) {
      return false;
    } else if (known != null) {
      return known.find(TASKS + hostname, networks).known();
    }
    try {
      return !task.names().resolve(TASKS + hostname, networks).isEmpty();
    } catch (UnavailableException noManager) {
      LOG.debug("task={} keeps its host name, because no manager answers", task.name(), noManager);
      return false;
    }
  }

  /** Returns the names of a task's own service on each of the task's networks. */
  private static Map<NetworkId, List<String>> serviceNames(TaskContext task) {
    Map<NetworkId, List<String>> names = new HashMap<>();
    for (Attachment attachment : task.task().attachments()) {
      if (task.networks().stream()
          .anyMatch(each -> each.id().equals(attachment.network()) && !each.spec().ingress())) {
        names.put(
            attachment.network(),
            NamedNetworks.serviceNames(task.service().name(), attachment.aliases()));
      }
    }
    return names;
  }

  /** Returns the networks on which a host name is not also a name of the task's own service. */
  private static List<NetworkId> networksAtRisk(Map<NetworkId, List<String>> own, String hostname) {
    return own.keySet().stream().filter(network -> !hasName(own, network, hostname)).toList();
  }

  private static boolean hasName(
      Map<NetworkId, List<String>> names, NetworkId network, String name) {
    return names.getOrDefault(network, List.of()).stream().anyMatch(name::equalsIgnoreCase);
  }

  /**
   * Logs a warning if a container's host name is or becomes the name of another service.
   *
   * @param end completes when the container has ended
   */
  public void watch(TaskContext task, String hostname, CompletionStage<?> end) {
    TaskId id = task.task().id();
    Watched added = new Watched(task, hostname);
    loop.execute(() -> {
      for (Watched other : watched.values()) {
        compare(added, other);
        compare(other, added);
      }
      watched.put(id, added);
    });
    Callbacks.whenComplete(end, (_, _) -> loop.execute(() -> watched.remove(id)));
  }

  private static void compare(Watched container, Watched other) {
    if (other.serviceNames.keySet().stream()
        .anyMatch(network ->
            hasName(other.serviceNames, network, container.hostname)
                && networksAtRisk(container.serviceNames, container.hostname).contains(network))) {
      report(container);
    }
  }

  private void checkAll(Discovery known) {
    loop.schedule(CHECK_INTERVAL, () -> checkAll(known));
    for (Watched each : watched.values()) {
      List<NetworkId> networks = networksAtRisk(each.serviceNames, each.hostname);
      if (!each.reported
          && !networks.isEmpty()
          && known.find(TASKS + each.hostname, networks).known()) {
        report(each);
      }
    }
  }

  private static void report(Watched container) {
    if (!container.reported) {
      container.reported = true;
      LOG.warn(
          "task={} has the host name {}, which is also the name of another service on its network, so connections to that service can reach this task; rename that service, or {}",
          container.description,
          container.hostname,
          container.remedy);
    }
  }

  private static String remedy(TaskContext task) {
    ContainerSpec spec = task.service().task().container();
    String service = task.service().name();
    return spec.hostname() != null || keepsData(spec)
        ? "set another hostname in the spec of "
            + service
            + " if its data does not depend on the name"
        : "replace this task with docker service update --force " + service;
  }
}
