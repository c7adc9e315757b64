package io.swarm4j.internal.records;

import io.swarm4j.internal.Closeables;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports all existing records of one kind to a listener, and then reports their changes. If the
 * watch misses commits, it reports the differences from the current state. The listener is called
 * sequentially, but not always on the same thread.
 */
final class RecordWatch<T> implements ChangeFeed.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RecordWatch.class);

  private final RecordsApi<T> records;
  private final BiConsumer<String, Optional<T>> listener;
  private final Map<String, Long> reported = new HashMap<>();
  private AutoCloseable following = () -> {};
  private volatile boolean closed;

  private RecordWatch(RecordsApi<T> records, BiConsumer<String, Optional<T>> listener) {
    this.records = records;
    this.listener = listener;
  }

  static <T> AutoCloseable begin(RecordsApi<T> records, BiConsumer<String, Optional<T>> listener) {
    RecordWatch<T> watch = new RecordWatch<>(records, listener);
    records.host().watches().requireOpen();
    View view = records.host().known();
    records.host().watches().callbacks().execute(() -> watch.resume(view));
    return watch;
  }

  private void resume(View view) {
    TreeSet<String> gone = new TreeSet<>(reported.keySet());
    for (StoredRecord record : records.stored(view)) {
      gone.remove(record.name());
      if (reported.getOrDefault(record.name(), 0L) != record.meta().version()) {
        report(record.name(), record);
      }
    }
    gone.forEach(name -> report(name, null));
    follow(view.revision());
  }

  private synchronized void follow(long after) {
    if (!closed) {
      following = records.host().state().follow(after, records.host().watches().callbacks(), this);
    }
  }

  @Override
  public void changed(Commit commit, List<Change> changes) {
    for (Change change : changes) {
      if (change.latest() instanceof StoredRecord record && records.has(record)) {
        report(record.name(), change.after() == null ? null : record);
      }
    }
  }

  @Override
  public void lost(long revision) {
    View view = records.host().known();
    if (view.revision() == 0) {
      // This node currently has no manager. Its empty state does not mean that the records were
      // deleted.
      follow(0);
    } else {
      resume(view);
    }
  }

  private void report(String name, @Nullable StoredRecord record) {
    reported.compute(name, (key, before) -> record == null ? null : record.meta().version());
    try {
      if (!closed) {
        listener.accept(name, Optional.ofNullable(record).map(records::decode));
      }
    } catch (RuntimeException failure) {
      LOG.error("kind={} record={}: a watcher failed; it continues", records.kind(), name, failure);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    Closeables.quietly(following);
  }
}
