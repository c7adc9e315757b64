package io.swarm4j.internal.records;

import io.swarm4j.internal.host.Watches;
import io.swarm4j.model.Meta;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the stored records of one kind to a listener, and then each change to them.
 *
 * <p>The watch reads the state only after this manager has caught up with the leader, so it never
 * reports a record whose removal was confirmed earlier. After a gap in the change feed, the watch
 * catches up again and reports how the records differ from those that it has already reported. Its
 * steps run one after another, on any thread.
 */
final class RecordWatch<T> implements ChangeFeed.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RecordWatch.class);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private final RecordsApi<T> records;
  private final Watches watches;
  private final BiConsumer<String, Optional<T>> listener;
  private final Map<String, Meta> reported = new HashMap<>();
  private AutoCloseable following = () -> {};
  private volatile boolean closed;

  private RecordWatch(RecordsApi<T> records, BiConsumer<String, Optional<T>> listener) {
    this.records = records;
    this.watches = records.host().watches();
    this.listener = listener;
  }

  static <T> AutoCloseable begin(RecordsApi<T> records, BiConsumer<String, Optional<T>> listener) {
    RecordWatch<T> watch = new RecordWatch<>(records, listener);
    watch.watches.requireOpen();
    watch.resumeAfter(watch.watches.catchUp());
    watch.watches.recordWatches().incrementAndGet();
    return watch;
  }

  private void resumeAfter(CompletionStage<?> barrier) {
    var _ =
        barrier.whenComplete((_, failure) -> {
          if (failure == null) {
            View view = records.host().known();
            watches.callbacks().execute(() -> resume(view));
          } else {
            retryLater();
          }
        });
  }

  private void retryLater() {
    if (!closed && !watches.isClosed()) {
      watches.loop().schedule(RETRY_DELAY, this::catchUp);
    }
  }

  private void catchUp() {
    try {
      resumeAfter(records.host().state().caughtUp());
    } catch (UnavailableException noManager) {
      retryLater();
    }
  }

  private void resume(View view) {
    if (view.revision() == 0) {
      // Revision 0 is the empty state, which means that this node has lost its manager. Retry later
      // instead of reporting all records as removed.
      retryLater();
      return;
    }
    TreeSet<String> gone = new TreeSet<>(reported.keySet());
    for (StoredRecord record : records.stored(view)) {
      gone.remove(record.name());
      Meta before = reported.get(record.name());
      if (before != null && !before.createdAt().equals(record.meta().createdAt())) {
        // Reports the removal of the old record before reporting the new one. The different
        // creation time shows that the record was removed and created again while it was not being
        // watched.
        report(record.name(), null);
      }
      if (before == null || before.version() != record.meta().version()) {
        report(record.name(), record);
      }
    }
    gone.forEach(name -> report(name, null));
    follow(view.revision());
  }

  private synchronized void follow(long after) {
    if (!closed) {
      following = records.host().state().follow(after, watches.callbacks(), this);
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
    catchUp();
  }

  private void report(String name, @Nullable StoredRecord record) {
    reported.compute(name, (_, _) -> record == null ? null : record.meta());
    try {
      if (!closed) {
        listener.accept(name, Optional.ofNullable(record).map(records::decode));
      }
    } catch (Throwable failure) {
      LOG.error("kind={} record={}: a watcher failed; it continues", records.kind(), name, failure);
      watches.passToTest(failure);
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      watches.recordWatches().decrementAndGet();
    }
    closed = true;
    Closeables.quietly(following);
  }
}
