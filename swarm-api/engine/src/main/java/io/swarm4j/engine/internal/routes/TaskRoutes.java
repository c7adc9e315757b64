package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.READ;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.json.TaskJson;
import io.swarm4j.engine.internal.json.TaskTexts;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Footprint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Serves {@code /tasks}. */
public final class TaskRoutes {
  private static final int MAX_CACHED_SERVICE = 128 << 10;

  private final Access access;
  private final TaskTexts texts = new TaskTexts();

  public TaskRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes.get("/tasks", READ, this::list).get("/tasks/{id}", READ, this::inspect);
  }

  private Response list(Call call) {
    Filters filters =
        call.filters(
            "id", "name", "service", "node", "label", "desired-state", "runtime", "_up-to-date");
    filters.check("desired-state", TaskRoutes::isState);
    Swarm swarm = access.swarm();
    Set<ServiceId> services = new LinkedHashSet<>();
    filters.get("service").forEach(ref -> services.add(swarm.services().get(ref).id()));
    Set<NodeId> nodes = new LinkedHashSet<>();
    filters.get("node").forEach(ref -> nodes.add(node(swarm, ref)));
    View view = swarm.view();
    List<Task> found =
        candidates(view, services, nodes).stream()
            .filter(task -> nodes.isEmpty() || nodes.contains(task.nodeId()))
            .filter(task -> matches(task, filters, view))
            .toList();
    if (!access.isTenant() && !haveLargeSpecs(found, view)) {
      return SwapFields.answer(call, texts.list(found, view));
    }
    // Serializes the tasks without the cache of task JSON. Caching would take too much memory,
    // because each tenant would need its own cache, or because the specs are very large.
    TaskJson json = new TaskJson(view);
    return Answers.texts(found, task -> SwapFields.forClient(call, Json.bytes(json.write(task))));
  }

  /**
   * Returns whether any of the tasks belongs to a service that takes up more than 128 KiB. The JSON
   * of such tasks is not cached. Each task's JSON repeats the service's spec, so the list could
   * take many times as much memory as the swarm's state.
   */
  private static boolean haveLargeSpecs(List<Task> tasks, View view) {
    return tasks.stream()
        .map(Task::serviceId)
        .distinct()
        .anyMatch(id -> Footprint.of(view.service(id)) > MAX_CACHED_SERVICE);
  }

  private NodeId node(Swarm swarm, String reference) {
    var self = access.seat().self();
    return reference.equals("self") && self != null ? self.id() : swarm.nodes().get(reference).id();
  }

  private static List<Task> candidates(View view, Set<ServiceId> services, Set<NodeId> nodes) {
    List<Task> candidates = new ArrayList<>();
    if (!services.isEmpty()) {
      services.forEach(service -> candidates.addAll(view.tasksOf(service)));
    } else if (!nodes.isEmpty()) {
      nodes.forEach(node -> candidates.addAll(view.tasksOn(node)));
    } else {
      candidates.addAll(view.tasks());
    }
    return candidates;
  }

  private static boolean isPlaceholderTask(Task task, View view) {
    Service service = view.service(task.serviceId());
    return service != null && GuestServices.isGuest(service.spec());
  }

  private static boolean matches(Task task, Filters filters, View view) {
    return !isPlaceholderTask(task, view)
        && filters.prefix("id", task.id().toString())
        && filters.any("name", wanted -> view.nameOf(task).startsWith(wanted))
        && filters.any("desired-state", state -> state.equalsIgnoreCase(task.desiredState().text()))
        && filters.is("runtime", "container")
        && (!filters.has("label") || hasLabels(task, filters, view))
        && (!filters.booleanValue("_up-to-date", false) || isUpToDate(task, view));
  }

  private static boolean isState(String text) {
    return Arrays.stream(TaskState.values()).anyMatch(state -> state.text().equalsIgnoreCase(text));
  }

  private static boolean hasLabels(Task task, Filters filters, View view) {
    ServiceSpec spec = view.specOf(task);
    return filters.labels("label", spec.labels(), spec.task().container().labels());
  }

  private static boolean isUpToDate(Task task, View view) {
    Service service = view.service(task.serviceId());
    return service != null
        && (task.specVersion() == service.specVersion()
            || view.specOf(task).task().equals(service.spec().task()));
  }

  private Response inspect(Call call) {
    Swarm swarm = access.swarm();
    Task task = swarm.tasks().get(call.variable("id"));
    return SwapFields.answer(call, Json.bytes(new TaskJson(swarm.view()).write(task)));
  }
}
