package io.swarm4j.compose;

import static io.swarm4j.compose.Vocabulary.Treatment.APPLIED;
import static io.swarm4j.compose.Vocabulary.Treatment.REFUSED;

import io.swarm4j.model.GenericResource;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code deploy.resources}, {@code memswap_limit} and {@code mem_swappiness} keys of a
 * service.
 */
final class ResourceReader {
  static final Vocabulary LIMITS = Vocabulary.of("cpus memory pids");
  static final Vocabulary RESERVATIONS =
      Vocabulary.of("cpus memory generic_resources")
          .treat(
              REFUSED,
              APPLIED,
              "devices",
              "devices cannot be reserved with this key: use generic_resources");
  static final Vocabulary KEYS =
      Vocabulary.of("limits reservations")
          .section("limits", LIMITS)
          .section("reservations", RESERVATIONS);
  static final Vocabulary GENERIC = Vocabulary.of("discrete_resource_spec");
  static final Vocabulary DISCRETE = Vocabulary.of("kind value");

  private ResourceReader() {}

  static ResourceRequirements read(ComposeFields service, ComposeFields deploy) {
    ResourceRequirements plain = read(deploy);
    long memory = plain.limits() == null ? 0 : plain.limits().memoryBytes();
    return plain.withSwap(
        service.map(
            "memswap_limit",
            value -> value.parse(text -> swapBytes(value, text, memory), value::reject)),
        service.map(
            "mem_swappiness", value -> value.parse(ResourceReader::swappiness, value::reject)));
  }

  private static int swappiness(String text) {
    if (!text.matches("0*(100|\\d?\\d)(\\.0*)?")) {
      throw new IllegalArgumentException("is invalid; write a whole number from 0 to 100");
    }
    return (int) Double.parseDouble(text);
  }

  /**
   * Converts {@code memswap_limit}, which counts memory and swap together, to the amount of swap
   * alone. Returns null for 0, which means that no limit is set. The value -1 means unlimited swap.
   */
  private static @Nullable Long swapBytes(Value value, String text, long memory) {
    long total = text.equals("-1") ? ResourceRequirements.UNLIMITED_SWAP : value.bytes(text);
    if (total == 0) {
      return null;
    } else if (memory == 0) {
      throw new IllegalArgumentException(
          "needs a memory limit: set deploy.resources.limits.memory");
    } else if (total > 0 && total < memory) {
      throw new IllegalArgumentException(
          "is below the memory limit; memswap_limit counts memory and swap together, so write at least the memory limit, or -1 for unlimited swap");
    }
    return total < 0 ? total : total - memory;
  }

  private static ResourceRequirements read(ComposeFields deploy) {
    if (!deploy.has("resources")) {
      return ResourceRequirements.NONE;
    }
    ComposeFields fields = deploy.child("resources", KEYS);
    ComposeFields limits = fields.child("limits", LIMITS);
    ComposeFields reservations = fields.child("reservations", RESERVATIONS);
    Resources most = fields.has("limits") ? amount(limits, List.of()) : null;
    Resources least =
        fields.has("reservations") ? amount(reservations, generic(reservations)) : null;
    if (deploy.section().reading().isProject()
        && most != null
        && least != null
        && most.nanoCpus() > 0) {
      // Compose ignores reserved processors, so it accepts more of them than the limit allows.
      least =
          new Resources(
              Math.min(least.nanoCpus(), most.nanoCpus()), least.memoryBytes(), least.generic());
    }
    Resources reserved = least;
    long pids = limits.map("pids", Value::count, 0);
    Origins origins =
        Origins.at(fields.section())
            .put("limits.nanoCpus", limits, "cpus")
            .put("limits.memoryBytes", limits, "memory")
            .put("reservations.nanoCpus", reservations, "cpus")
            .put("reservations.memoryBytes", reservations, "memory");
    ResourceRequirements requirements =
        origins.build(() -> new ResourceRequirements(most, reserved, pids));
    return requirements == null ? ResourceRequirements.NONE : requirements;
  }

  private static Resources amount(ComposeFields fields, List<GenericResource> generic) {
    long cpus = fields.map("cpus", value -> value.parse(Quantities::nanoCpus), 0L);
    long memory = fields.map("memory", Value::bytes, 0L);
    return new Resources(cpus, memory, generic);
  }

  private static List<GenericResource> generic(ComposeFields reservations) {
    List<GenericResource> resources = new ArrayList<>();
    for (Value item : reservations.list("generic_resources")) {
      ComposeFields wrapper = ComposeFields.of(item, GENERIC);
      if (!wrapper.has("discrete_resource_spec")) {
        wrapper.required("discrete_resource_spec", "write {kind: gpu, value: 2} under it");
        continue;
      }
      ComposeFields discrete = wrapper.child("discrete_resource_spec", DISCRETE);
      String kind = discrete.required("kind", "write a name such as gpu");
      discrete.required("value", "write the number of units to reserve");
      Long value = discrete.map("value", Value::integer);
      GenericResource resource =
          kind == null || value == null
              ? null
              : item.build(() -> new GenericResource.Discrete(kind, value));
      if (resource != null) {
        resources.add(resource);
      }
    }
    return resources;
  }
}
