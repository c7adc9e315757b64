package io.swarm4j.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.swarm4j.Swarm;
import io.swarm4j.engine.http.Sink;
import io.swarm4j.engine.json.Json;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Streams the state of the swarm to one browser as server-sent events: first a full snapshot, then
 * the changes.
 *
 * <p>No events are generated while the browser is not reading. When the browser catches up, the
 * stream resumes at the last revision sent, or starts again with a snapshot if the changes since
 * that revision are no longer available. This class is thread-safe.
 */
final class LiveState implements ChangeFeed.Listener {
  private final Swarm swarm;
  private final Sink sink;
  private final boolean output;
  private @Nullable AutoCloseable watch;
  private boolean waiting;
  private boolean ended;

  private LiveState(Swarm swarm, Sink sink, boolean output) {
    this.swarm = swarm;
    this.sink = sink;
    this.output = output;
  }

  static void start(Swarm swarm, Sink sink, boolean output) {
    LiveState live = new LiveState(swarm, sink, output);
    sink.whenEnded(live::end);
    live.sendAll();
  }

  private synchronized void end() {
    ended = true;
    unwatch();
  }

  private void sendAll() {
    // Sends a snapshot of the current state. Later changes are sent by a watch that starts at the
    // snapshot's revision.
    View view = swarm.knownView();
    sendRest(view.revision(), new LiveSnapshot(view, output));
  }

  private synchronized void sendRest(long revision, Iterator<byte[]> events) {
    while (!ended && events.hasNext()) {
      if (!sink.write(events.next())) {
        sink.whenReady(() -> sendRest(revision, events));
        return;
      }
    }
    follow(revision);
  }

  private synchronized void follow(long revision) {
    waiting = false;
    if (ended) {
      return;
    }
    try {
      watch = swarm.watch(revision, change -> true, this);
    } catch (ConflictException tooLongAgo) {
      sink.whenReady(this::sendAll);
    }
  }

  private void unwatch() {
    AutoCloseable open = watch;
    watch = null;
    if (open != null) {
      try {
        open.close();
      } catch (Exception failed) {
        throw new IllegalStateException(
            "the dashboard could not close its watch on the swarm", failed);
      }
    }
  }

  @Override
  public synchronized void changed(Commit commit, List<Change> changes) {
    if (waiting || ended) {
      return;
    }
    ArrayNode list = Json.array();
    for (Change change : changes) {
      add(list, change, commit.after());
      if (change.latest() instanceof Task next && next.takeover() != null) {
        // This new task replaces a running task, so send the old task to the browser again. The old
        // task's JSON shows to which node the replica is moving, or why it cannot move.
        commit.after().tasksIn(next.serviceId(), next.slot()).stream()
            .filter(task -> task.isDesiredAlive() && !task.id().equals(next.id()))
            .forEach(task -> add(list, new Change(null, task), commit.after()));
      }
    }
    if (!list.isEmpty() && !sink.write(StateJson.event("changes", list))) {
      waiting = true;
      unwatch();
      sink.whenReady(() -> follow(commit.after().revision()));
    }
  }

  private void add(ArrayNode list, Change change, View view) {
    JsonNode json = StateJson.change(change, view, output);
    if (json != null) {
      list.add(json);
    }
  }

  @Override
  public synchronized void lost(long revision) {
    if (!ended) {
      unwatch();
      sink.whenReady(this::sendAll);
    }
  }
}
