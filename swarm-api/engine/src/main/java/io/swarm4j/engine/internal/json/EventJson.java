package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.event.SwarmEvent;
import io.swarm4j.event.internal.Relocation;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An event in the Engine API's {@code /events} stream.
 *
 * @param type the kind of object, such as {@code service}
 * @param action what happened to the object, such as {@code update}
 * @param id the id of the object
 * @param attributes the object's name, and the old and new values of its changed properties
 * @param at the time of the event
 */
public record EventJson(
    String type, String action, String id, Map<String, String> attributes, Instant at) {

  /**
   * Converts a swarm event to an Engine API event, or returns null if there is no equivalent. A
   * task that starts running after a move to another node produces a {@code move} event of its
   * service.
   *
   * @param after the state after the event, which supplies the task and node names for a move
   */
  public static @Nullable EventJson of(SwarmEvent event, View after) {
    return event instanceof SwarmEvent.TaskChanged changed
            && changed.isTransition()
            && changed.after().state() == TaskState.RUNNING
        ? moved(event, changed.after(), Relocation.to(after, changed.after()))
        : of(event);
  }

  /**
   * Converts a swarm event to an Engine API event, or returns null if there is no equivalent. This
   * overload returns null for all task events. Use {@link #of(SwarmEvent, View)} to also report
   * tasks that have moved to another node.
   */
  public static @Nullable EventJson of(SwarmEvent event) {
    return switch (event) {
      case SwarmEvent.ServiceCreated created -> service(event, "create", null, created.service());
      case SwarmEvent.ServiceChanged changed ->
          changed.after().isRemoved()
              ? null
              : service(event, "update", changed.before(), changed.after());
      case SwarmEvent.ServiceRemoved removed -> service(event, "remove", null, removed.service());
      case SwarmEvent.NodeJoined joined -> node(event, "create", null, joined.node());
      case SwarmEvent.NodeChanged changed ->
          node(event, "update", changed.before(), changed.after());
      case SwarmEvent.NodeRemoved removed -> node(event, "remove", null, removed.node());
      case SwarmEvent.ObjectChanged changed -> other(event, changed.before(), changed.after());
      // Other events, such as those of tasks, have no equivalent. Docker reports them only in the
      // container engine that runs the task.
      case SwarmEvent.TaskCreated _, SwarmEvent.TaskChanged _, SwarmEvent.TaskDeleted _ -> null;
    };
  }

  private static @Nullable EventJson moved(SwarmEvent event, Task task, @Nullable Relocation move) {
    if (move == null) {
      return null;
    }
    Map<String, String> attributes = new TreeMap<>();
    attributes.put("name", move.task().substring(0, move.task().lastIndexOf('.')));
    attributes.put("task", move.task());
    attributes.put("reason", move.why());
    put(attributes, "node", move.from(), move.to());
    return new EventJson("service", "move", task.serviceId().toString(), attributes, event.at());
  }

  private static @Nullable EventJson service(
      SwarmEvent event, String action, @Nullable Service before, Service after) {
    if (GuestServices.isGuest(after.spec())) {
      // This service only represents a standalone container in the swarm's state. Emit no event for
      // it, because the container engine already reports the container's events.
      return null;
    }
    Map<String, String> attributes = new TreeMap<>();
    attributes.put("name", after.name());
    if (before != null) {
      put(attributes, "replicas", replicas(before), replicas(after));
      put(
          attributes,
          "image",
          before.spec().task().container().image(),
          after.spec().task().container().image());
      put(attributes, "updatestate", updateState(before), updateState(after));
    }
    return new EventJson("service", action, after.id().toString(), attributes, event.at());
  }

  private static String replicas(Service service) {
    return service.spec().mode() instanceof ServiceMode.Replicated mode
        ? Integer.toString(mode.replicas())
        : "";
  }

  private static String updateState(Service service) {
    return service.updateStatus() == null
        ? ""
        : service.updateStatus().state().name().toLowerCase(Locale.ROOT);
  }

  private static EventJson node(
      SwarmEvent event, String action, @Nullable Node before, Node after) {
    Map<String, String> attributes = new TreeMap<>();
    attributes.put("name", after.hostname());
    if (before != null) {
      put(
          attributes,
          "availability",
          Constants.text(before.spec().availability()),
          Constants.text(after.spec().availability()));
      put(attributes, "role", Constants.text(before.role()), Constants.text(after.role()));
      put(
          attributes,
          "state",
          Constants.text(before.status().state()),
          Constants.text(after.status().state()));
      put(attributes, "leader", leader(before), leader(after));
      put(attributes, "reachability", reachability(before), reachability(after));
    }
    return new EventJson("node", action, after.id().toString(), attributes, event.at());
  }

  private static String leader(Node node) {
    return Boolean.toString(node.manager() != null && node.manager().leader());
  }

  private static String reachability(Node node) {
    if (node.manager() == null) {
      return "";
    }
    return node.manager().reachable() ? "reachable" : "unreachable";
  }

  private static void put(Map<String, String> target, String name, String before, String after) {
    if (!before.equals(after)) {
      putText(target, name + ".old", before);
      putText(target, name + ".new", after);
    }
  }

  /**
   * Adds an attribute unless its value is empty. For example, a service's first update has an empty
   * previous update state.
   */
  private static void putText(Map<String, String> target, String name, String value) {
    if (!value.isEmpty()) {
      target.put(name, value);
    }
  }

  private static @Nullable EventJson other(
      SwarmEvent event, @Nullable StoreObject before, @Nullable StoreObject after) {
    StoreObject latest = Objects.requireNonNull(after == null ? before : after);
    String action = before == null ? "create" : after == null ? "remove" : "update";
    String id = latest.id().toString();
    return switch (latest) {
      case Network network ->
          new EventJson("network", action, id, Map.of("name", network.name()), event.at());
      case Secret secret ->
          new EventJson("secret", action, id, Map.of("name", secret.spec().name()), event.at());
      case Config config ->
          new EventJson("config", action, id, Map.of("name", config.spec().name()), event.at());
      case Cluster _,
          Node _,
          Scope _,
          Service _,
          StoredRecord _,
          Task _,
          UsageAccount _,
          Volume _ ->
          null;
    };
  }

  /** Serializes this event as one line of the event stream. */
  public byte[] line() {
    ObjectNode node = Json.object().put("Type", type).put("Action", action);
    node.putObject("Actor").put("ID", id).set("Attributes", Json.map(attributes));
    long nanos = at.getEpochSecond() * 1_000_000_000L + at.getNano();
    return Json.bytes(
        node.put("scope", "swarm").put("time", at.getEpochSecond()).put("timeNano", nanos));
  }
}
