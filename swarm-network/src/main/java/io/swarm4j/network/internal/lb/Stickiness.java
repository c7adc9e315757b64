package io.swarm4j.network.internal.lb;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which backend last served each client. When the table is full, the least recently used
 * entry is evicted. This class is thread-safe.
 */
final class Stickiness {
  private static final int MAX_COUNT = 65_536;

  private final Map<Long, Seen> seen = new LinkedHashMap<>(16, 0.75f, true);

  private record Seen(String backend, long until) {}

  /**
   * Returns the id of the backend that last served the client, or null if there is none or the
   * entry has expired.
   */
  synchronized @Nullable String last(long client, long now) {
    Seen last = seen.get(client);
    return last == null || last.until - now < 0 ? null : last.backend;
  }

  synchronized void remember(long client, String backend, long until) {
    seen.put(client, new Seen(backend, until));
    if (seen.size() > MAX_COUNT) {
      seen.remove(seen.keySet().iterator().next());
    }
  }
}
