package io.swarm4j.engine.internal.routes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.json.Fields;
import io.swarm4j.engine.json.Json;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import java.util.Set;

/**
 * Keeps the swap settings of services from clients before version 1.52, which neither see, set nor
 * lose them.
 */
final class SwapFields {
  private static final int SINCE = 52;
  private static final Set<String> NAMES = Set.of("SwapBytes", "MemorySwappiness");

  /** Where they are in a service, and in a task. */
  private static final List<String> PLACES =
      List.of(
          "/Spec/TaskTemplate/Resources",
          "/PreviousSpec/TaskTemplate/Resources",
          "/Spec/Resources");

  private SwapFields() {}

  /** The spec that a request carries. */
  static Fields body(Call call) {
    return call.version().hasAdditionsOf(SINCE) ? call.body() : call.body().without(NAMES);
  }

  /** The spec after an update. The swap space goes with the memory limit that it adds to. */
  static ServiceSpec kept(Call call, ServiceSpec asked, ServiceSpec present) {
    if (call.version().hasAdditionsOf(SINCE)) {
      return asked;
    }
    ResourceRequirements before = present.task().resources();
    ResourceRequirements after = asked.task().resources();
    boolean limited = after.limits() != null && after.limits().memoryBytes() > 0;
    return asked.withTask(
        asked
            .task()
            .withResources(
                after.withSwap(limited ? before.swapBytes() : null, before.memorySwappiness())));
  }

  /** The answer with a service or a task, or an array of them. */
  static Response answer(Call call, byte[] json) {
    return Response.of(200, "application/json", forClient(call, json));
  }

  /** The text of one of them, as far as the client knows its fields. */
  static byte[] forClient(Call call, byte[] json) {
    // Lists are put together from cached texts, so they are parsed only if they may have a field.
    if (call.version().hasAdditionsOf(SINCE) || !new String(json, ISO_8859_1).contains("Swap")) {
      return json;
    }
    JsonNode tree = json[0] == '[' ? Json.array(json) : Json.object(json);
    for (JsonNode object : tree.isArray() ? tree : List.of(tree)) {
      for (String place : PLACES) {
        if (object.at(place) instanceof ObjectNode resources) {
          resources.remove(NAMES);
        }
      }
    }
    return Json.bytes(tree);
  }
}
