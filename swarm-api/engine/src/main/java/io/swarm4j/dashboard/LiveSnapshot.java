package io.swarm4j.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.json.Json;
import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import java.util.function.Function;

/**
 * Encodes a snapshot of the swarm as a sequence of server-sent events. The first event has all
 * nodes and services and the first batch of tasks. The remaining tasks follow as change events, so
 * that the browser can render a large swarm while it is still loading.
 */
final class LiveSnapshot extends StatePieces<byte[]> {
  private static final int TASKS_PER_EVENT = 100;
  private final boolean output;

  LiveSnapshot(View view, boolean output) {
    super(view);
    this.output = output;
  }

  @Override
  byte[] piece(boolean first) {
    if (first) {
      ObjectNode state = StateJson.withoutTasks(view);
      state.set("tasks", some(task -> StateJson.task(task, view, output)));
      return StateJson.event("snapshot", state.put("more", tasks.hasNext()));
    }
    ArrayNode more = some(task -> StateJson.change(new Change(null, task), view, output));
    return tasks.hasNext()
        ? StateJson.event("changes", more)
        : StateJson.event("complete", Json.object().set("changes", more));
  }

  private ArrayNode some(Function<Task, JsonNode> json) {
    ArrayNode list = Json.array();
    while (list.size() < TASKS_PER_EVENT && tasks.hasNext()) {
      list.add(json.apply(tasks.next()));
    }
    return list;
  }
}
