package io.swarm4j.write.internal;

import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Resumes a follower's requests when its replica reaches a revision, through a commit or a
 * snapshot. This class watches the store only while a request waits, and is confined to the
 * manager's loop.
 */
final class RevisionWaits {
  private final Store store;
  private final Loop loop;
  private final Map<Wait, Timer> waiting = new LinkedHashMap<>();
  private @Nullable AutoCloseable watch;

  private record Wait(long revision, Runnable next) {}

  RevisionWaits(Store store, Loop loop) {
    this.store = store;
    this.loop = loop;
  }

  /**
   * Runs {@code next} once the replica has the revision or this manager leads, or runs {@code late}
   * if neither happens within {@code limit}.
   */
  void await(long revision, Duration limit, Runnable next, Runnable late) {
    Wait wait = new Wait(revision, next);
    if (isOver(wait)) {
      next.run();
      return;
    }
    waiting.put(wait, loop.schedule(limit, () -> end(wait, late)));
    watch();
  }

  /** Resumes the requests whose wait is over. */
  void check() {
    waiting.keySet().stream().filter(this::isOver).toList().forEach(wait -> end(wait, wait.next));
  }

  private boolean isOver(Wait wait) {
    return store.view().revision() >= wait.revision || store.isLeading();
  }

  private void end(Wait wait, Runnable then) {
    Timer timeout = waiting.remove(wait);
    if (timeout != null) {
      timeout.cancel();
      if (waiting.isEmpty()) {
        unwatch();
      }
      then.run();
    }
  }

  private void watch() {
    if (watch == null && !waiting.isEmpty()) {
      watch = store.feed().follow(store.view().revision(), this::deliver, new Listener());
    }
  }

  /**
   * Checks after each delivery, because the feed calls no listener for a commit without changes.
   */
  private void deliver(Runnable delivery) {
    loop.execute(() -> {
      delivery.run();
      check();
      watch();
    });
  }

  private void unwatch() {
    try {
      if (watch != null) {
        watch.close();
      }
    } catch (Exception unexpected) {
      throw new IllegalStateException("a watch of the store could not be closed", unexpected);
    }
    watch = null;
  }

  private final class Listener implements ChangeFeed.Listener {
    @Override
    public void changed(Commit commit, List<Change> changes) {}

    @Override
    public void lost(long revision) {
      unwatch();
    }
  }
}
