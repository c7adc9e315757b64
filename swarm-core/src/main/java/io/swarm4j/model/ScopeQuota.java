package io.swarm4j.model;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The resource limits of a {@link Scope}. Start from {@link #NONE}, and add limits with the {@code
 * with} methods. See {@code docs/tenants.md} in the manual.
 *
 * @param limits the maximum amount of each resource. A resource without an entry is unlimited, and
 *     a limit of 0 allows none of it
 * @since 0.3.0
 */
public record ScopeQuota(Map<Resource, Long> limits) {

  /** A quota without any limits. */
  public static final ScopeQuota NONE = new ScopeQuota(Map.of());

  /** A resource that the quota of a scope can limit. */
  public enum Resource {
    /**
     * The CPU of all tasks, in billionths of a CPU. Each task counts with the larger of its limit
     * and its reservation.
     */
    CPU,
    /**
     * The memory of all tasks, in bytes. Each task counts with the larger of its limit and its
     * reservation.
     */
    MEMORY,
    /** The number of tasks. A global service counts one task for each node that it may run on. */
    TASKS,
    /** The number of services, including jobs. */
    SERVICES,
    /** The number of published ports. */
    PORTS,
    /** The number of networks. */
    NETWORKS,
    /** The number of secrets, counting each stored version. */
    SECRETS,
    /** The number of configs, counting each stored version. */
    CONFIGS,
    /** The number of named volumes, regardless of their size. */
    VOLUMES,
    /** The number of {@linkplain StoredRecord application-defined records}. */
    RECORDS,
    /**
     * The number of bytes that managers store for the scope, plus the copies of secrets and configs
     * that nodes hold for its tasks.
     *
     * @since 0.4.0
     */
    STORED_BYTES
  }

  /**
   * Creates and validates a quota. A null map is treated as empty.
   *
   * @param limits the maximum amount of each resource
   * @throws InvalidSpecException if a limit is null or negative
   */
  public ScopeQuota {
    limits =
        limits == null || limits.isEmpty()
            ? Map.of()
            : Collections.unmodifiableMap(new EnumMap<>(limits));
    Check check = Check.of("ScopeQuota");
    limits.forEach((resource, most) ->
        check.that(most != null && most >= 0, "limits." + resource, most, "0 or more"));
    check.orThrow();
  }

  /**
   * {@return the limit for a resource, or an empty optional if the resource is unlimited}
   *
   * @param resource the resource to look up
   */
  public OptionalLong limit(Resource resource) {
    Long most = limits.get(resource);
    return most == null ? OptionalLong.empty() : OptionalLong.of(most);
  }

  /**
   * {@return a copy of this quota with the given limit for one resource}
   *
   * @param resource the resource to limit
   * @param most the maximum amount, in the unit of the resource; 0 allows none
   * @throws InvalidSpecException if the limit is negative
   */
  public ScopeQuota with(Resource resource, long most) {
    Map<Resource, Long> more = new EnumMap<>(Resource.class);
    more.putAll(limits);
    more.put(resource, most);
    return new ScopeQuota(more);
  }

  /**
   * {@return a copy of this quota with the given limit on CPUs}
   *
   * @param most the maximum total number of CPUs, such as 2.5; 0 allows none
   * @throws InvalidSpecException if the limit is negative
   */
  public ScopeQuota withCpus(double most) {
    return with(Resource.CPU, Math.round(most * 1e9));
  }

  /**
   * {@return a copy of this quota with the given limit on memory}
   *
   * @param mostBytes the maximum total memory in bytes; 0 allows none
   * @throws InvalidSpecException if the limit is negative
   */
  public ScopeQuota withMemory(long mostBytes) {
    return with(Resource.MEMORY, mostBytes);
  }
}
