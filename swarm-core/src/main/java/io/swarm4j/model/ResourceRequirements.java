package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/**
 * The resource limits and reservations of a task.
 *
 * @param limits the limits that the runtime enforces, or null for none. An amount of zero is
 *     unlimited, and any other amount must be at least 0.001 CPU or 4 MiB
 * @param reservations the resources that the scheduler reserves on the task's node, or null for
 *     none. The same minimum amounts apply as for limits
 * @param pidsLimit the maximum number of processes, or 0 for no limit
 * @param swapBytes the swap space in bytes that the task may use beyond its memory limit, or null
 *     for the runtime's default. It requires a memory limit, and {@link #UNLIMITED_SWAP} means no
 *     limit
 * @param memorySwappiness how readily the kernel swaps out the task's memory, from 0 to 100, or
 *     null for the host's setting
 */
public record ResourceRequirements(
    @Nullable Resources limits,
    @Nullable Resources reservations,
    long pidsLimit,
    @Nullable Long swapBytes,
    @Nullable Integer memorySwappiness) {

  /**
   * The value of {@link #swapBytes()} that lets a task use all of the host's swap space.
   *
   * @since 0.3.0
   */
  public static final long UNLIMITED_SWAP = -1;

  /** The default requirements, which have no limits and no reservations. */
  public static final ResourceRequirements NONE = new ResourceRequirements(null, null, 0);

  private static final long MIN_NANO_CPUS = 1_000_000; // 0.001 CPU
  private static final long MIN_MEMORY = 4L << 20;

  /**
   * Creates and validates resource requirements.
   *
   * @param limits the limits that the runtime enforces, or null for none
   * @param reservations the resources that the scheduler reserves on the task's node, or null for
   *     none
   * @param pidsLimit the maximum number of processes, or 0 for no limit
   * @param swapBytes the swap space in bytes that the task may use beyond its memory limit, or null
   *     for the runtime's default
   * @param memorySwappiness how readily the kernel swaps out the task's memory, from 0 to 100, or
   *     null for the host's setting
   * @throws InvalidSpecException if a value is out of range, or swap space is set without a memory
   *     limit
   * @since 0.3.0
   */
  public ResourceRequirements {
    Check check = Check.of("ResourceRequirements");
    check.that(pidsLimit >= 0, "pidsLimit", pidsLimit, "0 or more");
    minimum(check, limits, "limits");
    minimum(check, reservations, "reservations");
    if (swapBytes != null) {
      long memory = limits == null ? 0 : limits.memoryBytes();
      check.that(
          memory > 0,
          "swapBytes",
          swapBytes,
          "no swap setting without a memory limit; set limits.memoryBytes, or remove swapBytes");
      check.that(
          swapBytes >= UNLIMITED_SWAP && swapBytes <= Long.MAX_VALUE - memory,
          "swapBytes",
          swapBytes,
          "0 or more bytes, or -1 for no limit");
    }
    check.that(
        memorySwappiness == null || (memorySwappiness >= 0 && memorySwappiness <= 100),
        "memorySwappiness",
        memorySwappiness,
        "0 to 100");
    check.orThrow();
  }

  /**
   * Creates requirements that use the runtime's default swap settings.
   *
   * @param limits the limits that the runtime enforces, or null for none
   * @param reservations the resources that the scheduler reserves on the task's node, or null for
   *     none
   * @param pidsLimit the maximum number of processes, or 0 for no limit
   * @throws InvalidSpecException if a value is out of range
   */
  public ResourceRequirements(
      @Nullable Resources limits, @Nullable Resources reservations, long pidsLimit) {
    this(limits, reservations, pidsLimit, null, null);
  }

  /**
   * {@return a copy of these requirements with the given swap settings}
   *
   * @param swapBytes the swap space in bytes beyond the memory limit, {@link #UNLIMITED_SWAP} for
   *     no limit, or null for the runtime's default
   * @param memorySwappiness how readily the kernel swaps out the task's memory, from 0 to 100, or
   *     null for the host's setting
   * @throws InvalidSpecException if a value is out of range, or swap space is set without a memory
   *     limit
   * @since 0.3.0
   */
  public ResourceRequirements withSwap(
      @Nullable Long swapBytes, @Nullable Integer memorySwappiness) {
    return new ResourceRequirements(limits, reservations, pidsLimit, swapBytes, memorySwappiness);
  }

  /**
   * Returns the combined limit for memory and swap space, which is the form that the Docker Engine
   * and cgroup v1 expect.
   *
   * @return the limit in bytes, {@link #UNLIMITED_SWAP} if swap space is unlimited, or 0 if {@link
   *     #swapBytes()} is not set
   * @since 0.3.0
   */
  public long memoryAndSwapBytes() {
    if (swapBytes == null || limits == null) {
      return 0;
    }
    return swapBytes == UNLIMITED_SWAP ? UNLIMITED_SWAP : limits.memoryBytes() + swapBytes;
  }

  private static void minimum(Check check, @Nullable Resources resources, String component) {
    if (resources != null) {
      long cpu = resources.nanoCpus();
      long memory = resources.memoryBytes();
      check.that(
          cpu == 0 || cpu >= MIN_NANO_CPUS,
          component + ".nanoCpus",
          cpu,
          "at least 0.001 CPU (1000000)");
      check.that(
          memory == 0 || memory >= MIN_MEMORY,
          component + ".memoryBytes",
          memory,
          "at least 4MiB (4194304)");
    }
  }

  /** {@return the reserved resources, or {@link Resources#NONE} if there are no reservations} */
  public Resources reserved() {
    return Copies.or(reservations, Resources.NONE);
  }
}
