package io.swarm4j.node;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Checks that objects become unreachable. Use it in a JVM of its own, in which {@link System#gc}
 * runs a full collection and no test framework refers to the objects.
 */
public final class Garbage {
  /**
   * How long an object may stay reachable. A native TLS context needs one collection to be
   * finalized and another to disappear, and gRPC stops its shared threads a second after their last
   * use. The limit matters only if an object has leaked.
   */
  private static final Duration LIMIT = Duration.ofSeconds(100);

  private final Map<String, WeakReference<Object>> watched = new ConcurrentSkipListMap<>();

  /** Watches an object under a unique name, and returns the object. */
  public <T> T watch(String name, T object) {
    watched.put(name, new WeakReference<>(object));
    return object;
  }

  /** Collects garbage until all watched objects are gone, and describes the result. */
  public String collect() {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!reachable().isEmpty() && System.nanoTime() - end < 0) {
      System.gc();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
    }
    List<String> leaked = reachable();
    return leaked.isEmpty()
        ? "all " + watched.size() + " objects were collected"
        : "still reachable: " + leaked;
  }

  private List<String> reachable() {
    return watched.entrySet().stream()
        .filter(each -> !each.getValue().refersTo(null))
        .map(Map.Entry::getKey)
        .toList();
  }
}
