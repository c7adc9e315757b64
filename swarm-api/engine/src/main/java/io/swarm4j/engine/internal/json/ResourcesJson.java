package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts between the model's resource limits, reservations and capacities and their JSON in the
 * Engine API.
 */
final class ResourcesJson {
  private ResourcesJson() {}

  static ResourceRequirements read(Fields fields) {
    long[] pids = {0};
    Resources limits =
        fields.object(
            "Limits",
            limit -> {
              pids[0] = limit.number("Pids");
              return resources(limit, List.of());
            });
    Resources reservations =
        fields.object(
            "Reservations",
            reserved ->
                resources(reserved, reserved.objects("GenericResources", ResourcesJson::generic)));
    Long swap = fields.maybeNumber("SwapBytes");
    Integer swappiness = fields.maybeInteger("MemorySwappiness");
    boolean limited = limits != null && limits.memoryBytes() > 0;
    return new ResourceRequirements(
        noneAsNull(limits),
        noneAsNull(reservations),
        pids[0],
        // Treats a SwapBytes of 0 as unset if there is no memory limit, because a request must
        // never be rejected for an empty value.
        swap == null || (swap == 0 && !limited) ? null : swap,
        swappiness == null || swappiness == -1 ? null : swappiness);
  }

  private static Resources resources(Fields fields, List<GenericResource> generic) {
    return new Resources(fields.number("NanoCPUs"), fields.number("MemoryBytes"), generic);
  }

  private static @org.jspecify.annotations.Nullable Resources noneAsNull(
      @org.jspecify.annotations.Nullable Resources resources) {
    return resources == null || resources.isNone() ? null : resources;
  }

  private static GenericResource generic(Fields fields) {
    List<GenericResource> found = new ArrayList<>();
    fields.object(
        "NamedResourceSpec",
        named ->
            found.add(new GenericResource.Named(named.text("Kind", ""), named.text("Value", ""))));
    fields.object(
        "DiscreteResourceSpec",
        discrete ->
            found.add(
                new GenericResource.Discrete(discrete.text("Kind", ""), discrete.number("Value"))));
    if (found.size() != 1) {
      throw Json.refuse(
          "GenericResources", found.toString(), "a NamedResourceSpec or a DiscreteResourceSpec");
    }
    return found.getFirst();
  }

  static ObjectNode write(ResourceRequirements requirements) {
    ObjectNode node = Json.object();
    ObjectNode limits = node.putObject("Limits");
    if (requirements.limits() != null) {
      put(limits, requirements.limits());
    }
    Json.putNumber(limits, "Pids", requirements.pidsLimit());
    put(node.putObject("Reservations"), requirements.reserved());
    if (requirements.swapBytes() != null) {
      node.put("SwapBytes", requirements.swapBytes());
    }
    if (requirements.memorySwappiness() != null) {
      node.put("MemorySwappiness", requirements.memorySwappiness());
    }
    return node;
  }

  static void put(ObjectNode target, Resources resources) {
    Json.putNumber(target, "NanoCPUs", resources.nanoCpus());
    Json.putNumber(target, "MemoryBytes", resources.memoryBytes());
    if (!resources.generic().isEmpty()) {
      target.set("GenericResources", generic(resources.generic()));
    }
  }

  static ArrayNode generic(List<GenericResource> resources) {
    return Json.list(
        resources,
        resource -> {
          ObjectNode node = Json.object();
          switch (resource) {
            case GenericResource.Named named ->
                node.putObject("NamedResourceSpec")
                    .put("Kind", named.kind())
                    .put("Value", named.value());
            case GenericResource.Discrete discrete ->
                node.putObject("DiscreteResourceSpec")
                    .put("Kind", discrete.kind())
                    .put("Value", discrete.count());
          }
          return node;
        });
  }
}
