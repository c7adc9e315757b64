package io.swarm4j.engine.internal;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.json.Digests;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An index of tasks by container id, for lookups by id or prefix without a scan. Thread-safe. */
public final class ContainerIndex implements AutoCloseable, ChangeFeed.Listener {
  private final Swarm swarm;
  private final NavigableMap<String, TaskId> tasks = new TreeMap<>();
  private long revision;
  private AutoCloseable watch = () -> {};

  public ContainerIndex(Swarm swarm) {
    this.swarm = swarm;
    follow();
  }

  private synchronized void follow() {
    View view = swarm.knownView();
    tasks.clear();
    view.tasks().forEach(this::add);
    revision = view.revision();
    watch = SwarmInternals.follow(swarm, revision, _ -> true, this);
  }

  private void add(Task task) {
    if (task.status().container() != null) {
      tasks.put(Digests.containerId(task), task.id());
    }
  }

  @Override
  public synchronized void changed(Commit commit, List<Change> changes) {
    for (Change change : changes) {
      if (change.latest() instanceof Task
          && !Objects.equals(container(change.before()), container(change.after()))) {
        if (change.before() instanceof Task before) {
          tasks.remove(Digests.containerId(before));
        }
        if (change.after() instanceof Task after) {
          add(after);
        }
      }
    }
    revision = commit.revision();
  }

  private static @Nullable String container(@Nullable StoreObject object) {
    ContainerStatus status = object instanceof Task task ? task.status().container() : null;
    return status == null ? null : status.id();
  }

  @Override
  public void lost(long since) {
    follow();
  }

  /**
   * Returns the tasks whose container id starts with the prefix, ordered by container id, so an
   * exact match comes first.
   *
   * @param view the state to search. If the index has not caught up with this view yet, all tasks
   *     of the view are scanned.
   */
  synchronized List<Task> startingWith(String prefix, View view) {
    if (revision < view.revision()) {
      return search(prefix, view);
    }
    List<Task> found = new ArrayList<>();
    for (Map.Entry<String, TaskId> entry : tasks.tailMap(prefix, true).entrySet()) {
      if (!entry.getKey().startsWith(prefix)) {
        break;
      }
      Task task = view.task(entry.getValue());
      if (task != null) {
        found.add(task);
      }
    }
    return found;
  }

  /**
   * Scans all tasks of a view for container ids that start with the prefix, and returns the matches
   * ordered by container id.
   */
  static List<Task> search(String prefix, View view) {
    return view.tasks().stream()
        .filter(task -> Digests.containerIdStartsWith(task, prefix))
        .sorted(Comparator.comparing(Digests::containerId))
        .toList();
  }

  @Override
  public synchronized void close() throws Exception {
    watch.close();
  }
}
