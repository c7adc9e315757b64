package io.swarm4j.sim;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.SharedStorage;
import io.swarm4j.volume.internal.VolumeCopies;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that tasks return to their volume data. If a task must run where its volume is, it has to
 * be placed on the node where earlier tasks of its slot left the data, however long ago that was.
 *
 * <p>This invariant keeps its own record of where tasks ran. It reads the swarm's volume objects
 * only to learn when a user has made the swarm forget a volume's location, or has accepted another
 * copy.
 */
final class SlotsReturnToTheirData implements Invariant {
  /**
   * Only tasks with a slot number below this limit are checked. The swarm does not track the
   * volumes of a job's tasks with higher slot numbers.
   */
  private static final int MAX_SLOTS = 100;

  /**
   * The nodes that may hold the data of each volume of a slot. Whenever the slot has only one task
   * and that task is running, the set is reset to that task's node. Every node that is assigned a
   * task of the slot afterwards is added.
   */
  private final Map<Data, Set<NodeId>> places = new HashMap<>();

  private record Data(String scope, String service, SlotKey slot, String volume) {}

  @Override
  public String name() {
    return "a task that requires its volume runs where the data is";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    State state = commit.after();

    for (Change change : commit.changes()) {
      if (change.latest() instanceof Volume decided
          && (change.after() == null || isChosen(commit, decided))) {
        forgetSlotsOf(decided);
      }
      if (change.before() instanceof Volume released && isRecordedAgain(commit, released)) {
        forgetSlotsOf(released);
      }
    }
    for (Change change : commit.changes()) {
      if (change.after() instanceof Task task && DataPolicies.hasLocalData(state.specOf(task))) {
        if (isPlaced(task) && !isPlaced((Task) change.before())) {
          placed(commit, task, breach);
        } else if (runsAlone(state, task)) {
          dataOf(state, task).forEach(data -> places.put(data, new HashSet<>(Set.of(node(task)))));
        }
      }
    }
  }

  private void forgetSlotsOf(Volume volume) {
    for (Volume.Claim claim : volume.claims()) {
      places.keySet().removeIf(data -> data.scope().equals(volume.scope()) && isOf(data, claim));
    }
  }

  /**
   * Checks whether a commit has released a volume and recorded it again for a waiting task. Such a
   * commit shows a changed record instead of a deleted one.
   */
  private static boolean isRecordedAgain(Commit commit, Volume volume) {
    return VolumeCopies.of(commit.after(), volume).since()
        != VolumeCopies.of(commit.before(), volume).since();
  }

  private static boolean isChosen(Commit commit, Volume volume) {
    CopyFacts before = VolumeCopies.of(commit.before(), volume);
    CopyFacts after = VolumeCopies.of(commit.after(), volume);
    return after.accepted() != before.accepted();
  }

  private static boolean isOf(Data data, Volume.Claim claim) {
    return data.service().equalsIgnoreCase(claim.service()) && data.slot().equals(claim.slot());
  }

  private void placed(Commit commit, Task task, Consumer<String> breach) {
    State state = commit.after();
    boolean required =
        requires(state.service(task.serviceId()))
            && requires(commit.before().service(task.serviceId()))
            && state.specOf(task).task().container().mounts().size() == 1;
    for (Data data : dataOf(state, task)) {
      Set<NodeId> known = places.get(data);
      if (known != null
          && known.add(node(task))
          && required
          && known.stream().allMatch(node -> state.node(node) != null)) {
        breach.accept(
            "task "
                + state.nameOf(task)
                + " was assigned to a node that does not have volume "
                + data.volume());
      }
    }
  }

  /**
   * Returns whether a service's move policy requires its tasks to run on the node that has their
   * data. Returns true for null, because the caller checks the service both before and after a
   * commit, and a new service is null before the commit.
   */
  private static boolean requires(@Nullable Service service) {
    return service == null
        || MovePolicy.orDefault(service.spec().labels()).localData()
            == MovePolicy.LocalData.REQUIRES;
  }

  private static boolean isPlaced(@Nullable Task task) {
    return task != null && task.holdsNode() && !task.state().isBefore(TaskState.ASSIGNED);
  }

  private static boolean runsAlone(State state, Task task) {
    return task.isDesiredAlive()
        && task.state() == TaskState.RUNNING
        && !(task.status().reason() instanceof Reason.NodeLost)
        && state.in(task.scope()).services().stream()
                .filter(service -> service.name().equalsIgnoreCase(state.specOf(task).name()))
                .flatMap(service -> state.tasksIn(service.id(), task.slot()).stream())
                .filter(SlotsReturnToTheirData::isPlaced)
                .count()
            == 1;
  }

  private static NodeId node(Task task) {
    return Objects.requireNonNull(task.nodeId());
  }

  /**
   * Returns the node-local volumes that a task shares with the earlier and later tasks of its slot.
   * A volume is left out if its name contains a template placeholder other than the slot number.
   */
  private static List<Data> dataOf(State state, Task task) {
    if (!(task.slot() instanceof SlotKey.Numbered slot) || slot.number() >= MAX_SLOTS) {
      return List.of();
    }
    return state.specOf(task).task().container().mounts().stream()
        .filter(mount -> mount.isLocalData())
        .filter(mount ->
            SharedStorage.isDeclared(state.specOf(task), mount)
                ? mount.driverOptions().isEmpty()
                : !SharedStorage.isNetworkVolume(mount))
        .map(mount -> String.valueOf(mount.source()).replace("{{.Task.Slot}}", slot.toString()))
        .filter(volume -> !volume.contains("{{"))
        .map(volume -> new Data(task.scope(), state.specOf(task).name(), slot, volume))
        .toList();
  }

  /**
   * Does nothing. This invariant depends on the nodes on which a replica's earlier tasks ran, and a
   * single snapshot of the state does not show them.
   */
  @Override
  public void check(State state, Consumer<String> breach) {}
}
