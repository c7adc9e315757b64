package io.swarm4j.write.internal;

import io.swarm4j.store.Commit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the ids of forwarded requests whose writes this manager has applied from the replicated
 * log.
 *
 * <p>A leader can fail after it has committed a write but before it has responded. The log entry
 * carries the request id, so the sender still learns that its write succeeded, and the next leader
 * recognizes the retry as a duplicate. Only the most recent {@value #MAX_RECENT} ids are retained.
 * This class is confined to the manager's loop.
 */
public final class AppliedRequestIds {
  static final int MAX_RECENT = 8_192;

  private final Map<Long, Consumer<Commit>> expected = new HashMap<>();
  private final Map<Long, Long> recent = new LinkedHashMap<>();

  /**
   * The revision just before the latest gapless series of commits. This manager has received every
   * later commit from the log, up to {@code newest}. A gap arises when the manager catches up from
   * a snapshot.
   */
  private long contiguousAfter;

  private long newest;

  /**
   * Registers {@code listener} to receive the commit that contains the given request of this
   * manager.
   */
  void expect(long request, Consumer<Commit> listener) {
    expected.put(request, listener);
  }

  void forget(long request) {
    expected.remove(request);
  }

  /**
   * Returns the revision in which a recent request of any manager was committed, or null if the
   * request id is unknown.
   */
  @Nullable Long revisionOf(long request) {
    return recent.get(request);
  }

  /**
   * Returns whether this manager has seen each individual commit after revision {@code base}, up to
   * {@code revision}. A manager that caught up through a snapshot has skipped commits, and so does
   * not know which requests those commits applied.
   */
  boolean sawEveryCommit(long base, long revision) {
    return revision == base || (newest == revision && contiguousAfter <= base);
  }

  /** Notes a commit that this manager has applied. */
  public void committed(Commit commit) {
    if (commit.revision() != newest + 1) {
      contiguousAfter = commit.revision() - 1;
    }
    newest = commit.revision();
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
