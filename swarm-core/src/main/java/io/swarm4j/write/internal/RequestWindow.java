package io.swarm4j.write.internal;

import io.swarm4j.time.internal.MonotonicTime;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * Limits the requests that a follower has in progress. A further request waits before it runs, so
 * it retains neither changes nor messages while the leader is slow.
 *
 * <p>The request with the earliest deadline is admitted first. That is the order of the API calls,
 * and a call with several requests, such as one that an admission hook reviews, keeps its position.
 *
 * <p>This class is confined to the manager's loop.
 */
final class RequestWindow {
  static final int MAX_REQUESTS = 512;

  /** This exceeds the largest write, so that one large write does not hold up the others. */
  private static final long MAX_BYTES = 8 << 20;

  private final TreeMap<Place, Runnable> waiting =
      new TreeMap<>(
          Comparator.comparing((Place place) -> place.deadline)
              .thenComparingLong(place -> place.arrival));
  private long arrivals;
  private int requests;
  private long bytes;

  /** Creates the place of a request that has not entered yet. May be called from any thread. */
  Place newPlace(MonotonicTime deadline) {
    return new Place(deadline);
  }

  private boolean hasRoom() {
    return requests < MAX_REQUESTS && bytes < MAX_BYTES;
  }

  /** Tracks whether one request waits or is admitted. Its retries need no new admission. */
  final class Place {
    private final MonotonicTime deadline;
    private long arrival;
    private long size;
    private boolean admitted;

    private Place(MonotonicTime deadline) {
      this.deadline = deadline;
    }

    /** Returns whether the request may run now. Otherwise, {@code resume} runs once it may. */
    boolean enter(Runnable resume) {
      if (arrival == 0) {
        arrival = ++arrivals;
        if (waiting.isEmpty() && hasRoom()) {
          admit();
        }
      }
      if (!admitted) {
        waiting.put(this, resume);
      }
      return admitted;
    }

    private void admit() {
      admitted = true;
      requests++;
    }

    /** Records the size of the request's latest write. */
    void resize(long newSize) {
      bytes += newSize - size;
      size = newSize;
    }

    /**
     * Removes a request that has ended, and resumes those that now have room. This is idempotent.
     */
    void leave() {
      waiting.remove(this);
      resize(0);
      if (admitted) {
        admitted = false;
        requests--;
      }
      while (!waiting.isEmpty() && hasRoom()) {
        Map.Entry<Place, Runnable> next = waiting.pollFirstEntry();
        next.getKey().admit();
        next.getValue().run();
      }
    }
  }
}
