package io.swarm4j.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An amount of CPU, memory and user-defined resources that a node offers or a task requests.
 *
 * @param nanoCpus the amount of CPU in billionths of a CPU, 0 or more
 * @param memoryBytes the amount of memory in bytes, 0 or more
 * @param generic the user-defined resources, such as GPUs
 */
public record Resources(long nanoCpus, long memoryBytes, List<GenericResource> generic) {

  /** An amount of zero for every resource. */
  public static final Resources NONE = new Resources(0, 0, List.of());

  /**
   * Creates and validates an amount of resources. A null list is treated as empty.
   *
   * @param nanoCpus the amount of CPU in billionths of a CPU, 0 or more
   * @param memoryBytes the amount of memory in bytes, 0 or more
   * @param generic the user-defined resources, such as GPUs
   * @throws InvalidSpecException if the amount of CPU or memory is negative
   */
  public Resources {
    generic = Copies.list(generic);
    Check.of("Resources")
        .that(nanoCpus >= 0, "nanoCpus", nanoCpus, "0 or more")
        .that(memoryBytes >= 0, "memoryBytes", memoryBytes, "0 or more")
        .orThrow();
  }

  /**
   * {@return an amount of CPU and memory without user-defined resources}
   *
   * @param cpus the number of CPUs, such as 0.5
   * @param memoryBytes the amount of memory in bytes
   * @throws InvalidSpecException if either amount is negative
   */
  public static Resources of(double cpus, long memoryBytes) {
    return new Resources(Math.round(cpus * 1e9), memoryBytes, List.of());
  }

  /**
   * {@return whether this amount is at least as large as the given amount in every resource} Each
   * named unit of a user-defined resource counts as one unit of its kind.
   *
   * @param wanted the requested resources
   */
  public boolean holds(Resources wanted) {
    return nanoCpus >= wanted.nanoCpus
        && memoryBytes >= wanted.memoryBytes
        && wanted.generic.stream()
            .map(GenericResource::kind)
            .allMatch(kind -> units(kind) >= wanted.units(kind));
  }

  private long units(String kind) {
    return generic.stream()
        .filter(resource -> resource.kind().equals(kind))
        .mapToLong(resource -> resource instanceof GenericResource.Discrete some ? some.count() : 1)
        .sum();
  }

  /** {@return whether this amount has no CPU, no memory and no user-defined resources} */
  public boolean isNone() {
    return nanoCpus == 0 && memoryBytes == 0 && generic.isEmpty();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Resources that
        && nanoCpus == that.nanoCpus
        && memoryBytes == that.memoryBytes
        && generic.equals(that.generic);
  }
}
