package io.swarm4j.time;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A source of random numbers. A seeded instance produces the same numbers on every machine.
 *
 * <p>This class is not thread-safe, so each {@link Loop} uses its own instance.
 */
public final class Chance {
  private final RandomGenerator source;

  private Chance(RandomGenerator source) {
    this.source = source;
  }

  /** Returns a deterministic generator whose numbers depend only on the seed. */
  public static Chance seeded(long seed) {
    return new Chance(new SplittableRandom(seed));
  }

  /** Returns a cryptographically secure generator, which is suitable for tokens and keys. */
  public static Chance secure() {
    return new Chance(new SecureRandom());
  }

  /** Returns a fast generator with a random seed. It is not suitable for secrets. */
  public static Chance unpredictable() {
    return seeded(new SecureRandom().nextLong());
  }

  /** Returns 64 random bits. */
  public long nextLong() {
    return source.nextLong();
  }

  /** Returns a random number from 0 to {@code bound - 1}. */
  public int nextInt(int bound) {
    return source.nextInt(bound);
  }

  /** Returns true with the given probability, which is between 0 and 1. */
  public boolean withProbability(double p) {
    return source.nextDouble() < p;
  }

  /**
   * Returns a random duration from {@code least} to {@code most}, both inclusive. Returns {@code
   * least} if {@code most} is not longer.
   */
  public Duration between(Duration least, Duration most) {
    long span = most.minus(least).toNanos();
    return span <= 0 ? least : least.plusNanos(source.nextLong(span + 1));
  }

  /**
   * Returns the duration randomly increased or decreased by up to the given fraction of its length.
   */
  public Duration jitter(Duration value, double fraction) {
    long most = (long) (value.toNanos() * fraction);
    return between(value.minusNanos(most), value.plusNanos(most));
  }

  /**
   * Returns a new generator that is seeded from this one. Its numbers are unaffected by later use
   * of this generator. The new generator is never cryptographically secure.
   */
  public Chance fork() {
    return seeded(source.nextLong());
  }
}
