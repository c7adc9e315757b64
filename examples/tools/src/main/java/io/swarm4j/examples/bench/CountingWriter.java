package io.swarm4j.examples.bench;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * Repeatedly increments a counter, and checks every response for lost or duplicated writes. The
 * writer switches to the next manager whenever a request fails.
 *
 * <p>This is the counter's only writer, so each response should be one higher than the previous
 * response. A failed request may or may not have been applied. Each failure in between therefore
 * allows the value to be one higher still. A value below this range means a lost write, and a value
 * above it means a duplicated write.
 */
final class CountingWriter implements Runnable {
  private static final int TIMEOUT_SECONDS = 60;

  private final String counter;
  private final List<BenchProcess> managers;
  private final BiConsumer<Long, Long> acknowledged;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private int manager;
  private long value;
  private long unknown;
  private long writes;
  private long lost;
  private long repeated;

  /**
   * Creates a writer for the counter stored in the named service.
   *
   * @param first the index of the manager that receives the first request
   * @param acknowledged receives the {@link System#nanoTime} at which each confirmed increment was
   *     sent and at which it was confirmed
   */
  CountingWriter(
      String counter, List<BenchProcess> managers, int first, BiConsumer<Long, Long> acknowledged) {
    this.counter = counter;
    this.managers = managers;
    this.manager = first;
    this.acknowledged = acknowledged;
  }

  @Override
  public void run() {
    while (!stopped.get()) {
      long asked = System.nanoTime();
      try {
        long answer =
            Long.parseLong(
                managers
                    .get(manager)
                    .ask("increment " + counter)
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join());
        acknowledged.accept(asked, System.nanoTime());
        check(answer);
      } catch (CompletionException failed) {
        unknown++;
        manager = (manager + 1) % managers.size();
      }
    }
  }

  private synchronized void check(long answer) {
    writes++;
    lost += Math.max(0, value + 1 - answer);
    repeated += Math.max(0, answer - value - 1 - unknown);
    value = answer;
    unknown = 0;
  }

  /**
   * Increments the counter in the swarm one last time, and checks the new value for lost or
   * duplicated increments.
   */
  void checkEnd(BenchProcess any) {
    check(Long.parseLong(any.get("increment " + counter)));
  }

  void stop() {
    stopped.set(true);
  }

  /** Returns the number of confirmed increments. */
  synchronized long writes() {
    return writes;
  }

  /**
   * Returns how many increments of the counter were acknowledged but missing from a later value.
   */
  synchronized long lost() {
    return lost;
  }

  /** Returns the number of increments that were applied more than once. */
  synchronized long repeated() {
    return repeated;
  }
}
