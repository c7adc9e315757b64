package io.swarm4j.internal.calls;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.Heap;
import io.swarm4j.store.internal.Footprint;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the calls that wait for a slow leader from exhausting a follower's heap. An asynchronous
 * call must not block, and retains its data until it ends, so a new call has to be refused instead.
 *
 * <p>A call is refused only if the pending calls are large in relation to the free heap, and the
 * live data fills the heap. Neither the application's data nor garbage is therefore enough for a
 * refusal. The live data is estimated as what the last collection has left, plus the calls that
 * have begun since, because a burst can exhaust the heap between two collections.
 *
 * <p>This class counts the pending calls of all scopes, and is thread-safe.
 */
public final class Backlog {
  /** The estimated heap that a pending call takes besides its data, in bytes. */
  public static final int CALL_BYTES = 2048;

  /** This many requests may always be pending, so that a caller can still free memory. */
  private static final int ALWAYS_ACCEPTED = 16;

  /** The pending bytes with which a burst begins. */
  private static final long BURST_BYTES = 1 << 20;

  /** A collection before the burst counts up to this fraction, because its data may be gone. */
  private static final double MAX_EARLIER_RESULT = 0.5;

  /** The usage below which no estimate counts. Calls that share their data are overestimated. */
  private static final double CROWDED = 0.75;

  private final Heap heap;
  private final BooleanSupplier isLeading;
  private int requests;
  private long bytes;

  /** The number of collections when the current burst began, or -1 outside of a burst. */
  private double collectionsBefore = -1;

  private double collectionsSeen;
  private long bytesAtCollection;

  public Backlog(Heap heap, BooleanSupplier isLeading) {
    this.heap = heap;
    this.isLeading = isLeading;
  }

  /** Counts a request of the given size until its stage completes, and returns that stage. */
  public <T> CompletionStage<T> track(long size, CompletionStage<T> request) {
    return count(1, size, request);
  }

  /**
   * Counts the size of a spec or of parameters until the call that retains them completes, and
   * returns the stage of that call.
   */
  public <T> CompletionStage<T> retain(@Nullable Object data, CompletionStage<T> call) {
    return data == null || isShort() ? call : count(0, Footprint.ofValue(data), call);
  }

  private synchronized boolean isShort() {
    return requests < ALWAYS_ACCEPTED;
  }

  private <T> CompletionStage<T> count(int number, long size, CompletionStage<T> stage) {
    add(number, size);
    var _ = stage.whenComplete((_, _) -> add(-number, -size));
    return stage;
  }

  private synchronized void add(int number, long size) {
    requests += number;
    bytes += size;
    if (bytes < BURST_BYTES) {
      collectionsBefore = -1;
    } else if (collectionsBefore < 0) {
      collectionsBefore = heap.collections();
      collectionsSeen = collectionsBefore;
      bytesAtCollection = 0;
    }
  }

  /** Returns the failure for a call that would begin now, or null if the call may begin. */
  public @Nullable UnavailableException refusal() {
    long pending = dangerousBytes();
    return pending > 0 && !isLeading.getAsBoolean()
        ? new UnavailableException(
            "the call was not sent, because calls with "
                + (pending >> 20)
                + " MiB are waiting for the leader and this manager's memory is nearly full; wait for your earlier calls, and try again")
        : null;
  }

  /** Returns the size of the pending calls if they endanger the heap, and otherwise 0. */
  private synchronized long dangerousBytes() {
    if (isShort() || collectionsBefore < 0) {
      return 0;
    }
    double collections = heap.collections();
    boolean collected = collections >= collectionsBefore + 1;
    if (collected && collections > collectionsSeen) {
      collectionsSeen = collections;
      bytesAtCollection = bytes;
    }
    double used = heap.used();
    if (used < CROWDED || bytes <= heap.freeBytes() / 4) {
      return 0;
    }
    double left = heap.usedAfterCollection();
    double live =
        (collected ? left : Math.min(left, MAX_EARLIER_RESULT))
            + (double) (bytes - bytesAtCollection) / heap.capacity();
    // The newest calls are still in the young generation, so the estimate can exceed the usage.
    return live >= (used >= Heap.FULL ? Heap.FULL : 1) ? bytes : 0;
  }
}
