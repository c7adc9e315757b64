package io.swarm4j.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for changes outside a swarm, of which a test gets no notification. */
public final class Polling {
  private Polling() {}

  /** Polls a condition, and fails the test if it is still false after a minute. */
  public static void until(String expected, BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (!condition.getAsBoolean()) {
      assertThat(end - System.nanoTime()).as("the time left to wait for %s", expected).isPositive();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
  }

  /** Polls a condition for a period, and fails the test as soon as it is false. */
  public static void throughout(Duration period, String expected, BooleanSupplier condition) {
    long end = System.nanoTime() + period.toNanos();
    do {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      assertThat(condition.getAsBoolean()).as(expected).isTrue();
    } while (end - System.nanoTime() > 0);
  }
}
