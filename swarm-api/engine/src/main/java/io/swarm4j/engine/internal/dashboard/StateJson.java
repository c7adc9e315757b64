package io.swarm4j.engine.internal.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.event.internal.Relocation;
import io.swarm4j.model.Node;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.TaskErrors;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/** Converts nodes, services and tasks to the JSON that the dashboard's scripts read. */
final class StateJson {
  private StateJson() {}

  static ObjectNode node(Node node) {
    ObjectNode json =
        Json.object()
            .put("id", node.id().toString())
            .put("name", node.hostname())
            .put("role", lower(node.role()))
            .put("status", lower(node.status().state()))
            .put("since", Json.time(node.status().since()))
            .put("message", node.trouble())
            .put("availability", lower(node.spec().availability()))
            .put("address", node.status().address())
            .put("leader", node.manager() != null && node.manager().leader())
            .put("cpus", node.capacity().nanoCpus() / 1e9)
            .put("memory", node.capacity().memoryBytes());
    json.set("labels", Json.map(node.spec().labels()));
    return json;
  }

  static ObjectNode service(Service service) {
    ServiceMode mode = service.spec().mode();
    ObjectNode json =
        Json.object()
            .put("id", service.id().toString())
            .put("name", service.qualifiedName())
            .put("mode", mode(mode))
            .put("image", image(service.spec().task().container().image()))
            .put("version", service.specVersion());
    json.put(
        "ports",
        service.endpoint().ports().stream().map(StateJson::port).collect(Collectors.joining(", ")));
    json.set("policy", policy(service.spec().effectiveUpdate()));
    UpdateStatus update = service.updateStatus();
    if (update != null) {
      json.put("update", service.hold() == null ? words(update.state()) : "held")
          .put("updateMessage", update.message())
          .put("updateStartedAt", Json.time(update.startedAt()));
      if (update.completedAt() != null) {
        json.put("updateCompletedAt", Json.time(update.completedAt()));
      }
    }
    return json;
  }

  private static ObjectNode policy(UpdatePolicy policy) {
    return Json.object()
        .put("parallelism", policy.parallelism())
        .put("delay", policy.delay().toMillis() / 1e3)
        .put("order", words(policy.order()))
        .put("onFailure", words(policy.failureAction()));
  }

  private static String mode(ServiceMode mode) {
    String kind = mode.isGlobal() ? "global" : "replicated";
    return mode.isJob() ? kind + " job" : kind;
  }

  private static String port(PortSpec port) {
    return port.published() + "→" + port.target() + "/" + lower(port.protocol());
  }

  /**
   * Converts a task to JSON, including its state and its error.
   *
   * @param output whether the viewer may see task output. If false, the error is reduced to its
   *     known causes, because the error may quote the output.
   */
  static ObjectNode task(Task task, View view, boolean output) {
    TaskStatus shown =
        output ? TaskErrors.forInspection(view, task) : Disclosure.summary(task.status());
    TaskSpec spec = view.specOf(task).task();
    String image = spec.container().image();
    Resources reserved = spec.resources().reserved();
    ObjectNode json =
        taskStatus(task)
            .put("id", task.id().toString())
            .put("name", view.qualifiedNameOf(task))
            .put("service", task.serviceId().toString())
            .put("node", task.nodeId() == null ? "" : task.nodeId().toString())
            .put("image", image(image))
            .put("digest", digest(image))
            .put("version", task.specVersion())
            .put("cpus", reserved.nanoCpus() / 1e9)
            .put("memory", reserved.memoryBytes())
            .put("error", Relocation.remark(view, task, shown.err()));
    Relocation move = Relocation.to(view, task);
    if (move != null) {
      json.put("movedFrom", move.from()).put("movedFor", move.why());
    }
    if (task.status().health() != null) {
      json.put("health", lower(task.status().health().state()));
    }
    return json;
  }

  /** Converts the current state, desired state and reason of a task to JSON. */
  private static ObjectNode taskStatus(Task task) {
    Reason reason = task.status().reason();
    boolean repeatsState =
        reason instanceof Reason.InProgress
            || reason instanceof Reason.Stopped
            || (reason instanceof Reason.Exited && task.state() == TaskState.COMPLETE);
    return Json.object()
        .put("state", task.state().text())
        .put("desired", task.desiredState().text())
        .put("at", Json.time(task.status().at()))
        .put("serving", task.status().isServing())
        .put("reason", reason == null || repeatsState ? "" : words(reason));
  }

  /**
   * Converts the class name of a reason to lower-case words. For example, {@code NoSuitableNode}
   * becomes {@code no suitable node}.
   */
  private static String words(Reason reason) {
    return reason
        .getClass()
        .getSimpleName()
        .replaceAll("([a-z])([A-Z])", "$1 $2")
        .toLowerCase(Locale.ROOT);
  }

  private static String image(String reference) {
    return new ImageReference(reference).withoutDigest();
  }

  private static String digest(String reference) {
    return Objects.requireNonNullElse(new ImageReference(reference).digest(), "");
  }

  private static String words(Enum<?> constant) {
    return lower(constant).replace('_', ' ');
  }

  private static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
