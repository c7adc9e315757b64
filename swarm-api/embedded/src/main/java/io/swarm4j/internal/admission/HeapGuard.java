package io.swarm4j.internal.admission;

import io.swarm4j.model.ConflictException;
import io.swarm4j.os.internal.Heap;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Rejects requests that would enlarge the state while the manager's heap is nearly full.
 *
 * <p>A high usage may be garbage, and a forced collection would pause the application. The guard
 * therefore waits for a collection that happens while the state grows. If that collection leaves
 * the heap full, the state is limited to its size at that time plus an allowance. Removing objects
 * thus makes room at once, without another collection.
 *
 * <p>This class is thread-safe.
 */
final class HeapGuard {
  /** Tenants are rejected earlier than the operator, so that the operator can still act. */
  private static final double FULL_FOR_SCOPES = 0.8;

  /**
   * The time for which the result of a collection counts. The application may have dropped its data
   * since, and without further growth no collection might ever show that.
   */
  private static final Duration VALIDITY = Duration.ofSeconds(10);

  /**
   * The result from which a collection counts until the next one. Further growth would not be safe,
   * and a heap that is so full is collected again after little growth.
   */
  private static final double EXHAUSTED = 0.97;

  /**
   * Divides the young generation into the reserve by which the state may exceed its limit once the
   * validity has ended. A collector with a fixed young generation collects an exhausted old one
   * only when more objects survive than still fit there. Without the reserve, the refusals would
   * prevent the collection that could end them.
   */
  private static final int YOUNG_BYTES_PER_RESERVE = 8;

  /**
   * The number of bytes by which the swarm's state may still grow while the heap is full. This
   * keeps small requests working if the embedding application, and not the swarm, has filled the
   * heap.
   */
  private static final long ALLOWANCE = Runtime.getRuntime().maxMemory() / 200;

  /** The growth of the usage after which a server collects again before the validity ends. */
  private static final double MAX_DRIFT = 0.05;

  /** The pause after measuring the state, as a multiple of the time that the measuring took. */
  private static final int MEASURING_PAUSE = 20;

  private final Time time;
  private final Heap heap;
  private final Limit forScopes = new Limit(FULL_FOR_SCOPES);
  private final Limit forOperator = new Limit(Heap.FULL);

  /** The number of collections when the state began to grow in a crowded heap, or -1. */
  private double collectionsBefore = -1;

  private double collectionsSeen;

  /** The lowest usage that has been seen since the last collection. */
  private double live;

  private MonotonicTime lastRequest;
  private MonotonicTime validUntil;
  private MonotonicTime nextMeasuring;
  private long stateBytes;

  HeapGuard(Time time, Heap heap) {
    this.time = time;
    this.heap = heap;
    this.lastRequest = MonotonicTime.now(time);
    this.validUntil = lastRequest;
    this.nextMeasuring = lastRequest;
  }

  /**
   * Throws a {@link ConflictException} if the heap is too full for a request that enlarges the
   * state. The suppliers are called only if the heap is nearly full.
   *
   * @param growth supplies the growth of the state in bytes
   * @param size supplies the size of the whole state in bytes, including that growth
   */
  synchronized void requireRoom(String scope, LongSupplier growth, LongSupplier size) {
    double used = heap.used();
    if (used < FULL_FOR_SCOPES) {
      collectionsBefore = -1;
      liftLimitsAbove(used);
      return;
    }
    long added = growth.getAsLong();
    if (added <= 0) {
      return;
    }
    Limit limit = scope.isEmpty() ? forOperator : forScopes;
    observe();
    if (used >= limit.fraction
        && (!isRecent() || (live < limit.fraction && used > live + MAX_DRIFT))) {
      heap.collect();
      observe();
    }
    if (live >= limit.fraction && (isRecent() || live >= EXHAUSTED)) {
      long grown = measure(size, added);
      if (limit.bytes < 0) {
        limit.bytes = grown - added + ALLOWANCE;
      }
      long reserve = isRecent() ? 0 : heap.youngBytes() / YOUNG_BYTES_PER_RESERVE;
      if (grown > limit.bytes + reserve) {
        throw full();
      }
    }
    stateBytes += added;
  }

  /** Notes the result of a collection that has happened since the previous request. */
  private void observe() {
    double collections = heap.collections();
    if (collectionsBefore < 0) {
      collectionsBefore = collections;
      live = 0;
    } else if (collections > collectionsSeen && collections >= collectionsBefore + 1) {
      live = heap.usedAfterCollection();
      validUntil = lastRequest.plus(VALIDITY);
    }
    live = Math.min(live, heap.used());
    liftLimitsAbove(live);
    collectionsSeen = collections;
    lastRequest = MonotonicTime.now(time);
  }

  private boolean isRecent() {
    return validUntil.isAfter(lastRequest);
  }

  private void liftLimitsAbove(double usage) {
    forScopes.liftAbove(usage);
    forOperator.liftAbove(usage);
  }

  /** Returns the size of the state with the request, which is estimated between measurements. */
  private long measure(LongSupplier size, long added) {
    MonotonicTime began = MonotonicTime.now(time);
    if (!nextMeasuring.isAfter(began)) {
      stateBytes = size.getAsLong() - added;
      Duration pause = began.until(MonotonicTime.now(time)).multipliedBy(MEASURING_PAUSE);
      nextMeasuring = began.plus(pause.compareTo(VALIDITY) < 0 ? pause : VALIDITY);
    }
    return stateBytes + added;
  }

  static ConflictException full() {
    return new ConflictException(
        "the manager's memory is nearly full, so it stores nothing more; remove services, configs,"
            + " secrets or records, or have the operator give the managers a larger heap. Pending"
            + " asynchronous calls also use memory, so make fewer of them at once");
  }

  /** The limit on the size of the state that applies from one fraction of the heap on. */
  private static final class Limit {
    final double fraction;

    /** The allowed size of the state, or -1 until a collection has reached the fraction. */
    long bytes = -1;

    Limit(double fraction) {
      this.fraction = fraction;
    }

    void liftAbove(double usage) {
      if (usage < fraction) {
        bytes = -1;
      }
    }
  }
}
