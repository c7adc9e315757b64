package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.READ;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.ContainerJson;
import io.swarm4j.engine.internal.json.FilterJson;
import io.swarm4j.engine.internal.json.HostPorts;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.proxy.EngineListing;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.engine.internal.proxy.NetworkNames;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves the routes that list and inspect containers. The containers of tasks are described from
 * the swarm's state, or by the node's container engine if the node has one.
 */
public final class ContainerRoutes {
  private static final String[] FILTERS = {
    "ancestor",
    "annotation",
    "before",
    "exited",
    "expose",
    "health",
    "id",
    "is-task",
    "isolation",
    "label",
    "name",
    "network",
    "node",
    "publish",
    "scope",
    "since",
    "status",
    "volume"
  };

  private static final String[] FILTERS_BEFORE_56 =
      Arrays.stream(FILTERS).filter(name -> !name.equals("annotation")).toArray(String[]::new);

  private static final Set<String> STATES =
      Set.of("created", "restarting", "running", "removing", "paused", "exited", "dead");

  private static final Set<String> VERDICTS = Set.of("starting", "healthy", "unhealthy", "none");

  private final Access access;

  public ContainerRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .addAsync("GET", "/containers/json", READ, this::list)
        .addAsync("GET", "/containers/{id}/json", READ, this::inspect);
  }

  private CompletionStage<Response> list(Call call) {
    Filters filters = call.filters(call.version().hasAdditionsOf(56) ? FILTERS : FILTERS_BEFORE_56);
    LocalEngine engine = access.engine();
    if (engine == null || filters.has("node") || filters.has("scope")) {
      return CompletableFuture.completedFuture(ofTasks(call, filters));
    }
    NetworkNames names = NetworkNames.of(access);
    // Applies the "publish" filter here instead of passing it to the container engine, because the
    // engine does not know all ports that tasks publish.
    List<PortFilter> wanted =
        filters.get("publish").stream().map(ports -> PortFilter.parse("publish", ports)).toList();
    Call known = call.with(names.forEngine(withoutPublish(call.request())));
    return (filters.has(EngineListing.IS_TASK)
            ? EngineListing.list(engine, known, filters.booleanValue(EngineListing.IS_TASK, true))
            : engine.list(known))
        .thenApply(found ->
            names.forClients(found).stream()
                .filter(
                    each -> wanted.isEmpty() || wanted.stream().anyMatch(one -> one.findsIn(each)))
                .toList())
        .thenApply(found -> Answers.json(Json.list(found, each -> each)));
  }

  private static Request withoutPublish(Request request) {
    Map<String, Set<String>> filters = FilterJson.read(request.query().get("filters", ""));
    return filters.remove("publish") == null
        ? request
        : request.withParameter("filters", FilterJson.write(filters));
  }

  private Response ofTasks(Call call, Filters filters) {
    filters.allow("status", STATES);
    filters.allow("health", VERDICTS);
    filters.get("publish").forEach(ports -> PortFilter.parse("publish", ports));
    filters.get("expose").forEach(ports -> PortFilter.parse("expose", ports));
    if (access.seat().isLeaderless() && (filters.has("node") || filters.has("scope"))) {
      // Waits for a leader, and fails if none appears. Without a leader, this node knows only its
      // own tasks, but these filters also cover the tasks of other nodes.
      access.member().view();
    }
    TaskContainers containers = TaskContainers.of(access);
    ContainerJson json = new ContainerJson(containers.view(), access.seat().time().now());
    long limit = call.count("limit");
    boolean all =
        limit > 0
            || call.query().flag("all")
            || List.of("status", "exited", "before", "since").stream().anyMatch(filters::has);
    List<Task> found =
        candidates(containers, filters).stream()
            .filter(task -> all || ContainerJson.isRunning(task))
            .filter(task -> matches(task, containers, filters))
            .sorted(
                Comparator.comparing((Task task) -> task.meta().createdAt())
                    .reversed()
                    .thenComparing(Task::id))
            .limit(limit > 0 ? limit : Long.MAX_VALUE)
            .toList();
    boolean health = call.version().hasAdditionsOf(52);
    return Answers.list(
        found, task -> health ? withHealth(json.summary(task), task) : json.summary(task));
  }

  private static ObjectNode withHealth(ObjectNode summary, Task task) {
    TaskHealth health = ContainerJson.isRunning(task) ? task.status().health() : null;
    summary
        .putObject("Health")
        .put("Status", health == null ? "none" : health.state().name().toLowerCase(Locale.ROOT))
        .put("FailingStreak", health == null ? 0 : health.failingStreak());
    return summary;
  }

  /**
   * Returns the tasks whose containers are candidates for the list. These are this node's tasks,
   * unless the filter {@code node=NAME} or {@code scope=swarm} selects other nodes.
   */
  private List<Task> candidates(TaskContainers containers, Filters filters) {
    if (filters.has("node")) {
      Swarm swarm = access.member();
      return filters.get("node").stream()
          .flatMap(node -> containers.on(swarm.nodes().get(node).id()).stream())
          .toList();
    }
    return filters.get("scope").contains("swarm") ? containers.everywhere() : containers.here();
  }

  private static boolean matches(Task task, TaskContainers containers, Filters filters) {
    Service service = containers.view().service(task.serviceId());
    ServiceSpec spec = containers.view().specOf(task);
    ContainerSpec container = spec.task().container();
    String state = ContainerJson.isRunning(task) ? "running" : "exited";
    ContainerStatus status = task.status().container();
    Integer exit = status == null ? null : status.exitCode();
    TaskHealth health = task.status().health();
    String verdict = health == null ? "none" : health.state().name().toLowerCase(Locale.ROOT);
    List<PortSpec> published = HostPorts.of(task, containers.view());
    return filters.matches("id", TaskContainers.id(task))
        && (filters.matches("name", containers.name(task))
            || filters.matches("name", "/" + containers.name(task)))
        && filters.any("ancestor", image -> isOf(container.image(), image))
        // An annotation filter never matches, because the containers of tasks have no annotations.
        && !filters.has("annotation")
        && filters.is("status", state)
        && filters.is("exited", String.valueOf(exit == null ? 0 : exit))
        && filters.is("health", verdict)
        && filters.booleanValue("is-task", true)
        && filters.any("publish", ports -> publishes(published, PortFilter.parse("publish", ports)))
        && filters.any("expose", ports -> exposes(spec, PortFilter.parse("expose", ports)))
        && filters.any("network", network -> isAttached(task, network, containers))
        && filters.any("before", other -> age(task, other, containers) < 0)
        && filters.any("since", other -> age(task, other, containers) > 0)
        && filters.any("volume", place -> mounts(container.mounts(), place))
        && filters.labels(
            "label",
            container.labels(),
            Map.of(
                "com.docker.swarm.service.name", service == null ? "" : service.name(),
                "com.docker.swarm.service.id", task.serviceId().toString(),
                "com.docker.swarm.task.id", task.id().toString(),
                "com.docker.swarm.node.id", String.valueOf(task.nodeId())));
  }

  private static boolean publishes(List<PortSpec> published, PortFilter wanted) {
    return published.stream().anyMatch(port -> wanted.finds(port.protocol(), port.published()));
  }

  private static boolean exposes(ServiceSpec spec, PortFilter wanted) {
    return spec.task().container().exposedPorts().stream()
            .anyMatch(port -> wanted.finds(Protocol.TCP, port))
        || spec.endpoint().ports().stream()
            .anyMatch(port -> wanted.finds(port.protocol(), port.target()));
  }

  private static boolean isOf(String image, String wanted) {
    return image.equals(wanted) || image.startsWith(wanted + ":") || image.startsWith(wanted + "@");
  }

  /**
   * Compares the creation times of two containers. The result is negative if the container of
   * {@code task} is older than the container named {@code other}, and positive if it is newer.
   */
  private static int age(Task task, String other, TaskContainers containers) {
    return task.meta().createdAt().compareTo(containers.find(other).meta().createdAt());
  }

  private static boolean mounts(List<Mount> mounts, String place) {
    return mounts.stream()
        .anyMatch(mount -> place.equals(mount.source()) || place.equals(mount.target()));
  }

  private static boolean isAttached(Task task, String network, TaskContainers containers) {
    return task.attachments().stream()
        .map(attachment -> containers.view().network(attachment.network()))
        .anyMatch(found ->
            found != null
                && (found.name().equals(network) || found.id().toString().equals(network)));
  }

  private CompletionStage<Response> inspect(Call call) {
    LocalEngine engine = access.engine();
    return engine == null || TaskContainers.isElsewhere(access, call.variable("id"))
        ? CompletableFuture.completedFuture(ofTask(call))
        : engine
            .read(call)
            .thenApply(found -> Answers.json(NetworkNames.of(access).forClients(found)));
  }

  private Response ofTask(Call call) {
    TaskContainers containers = TaskContainers.of(access);
    Task task = containers.find(call.variable("id"));
    ContainerJson json = new ContainerJson(containers.view(), access.seat().time().now());
    return Answers.json(json.details(task));
  }
}
