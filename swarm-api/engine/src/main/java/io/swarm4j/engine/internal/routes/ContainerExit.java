package io.swarm4j.engine.internal.routes;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports the exit code of a task's container to a client that waits for it. */
final class ContainerExit implements ChangeFeed.Listener {
  private final Swarm swarm;
  private final boolean removal;
  private final Sink sink;
  private Task last;

  private ContainerExit(Swarm swarm, Task task, boolean removal, Sink sink) {
    this.swarm = swarm;
    this.last = task;
    this.removal = removal;
    this.sink = sink;
  }

  /**
   * Watches a task, and writes its exit code to the sink when the task terminates. The watch stops
   * if the client disconnects.
   *
   * @param removal whether to wait until the task has also been deleted
   */
  static void reportWhenDone(Swarm swarm, Task task, boolean removal, Sink sink) {
    new ContainerExit(swarm, task, removal, sink).follow();
  }

  private void follow() {
    View view = swarm.view();
    if (!check(view.task(last.id()))) {
      AutoCloseable watch = SwarmInternals.follow(swarm, view.revision(), this::concerns, this);
      sink.whenEnded(() -> Closeables.quietly(watch));
    }
  }

  private boolean concerns(Change change) {
    return change.id().equals(last.id());
  }

  @Override
  public void changed(Commit commit, List<Change> changes) {
    check(commit.after().task(last.id()));
  }

  @Override
  public void lost(long revision) {
    follow();
  }

  /**
   * Sends the exit code and returns true if the awaited condition has been reached.
   *
   * @param now the current state of the task, or null if the task has been deleted
   */
  private synchronized boolean check(@Nullable Task now) {
    if (now != null) {
      last = now;
    }
    if (now != null && (removal || !now.state().isAfter(TaskState.RUNNING))) {
      return false;
    }
    ContainerStatus status = last.status().container();
    Integer code = status == null ? null : status.exitCode();
    sink.write(Json.bytes(Json.object().put("StatusCode", code == null ? 0 : code)));
    sink.end();
    return true;
  }
}
