package io.swarm4j.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.json.Json;
import io.swarm4j.event.Relocation;
import io.swarm4j.model.Account;
import io.swarm4j.model.Node;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.TaskErrors;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts nodes, services and tasks to the JSON that the dashboard's scripts read. */
final class StateJson {
  private StateJson() {}

  /** Serializes JSON on a single line, as the data field of a server-sent event requires. */
  static String line(JsonNode json) {
    return new String(Json.bytes(json), UTF_8).strip();
  }

  /** Encodes a server-sent event with the given name and data. */
  static byte[] event(String name, JsonNode data) {
    return ("event: " + name + "\ndata: " + line(data) + "\n\n").getBytes(UTF_8);
  }

  static ObjectNode withoutTasks(View view) {
    ObjectNode node = Json.object();
    node.set("nodes", Json.list(view.nodes(), StateJson::node));
    node.set(
        "services",
        Json.list(
            view.services().stream().filter(service -> !service.isRemoved()).toList(),
            StateJson::service));
    return node;
  }

  /**
   * Converts a change to JSON with the object's kind, its id and its new value, which is null for a
   * removed object. Returns null if the object is not a node, service or task.
   */
  static @Nullable JsonNode change(Change change, View view, boolean output) {
    StoreObject object = change.latest();
    boolean gone =
        change.after() == null || (object instanceof Service service && service.isRemoved());
    String kind =
        object instanceof Node
            ? "nodes"
            : object instanceof Service ? "services" : object instanceof Task ? "tasks" : "";
    if (kind.isEmpty()) {
      return null;
    }
    ObjectNode json = Json.object().put("kind", kind).put("id", object.id().toString());
    if (gone) {
      return json.putNull("now");
    }
    if (object instanceof Node node) {
      json.set("now", node(node));
    } else if (object instanceof Service service) {
      json.set("now", service(service));
    } else if (object instanceof Task task) {
      json.set("now", task(task, view, output));
    }
    return json;
  }

  static ObjectNode node(Node node) {
    ObjectNode json =
        Json.object()
            .put("id", node.id().toString())
            .put("name", node.hostname())
            .put("role", lower(node.role()))
            .put("status", lower(node.status().state()))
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
    if (mode instanceof ServiceMode.Replicated replicated) {
      json.put("wanted", replicated.replicas());
    } else if (mode instanceof ServiceMode.ReplicatedJob job) {
      json.put("wanted", job.totalCompletions());
    }
    json.put(
        "ports",
        service.endpoint().ports().stream().map(StateJson::port).collect(Collectors.joining(", ")));
    if (!service.canarySlots().isEmpty()) {
      service.canarySlots().forEach(json.putArray("canaries")::add);
    }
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

  /** Converts the status report of a task, service or node to JSON. */
  static ObjectNode account(Account account) {
    ObjectNode json =
        Json.object()
            .put("wanted", account.wanted())
            .put("present", account.present())
            .put("doing", account.doing())
            .put("since", Json.time(account.since()));
    account.problems().forEach(json.putArray("problems")::add);
    return json;
  }

  /** Converts the current state, desired state and status message of a task to JSON. */
  private static ObjectNode taskStatus(Task task) {
    Reason reason = task.status().reason();
    return Json.object()
        .put("state", task.state().text())
        .put("desired", task.desiredState().text())
        .put("at", Json.time(task.status().at()))
        .put("message", task.status().message())
        .put("reason", reason == null || reason instanceof Reason.InProgress ? "" : words(reason));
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
