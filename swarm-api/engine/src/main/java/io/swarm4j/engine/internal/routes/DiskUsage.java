package io.swarm4j.engine.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import java.util.List;

/**
 * Builds the response to {@code /system/df}. API versions up to 1.51 get lists of objects, versions
 * from 1.53 get a summary for each object type, and version 1.52 gets both.
 */
final class DiskUsage {
  private static final List<String> TYPES = List.of("image", "container", "volume", "build-cache");

  private DiskUsage() {}

  static Response answer(Call call, ArrayNode images, ArrayNode volumes) {
    boolean summaries = call.version().hasAdditionsOf(52);
    boolean verbose = summaries && call.query().flag("verbose");
    ObjectNode node = Json.object();
    if (!verbose && !call.version().hasRemovalsOf(53)) {
      node.put("LayersSize", 0).set("Images", images);
      node.putArray("Containers");
      node.putArray("BuildCache");
      node.set("Volumes", volumes);
    }
    for (String type :
        summaries ? call.query().values().getOrDefault("type", TYPES) : List.<String>of()) {
      switch (type) {
        case "image" -> node.set("ImageUsage", summary(images, "/Containers", verbose));
        case "container" -> node.set("ContainerUsage", summary(Json.array(), "", verbose));
        case "volume" -> node.set("VolumeUsage", summary(volumes, "/UsageData/RefCount", verbose));
        case "build-cache" -> node.set("BuildCacheUsage", summary(Json.array(), "", verbose));
        default ->
            throw new ApiException(400, "unknown object type: " + type + "; give one of " + TYPES);
      }
    }
    return Answers.json(node);
  }

  /**
   * Returns the usage summary for one object type. Sizes are not measured, and are reported as 0.
   *
   * @param users the JSON pointer to the number of containers that use an item
   */
  private static ObjectNode summary(ArrayNode items, String users, boolean verbose) {
    int active = 0;
    for (JsonNode item : items) {
      active += item.at(users).asLong() > 0 ? 1 : 0;
    }
    ObjectNode node =
        Json.object()
            .put("ActiveCount", active)
            .put("TotalCount", items.size())
            .put("Reclaimable", 0)
            .put("TotalSize", 0);
    return verbose ? node.set("Items", items) : node;
  }
}
