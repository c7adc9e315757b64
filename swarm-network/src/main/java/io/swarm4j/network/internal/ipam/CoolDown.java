package io.swarm4j.network.internal.ipam;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * The time for which a released address stays unused, so that peers can forget its previous holder.
 *
 * @param length the length of the cool-down; zero for none
 * @param clock supplies the current time
 */
public record CoolDown(Duration length, Supplier<Instant> clock) {
  /**
   * No cool-down. A released address can be reused immediately, although unused addresses are still
   * preferred.
   */
  public static final CoolDown NONE = new CoolDown(Duration.ZERO, () -> Instant.EPOCH);

  boolean isNone() {
    return length.isZero();
  }

  /**
   * Returns the time at which an address that is released now may be reused, in milliseconds since
   * the epoch.
   */
  long endsAt() {
    return clock.get().plus(length).toEpochMilli();
  }

  /** Returns the time from now until {@code endsAt}, which is in milliseconds since the epoch. */
  Duration until(long endsAt) {
    return Duration.ofMillis(endsAt - clock.get().toEpochMilli());
  }
}
