package io.swarm4j.internal.assembly;

import io.swarm4j.SwarmVolumes;
import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.VolumeCatalog;
import io.swarm4j.volume.internal.VolumeFindings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning on the leader when a task has started without the data that the swarm has recorded
 * for it. The doctor and {@code explain} say the same, but an application asks neither.
 *
 * <p>A node reports the state of a volume apart from the start of a task, so both changes cause a
 * check.
 */
final class MissingDataWarnings implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmVolumes.class);
  private static final String COPY_FACTS = StoredRecord.RESERVED + "volume-copy";

  /** The slots whose lack of data has been logged. */
  private final Map<ServiceId, Set<SlotKey>> logged = new HashMap<>();

  @Override
  public void begin(Control control, Transaction tx) {}

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Task task) {
        if (hasStarted(task)
            && !(change.before() instanceof Task before && hasStarted(before))
            && DataPolicies.hasLocalData(tx.specOf(task))) {
          check(tx, task);
        }
      } else if (change.after() instanceof StoredRecord record) {
        Volume volume =
            record.kind().equals(COPY_FACTS) ? tx.volume(VolumeId.parse(record.name())) : null;
        if (volume != null) {
          VolumeCatalog.users(tx, volume).stream()
              .filter(user -> user.isDesiredAlive() && hasStarted(user) && isOnItsNode(tx, user))
              .forEach(user -> check(tx, user));
        }
      } else if (change.before() instanceof Service service && change.after() == null) {
        logged.remove(service.id());
      }
    }
  }

  private static boolean hasStarted(Task task) {
    return task.state() == TaskState.RUNNING || task.status().container() != null;
  }

  /** Checks that a task's node has it. A restored state also lists tasks that have long ended. */
  private static boolean isOnItsNode(State state, Task task) {
    Node node = task.nodeId() == null ? null : state.node(task.nodeId());
    return node != null
        && node.status().state() == Node.NodeState.READY
        && !(task.status().reason() instanceof Reason.NodeLost);
  }

  private void check(State state, Task task) {
    String lack = VolumeFindings.awayFromData(state, task);
    Set<SlotKey> ofService = logged.computeIfAbsent(task.serviceId(), first -> new HashSet<>());
    if (lack.isEmpty()) {
      ofService.remove(task.slot());
    } else if (ofService.add(task.slot())) {
      LOG.warn("task={}: {}", state.nameOf(task), lack);
    }
  }

  @Override
  public void end() {
    logged.clear();
  }
}
