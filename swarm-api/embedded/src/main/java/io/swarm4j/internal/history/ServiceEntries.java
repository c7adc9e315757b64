package io.swarm4j.internal.history;

import io.swarm4j.HistoryEntry;
import io.swarm4j.model.Service;
import io.swarm4j.os.internal.HeapShare;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Rewind;
import io.swarm4j.store.internal.StoredHistory;
import io.swarm4j.store.internal.history.Step;
import java.lang.ref.SoftReference;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the entries of all services in the history of one scope, so that a query reads only the
 * commits since the previous query. The collector may drop the entries. This class is thread-safe.
 */
public final class ServiceEntries {
  /** The number of entries beyond which each query reads the history for its own service. */
  private static final long MAX_ENTRIES = HeapShare.of(16 * 1024, 1000, 1_000_000);

  private SoftReference<Index> cached = new SoftReference<>(null);
  private long viewRevision = -1;

  private static final class Index {
    /** The entries for each lower-case name and for each id, oldest first. */
    final Map<String, List<HistoryEntry>> byKey = new HashMap<>();

    long size;

    // These two fields identify the newest commit that has been read.
    long revision;
    Instant at = Instant.MIN;

    boolean endsWith(Step step) {
      return step.revision() == revision && step.at().equals(at);
    }

    void add(HistoryEntry entry) {
      size++;
      for (String key : List.of(entry.name().toLowerCase(Locale.ROOT), entry.id().toString())) {
        byKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(entry);
      }
    }
  }

  /** Returns the entries for a name or an id, or null if the history has too many to keep. */
  synchronized @Nullable List<HistoryEntry> find(View view, String key) {
    Index index = cached.get();
    if (index == null || view.revision() != viewRevision) {
      index = read(view, index);
      cached = new SoftReference<>(index);
      viewRevision = view.revision();
    }
    long since = StoredHistory.since(view);
    return index == null
        ? null
        : index.byKey.getOrDefault(key.toLowerCase(Locale.ROOT), List.of()).stream()
            .filter(entry -> entry.revision() > since)
            .toList();
  }

  /**
   * Adds the commits that an index lacks. It begins anew if the history has lost the index's newest
   * commit.
   */
  private static @Nullable Index read(View view, @Nullable Index former) {
    Index known = former == null || former.size > MAX_ENTRIES ? new Index() : former;
    Rewind past = new Rewind(view);
    Step newest = past.next();
    List<HistoryEntry> newestFirst = new ArrayList<>();
    Step step = newest;
    for (; step != null && !known.endsWith(step); step = past.next()) {
      List<Change> changes = past.back();
      CommitDescriber words = new CommitDescriber(step, changes, past);
      changes.reversed().stream()
          .filter(change -> change.latest() instanceof Service)
          .forEach(change -> newestFirst.add(words.entry(change)));
      if (newestFirst.size() > MAX_ENTRIES) {
        return null;
      }
    }
    Index index = step == null ? new Index() : known;
    newestFirst.reversed().forEach(index::add);
    if (newest != null) {
      index.revision = newest.revision();
      index.at = newest.at();
    }
    return index;
  }
}
