package io.swarm4j.assembly.internal;

import io.swarm4j.store.Commit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ids of forwarded requests that the log has applied. A leader may die between the commit and
 * the answer; the log tells the sender all the same, and the next leader, to which the request is
 * sent again. On the manager's loop only.
 */
final class AppliedRequestIds {
  static final int MAX_RECENT = 8_192;

  private final Map<Long, Consumer<Commit>> expected = new HashMap<>();
  private final Map<Long, Long> recent = new LinkedHashMap<>();

  /** Passes the commit that carries a request of this manager to {@code listener}. */
  void expect(long request, Consumer<Commit> listener) {
    expected.put(request, listener);
  }

  void forget(long request) {
    expected.remove(request);
  }

  /** The revision that carried a recent request of any manager; null if none is known. */
  @Nullable Long revisionOf(long request) {
    return recent.get(request);
  }

  void committed(Commit commit) {
    for (Long request : commit.requests()) {
      recent.put(request, commit.revision());
      if (recent.size() > MAX_RECENT) {
        recent.remove(recent.keySet().iterator().next());
      }
      Consumer<Commit> listener = expected.remove(request);
      if (listener != null) {
        listener.accept(commit);
      }
    }
  }
}
