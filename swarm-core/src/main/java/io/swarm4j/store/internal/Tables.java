package io.swarm4j.store.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.internal.collections.PersistentMap;
import io.swarm4j.store.internal.collections.PersistentSet;
import io.swarm4j.store.internal.history.Chronicle;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All tables and indexes of the swarm's state at one revision. They are immutable, and share
 * structure with the tables of earlier and later revisions.
 *
 * @param slots the ids of the tasks, by service and then by replica slot
 * @param onNode the ids of the tasks that are assigned to each node
 * @param chronicle the history of changes that led to this state
 */
record Tables(
    long revision,
    ObjectTables objects,
    PersistentMap<TaskId, Task> tasks,
    PersistentMap<ServiceId, PersistentMap<SlotKey, List<TaskId>>> slots,
    PersistentMap<NodeId, PersistentSet<TaskId>> onNode,
    Chronicle chronicle)
    implements TaskIndex {
  static final Tables EMPTY = withoutTasks(0, ObjectTables.EMPTY);

  /** Creates tables that have no tasks and no history. */
  static Tables withoutTasks(long revision, ObjectTables objects) {
    return new Tables(
        revision,
        objects,
        PersistentMap.empty(),
        PersistentMap.empty(),
        PersistentMap.empty(),
        Chronicle.EMPTY);
  }

  /** Returns a copy with the given history. */
  Tables with(Chronicle newChronicle) {
    return new Tables(revision, objects, tasks, slots, onNode, newChronicle);
  }

  Tables withoutReceipts() {
    return new Tables(revision, objects.withoutReceipts(), tasks, slots, onNode, chronicle);
  }

  /** Returns a copy without the secrets, configs, records and usage accounts. */
  Tables withoutPayloads() {
    return new Tables(revision, objects.withoutPayloads(), tasks, slots, onNode, chronicle);
  }

  @Override
  public @Nullable Task get(TaskId id) {
    return tasks.get(id);
  }

  @Override
  public int size() {
    return tasks.size();
  }

  @Override
  public List<Task> all() {
    List<Task> found = new ArrayList<>(tasks.size());
    tasks.forEach((_, task) -> found.add(task));
    return found;
  }

  @Override
  public List<Task> of(ServiceId service) {
    PersistentMap<SlotKey, List<TaskId>> ofService = slots.get(service);
    List<Task> found = new ArrayList<>(ofService == null ? 0 : ofService.size());
    if (ofService != null) {
      ofService.forEach((_, ids) -> addTasks(ids, found));
    }
    return found;
  }

  @Override
  public List<Task> in(ServiceId service, SlotKey slot) {
    PersistentMap<SlotKey, List<TaskId>> ofService = slots.get(service);
    List<TaskId> ids = ofService == null ? null : ofService.get(slot);
    List<Task> found = new ArrayList<>(ids == null ? 0 : ids.size());
    if (ids != null) {
      addTasks(ids, found);
    }
    return found;
  }

  @Override
  public List<SlotKey> slotsOf(ServiceId service) {
    PersistentMap<SlotKey, List<TaskId>> ofService = slots.get(service);
    List<SlotKey> keys = new ArrayList<>(ofService == null ? 0 : ofService.size());
    if (ofService != null) {
      ofService.keys().forEach(keys::add);
    }
    return keys;
  }

  @Override
  public List<Task> on(NodeId node) {
    PersistentSet<TaskId> ids = onNode.get(node);
    List<Task> found = new ArrayList<>(ids == null ? 0 : ids.size());
    if (ids != null) {
      addTasks(ids, found);
    }
    return found;
  }

  private void addTasks(Iterable<TaskId> ids, List<Task> target) {
    for (TaskId id : ids) {
      Task task = tasks.get(id);
      if (task == null) {
        throw new IllegalStateException(
            "a task index refers to task " + id + ", which does not exist");
      }
      target.add(task);
    }
  }
}
