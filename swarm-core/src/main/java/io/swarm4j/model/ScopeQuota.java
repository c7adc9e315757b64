package io.swarm4j.model;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The most that a {@link Scope} may have.
 *
 * @param limits by resource; one that is missing is unlimited, and 0 allows none
 */
public record ScopeQuota(Map<Resource, Long> limits) {

  /** No limit at all. */
  public static final ScopeQuota NONE = new ScopeQuota(Map.of());

  /** What can be limited. */
  public enum Resource {
    /** Billionths of a CPU. */
    CPU,
    /** Bytes of memory. */
    MEMORY,
    TASKS,
    SERVICES,
    /** Published ports. */
    PORTS,
    NETWORKS,
    SECRETS,
    CONFIGS,
    VOLUMES,
    @SinceLevel(3)
    RECORDS,
    /** Bytes that managers store, and that nodes hold as copies of secrets and configs. */
    @SinceLevel(4)
    STORED_BYTES
  }

  public ScopeQuota {
    limits =
        limits == null || limits.isEmpty()
            ? Map.of()
            : Collections.unmodifiableMap(new EnumMap<>(limits));
    Check check = Check.of("ScopeQuota");
    limits.forEach(
        (resource, most) ->
            check.that(most != null && most >= 0, "limits." + resource, most, "0 or more"));
    check.orThrow();
  }

  /** The limit of a resource; empty if it has none. */
  public OptionalLong limit(Resource resource) {
    Long most = limits.get(resource);
    return most == null ? OptionalLong.empty() : OptionalLong.of(most);
  }

  /** The same with a limit for a resource. */
  public ScopeQuota with(Resource resource, long most) {
    Map<Resource, Long> more = new EnumMap<>(Resource.class);
    more.putAll(limits);
    more.put(resource, most);
    return new ScopeQuota(more);
  }

  /** The same with a largest sum of CPUs. */
  public ScopeQuota withCpus(double most) {
    return with(Resource.CPU, Math.round(most * 1e9));
  }

  /** The same with a largest sum of memory. */
  public ScopeQuota withMemory(long mostBytes) {
    return with(Resource.MEMORY, mostBytes);
  }
}
