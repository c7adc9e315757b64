package io.swarm4j.engine.internal.dashboard;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.internal.explain.Judgements;
import io.swarm4j.model.Id;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The state of the swarm at one point in time, as the page shows it. A frame holds the JSON of all
 * nodes and services. The JSON of tasks is built only while it is sent, because a swarm can have
 * very many tasks. Instances are immutable.
 *
 * @param id the random name by which a page asks for the changes since this frame
 * @param past whether the state was reconstructed from the history
 * @param output whether errors may quote the output of tasks
 * @param objects the JSON of the nodes and services
 */
record Frame(
    String id, Judgements judged, boolean past, boolean output, Map<Id, ObjectNode> objects) {
  private static final int CHANGES_PER_LINE = 200;
  private static final Chance CHANCE = Chance.secure();

  /**
   * Judges all services of a state, and returns the frame of that state.
   *
   * @param known the JSON of an earlier frame, which the new frame shares where it is equal
   */
  static Frame of(Judgements judged, boolean past, boolean output, Map<Id, ObjectNode> known) {
    Map<Id, ObjectNode> objects = new LinkedHashMap<>();
    judged.view().nodes().forEach(node -> objects.put(node.id(), StateJson.node(node)));
    for (Service service : judged.view().services()) {
      if (!service.isRemoved()) {
        objects.put(
            service.id(),
            StateJson.service(service).set("status", StatusJson.summary(judged, service, output)));
      }
    }
    objects.replaceAll((id, json) -> json.equals(known.get(id)) ? known.get(id) : json);
    return new Frame(HexFormat.of().toHexDigits(CHANCE.nextLong()), judged, past, output, objects);
  }

  View view() {
    return judged.view();
  }

  /**
   * Returns a response with one JSON object on each line. The first line describes this frame, and
   * the other lines list changes. A line is built only when the client is ready to read it.
   *
   * @param known the frame that the page has, or null to send all objects
   * @param now the current time of the swarm
   */
  Response since(@Nullable Frame known, Instant now) {
    ObjectNode head =
        Json.object()
            .put("frame", id)
            .put("whole", known == null)
            .put("now", Json.time(now))
            .put("at", past ? Json.time(judged.now()) : null);
    Iterator<Id> changed = (known == null ? all() : changedSince(known)).iterator();
    return new Response.Streamed(
        200,
        Map.of("Content-Type", "application/x-ndjson", "Cache-Control", "no-store"),
        sink -> {
          AtomicBoolean ended = new AtomicBoolean();
          sink.whenEnded(() -> ended.set(true));
          sink.write(Json.bytes(head));
          send(changed, sink, ended);
        });
  }

  private List<Id> all() {
    List<Id> all = new ArrayList<>(objects.keySet());
    view().tasks().forEach(task -> all.add(task.id()));
    return all;
  }

  private Set<Id> changedSince(Frame known) {
    Set<Id> changed = new LinkedHashSet<>(known.objects.keySet());
    changed.addAll(objects.keySet());
    changed.removeIf(each -> Objects.equals(objects.get(each), known.objects.get(each)));
    if (known.view().revision() == view().revision()) {
      return changed;
    }
    for (Task task : known.view().tasks()) {
      if (view().task(task.id()) == null) {
        changed.add(task.id());
      }
    }
    for (Task task : view().tasks()) {
      Task before = known.view().task(task.id());
      if (before == null || before.meta().version() != task.meta().version()) {
        changed.add(task.id());
        if (task.takeover() != null) {
          // The JSON of the task that this one replaces says where the replica is moving.
          view().tasksIn(task.serviceId(), task.slot()).forEach(other -> changed.add(other.id()));
        }
      }
    }
    return changed;
  }

  private void send(Iterator<Id> changed, Sink sink, AtomicBoolean ended) {
    while (changed.hasNext() && !ended.get()) {
      ArrayNode changes = Json.array();
      while (changed.hasNext() && changes.size() < CHANGES_PER_LINE) {
        changes.add(change(changed.next()));
      }
      if (!sink.write(Json.bytes(Json.object().set("changes", changes)))) {
        sink.whenReady(() -> send(changed, sink, ended));
        return;
      }
    }
    sink.end();
  }

  /** Returns the kind, the id and the JSON of an object. The JSON of a removed object is null. */
  private ObjectNode change(Id object) {
    String kind =
        object instanceof TaskId ? "tasks" : object instanceof NodeId ? "nodes" : "services";
    ObjectNode now =
        view().object(object) instanceof Task task
            ? StateJson.task(task, view(), output)
            : objects.get(object);
    return Json.object().put("kind", kind).put("id", object.toString()).set("now", now);
  }
}
