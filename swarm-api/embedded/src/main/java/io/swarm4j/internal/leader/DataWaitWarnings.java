package io.swarm4j.internal.leader;

import io.swarm4j.SwarmVolumes;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.VolumeFindings;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning on the leader when a task begins to wait for its data, with the remedy. The doctor
 * and {@code explain} say the same, but an application asks neither.
 */
final class DataWaitWarnings implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmVolumes.class);

  /** How long a wait must last to be logged, so that a wait which ends by itself is not. */
  private static final Duration DELAY = Duration.ofSeconds(1);

  private final Set<TaskId> noted = new HashSet<>();

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    tx.tasks().forEach(task -> note(tx, task));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Task task) {
        note(tx, task);
      } else if (change.before() instanceof Task task) {
        noted.remove(task.id());
      }
    }
  }

  private void note(State state, Task task) {
    if (VolumeFindings.waitsForData(state, task) && noted.add(task.id())) {
      control.after(DELAY, later -> warn(later, task.id()));
    }
  }

  private void warn(State state, TaskId id) {
    Task task = state.task(id);
    if (task != null && VolumeFindings.waitsForData(state, task)) {
      LOG.warn(
          "task={} waits: {}", state.qualifiedNameOf(task), Printable.line(task.status().err()));
    } else {
      noted.remove(id);
    }
  }

  @Override
  public void end() {
    noted.clear();
  }
}
