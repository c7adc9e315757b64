package io.swarm4j.engine.internal.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.json.FilterJson;
import io.swarm4j.engine.internal.json.Json;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Implements the {@code is-task} filter for the containers of the node's engine. The engine does
 * not know about tasks, so the containers of tasks are recognized by a label.
 */
public final class EngineListing {
  public static final String IS_TASK = "is-task";

  public static final String TASK_LABEL = "com.docker.swarm.task.id";

  private EngineListing() {}

  public static CompletionStage<ArrayNode> list(LocalEngine engine, Call call, boolean tasks) {
    long limit = call.count("limit");
    return engine
        .list(call.with(withoutIsTask(call.request(), limit)))
        .thenApply(all -> {
          ArrayNode found = Json.array();
          for (JsonNode container : all) {
            boolean isTask = container.path("Labels").has(TASK_LABEL);
            if (isTask == tasks && (limit <= 0 || found.size() < limit)) {
              found.add(container);
            }
          }
          return found;
        });
  }

  /**
   * Returns the container list request to send to the engine, without the {@code is-task} filter,
   * which the caller applies itself.
   *
   * <p>The {@code limit} parameter is removed too, because it must be applied after filtering. A
   * limit makes the engine include stopped containers, so {@code all=1} is added in its place.
   */
  private static Request withoutIsTask(Request request, long limit) {
    Map<String, Set<String>> filters = FilterJson.read(request.query().get("filters", ""));
    filters.remove(IS_TASK);
    Request rest = request.withParameter("filters", FilterJson.write(filters));
    return limit > 0 ? rest.withParameter("limit", null).withParameter("all", "1") : rest;
  }
}
