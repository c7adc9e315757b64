package io.swarm4j.model.internal;

import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Calculates and formats the resource amounts that count against the quota of a scope. */
public final class QuotaAmounts {
  /** The quota resources that each task consumes. */
  public static final List<Resource> OF_TASKS =
      List.of(Resource.TASKS, Resource.CPU, Resource.MEMORY);

  private QuotaAmounts() {}

  /**
   * Returns the amount of a resource that one task of the service counts for. For CPU and memory,
   * this is the larger of the task's limit and its reservation. For any other resource, it is 1.
   */
  public static long ofTask(ServiceSpec spec, Resource resource) {
    ResourceRequirements resources = spec.task().resources();
    Resources limits = Objects.requireNonNullElse(resources.limits(), Resources.NONE);
    return switch (resource) {
      case CPU -> Math.max(limits.nanoCpus(), resources.reserved().nanoCpus());
      case MEMORY -> Math.max(limits.memoryBytes(), resources.reserved().memoryBytes());
      default -> 1;
    };
  }

  /**
   * Adds two non-negative amounts. On overflow the result is {@link Long#MAX_VALUE}, so that the
   * sum still exceeds the quota.
   */
  public static long sum(long one, long other) {
    return one > Long.MAX_VALUE - other ? Long.MAX_VALUE : one + other;
  }

  public static long product(long tasks, long each) {
    return Math.multiplyHigh(tasks, each) != 0 || tasks * each < 0 ? Long.MAX_VALUE : tasks * each;
  }

  public static String name(Resource resource) {
    return resource.name().toLowerCase(Locale.ROOT);
  }

  /** Formats an amount of a resource, such as {@code 4 tasks} or {@code 1 GiB of memory}. */
  public static String text(Resource resource, long amount) {
    String plural = name(resource);
    return switch (resource) {
      case CPU -> Amounts.cpus(amount);
      case MEMORY -> Amounts.bytes(amount) + " of memory";
      default -> amount + " " + (amount == 1 ? plural.substring(0, plural.length() - 1) : plural);
    };
  }
}
