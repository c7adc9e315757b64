package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/**
 * The limits of a task, and the resources that are reserved for it.
 *
 * @param limits limits that the runtime enforces; null or a zero component for none
 * @param reservations resources that the scheduler reserves on the node; null for none
 * @param pidsLimit maximum number of processes; 0 for no limit
 * @param swapBytes swap space in addition to the memory limit, which it requires; {@link
 *     #UNLIMITED_SWAP} for no limit, null for the runtime's default
 * @param memorySwappiness how readily the kernel swaps the task's pages out, from 0 to 100; null
 *     for the host's setting
 */
public record ResourceRequirements(
    @Nullable Resources limits,
    @Nullable Resources reservations,
    long pidsLimit,
    @SinceLevel(3) @Nullable Long swapBytes,
    @SinceLevel(3) @Nullable Integer memorySwappiness) {

  /** The value of {@link #swapBytes} for as much swap space as the host has. */
  public static final long UNLIMITED_SWAP = -1;

  /** No limits and no reservations. */
  public static final ResourceRequirements NONE = new ResourceRequirements(null, null, 0);

  private static final long MIN_NANO_CPUS = 1_000_000; // 0.001 CPU
  private static final long MIN_MEMORY = 4L << 20;

  public ResourceRequirements {
    Check check = Check.of("ResourceRequirements");
    check.that(pidsLimit >= 0, "pidsLimit", pidsLimit, "0 or more");
    minimum(check, limits, "limits");
    minimum(check, reservations, "reservations");
    if (swapBytes != null) {
      long memory = limits == null ? 0 : limits.memoryBytes();
      check.that(memory > 0, "swapBytes", swapBytes, "none, unless there is a memory limit");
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

  /** Requirements that leave swapping to the runtime's defaults. */
  public ResourceRequirements(
      @Nullable Resources limits, @Nullable Resources reservations, long pidsLimit) {
    this(limits, reservations, pidsLimit, null, null);
  }

  /** The same requirements with other settings for swapping. */
  public ResourceRequirements withSwap(
      @Nullable Long swapBytes, @Nullable Integer memorySwappiness) {
    return new ResourceRequirements(limits, reservations, pidsLimit, swapBytes, memorySwappiness);
  }

  /**
   * The limit of memory and swap space together, as Docker Engines and control groups of version 1
   * take it: {@link #UNLIMITED_SWAP} for no limit, and 0 if {@link #swapBytes} is not set.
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

  /** The reserved resources, {@link Resources#NONE} if there are none. */
  public Resources reserved() {
    return Copies.or(reservations, Resources.NONE);
  }
}
