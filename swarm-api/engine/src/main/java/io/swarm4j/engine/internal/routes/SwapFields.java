package io.swarm4j.engine.internal.routes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Fields;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import java.util.Set;

/**
 * Hides the swap settings of services from clients before API version 1.52. Such a client cannot
 * read or set these fields, and its updates preserve them.
 */
final class SwapFields {
  private static final int SINCE = 52;
  private static final Set<String> NAMES = Set.of("SwapBytes", "MemorySwappiness");

  /** The JSON pointers to the objects that contain the swap fields in a service or a task. */
  private static final List<String> PLACES =
      List.of(
          "/Spec/TaskTemplate/Resources",
          "/PreviousSpec/TaskTemplate/Resources",
          "/Spec/Resources");

  private SwapFields() {}

  /**
   * Returns the request body. API versions before 1.52 do not define the fields for swap memory. If
   * the client uses such a version, these fields are handled like any other unknown field.
   */
  static Fields body(Call call) {
    return call.version().hasAdditionsOf(SINCE) ? call.body() : call.body().without(NAMES);
  }

  /**
   * Returns the spec to store for a service update. A client whose API version predates the swap
   * memory fields cannot send them, so their current values are copied into its spec. The swap size
   * is dropped if the update removes the memory limit, because swap is granted in addition to that
   * limit.
   */
  static ServiceSpec preserveSwap(Call call, ServiceSpec asked, ServiceSpec present) {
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

  /**
   * Returns a response that contains the given JSON, which is a service, a task or an array of
   * either. The fields for swap memory are removed if the client's API version predates them.
   */
  static Response answer(Call call, byte[] json) {
    return Response.of(200, "application/json", forClient(call, json));
  }

  /**
   * Removes the swap fields from a serialized service, task or array of them, if the client's API
   * version does not have these fields.
   */
  static byte[] forClient(Call call, byte[] json) {
    // Returns the JSON unchanged if the client supports the swap fields or if the JSON cannot
    // contain any. The text search avoids parsing long lists, which are assembled from cached JSON.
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
