package io.swarm4j.volume.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.LostRevisions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds those of the watched tasks whose {@link Home} or start conditions a change can concern, so
 * that the cost of a change does not grow with the number of tasks that have yet to start. This
 * class is not thread-safe.
 */
public final class HomeWatch {
  private final Map<TaskId, List<Object>> keys = new LinkedHashMap<>();
  private final Map<Object, Set<TaskId>> byKey = new HashMap<>();

  /** The tasks that wait for a user or for another task, which any change may free. */
  private final Set<TaskId> held = new LinkedHashSet<>();

  /** Watches a task, unless it is watched already, and notes whether it is held. */
  public void add(State state, Task task, boolean isHeld) {
    if (isHeld) {
      held.add(task.id());
    } else {
      held.remove(task.id());
    }
    if (!keys.containsKey(task.id())) {
      List<Object> own = new ArrayList<>(List.of(task.serviceId(), task.id()));
      VolumeName.withKept(state, task)
          .forEach(name -> own.add(List.of(task.scope(), name.source())));
      keys.put(task.id(), own);
      own.forEach(key -> byKey.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(task.id()));
    }
  }

  public void remove(TaskId task) {
    held.remove(task);
    for (Object key : Objects.requireNonNullElse(keys.remove(task), List.of())) {
      byKey.computeIfPresent(
          key, (_, tasks) -> tasks.remove(task) && tasks.isEmpty() ? null : tasks);
    }
  }

  /** Returns the watched tasks that the changes can concern. The state includes the changes. */
  public Set<TaskId> concernedBy(List<Change> changes, State state) {
    Set<Object> touched = new LinkedHashSet<>();
    for (Change change : keys.isEmpty() ? List.<Change>of() : changes) {
      if (concernsAll(change)) {
        return new LinkedHashSet<>(keys.keySet());
      }
      Stream.concat(Stream.ofNullable(change.before()), Stream.ofNullable(change.after()))
          .flatMap(object -> keysOf(object, state))
          .forEach(touched::add);
    }
    Set<TaskId> found = new LinkedHashSet<>(touched.isEmpty() ? Set.of() : held);
    touched.forEach(key -> found.addAll(byKey.getOrDefault(key, Set.of())));
    return found;
  }

  /** Checks whether a change of a record can change the home of a slot. */
  public static boolean concernsRecords(Change change) {
    return change.latest() instanceof Volume || concernsLists(change);
  }

  private static boolean concernsLists(Change change) {
    return UnrecordedVolumes.concern(change)
        || LostRevisions.concern(change)
        || VolumeTransfers.concern(change)
        || VolumeMarks.concern(change);
  }

  private static boolean concernsAll(Change change) {
    return switch (change.latest()) {
      case Node _, Cluster _, Scope _ -> true;
      case StoredRecord record -> concernsLists(change) || PendingDeletions.node(record) != null;
      default -> false;
    };
  }

  private static Stream<Object> keysOf(@Nullable StoreObject object, State state) {
    return switch (object) {
      case Volume copy ->
          Stream.concat(Stream.of(copy.name()), copy.claims().stream().map(Volume.Claim::source))
              .distinct()
              .map(name -> List.of(copy.scope(), name));
      case Service service ->
          Stream.concat(
              Stream.of(service.id()),
              VolumeName.of(service, service.spec(), new SlotKey.Numbered(1)).stream()
                  .map(name -> List.of(service.scope(), name.source())));
      case StoredRecord record when VolumeCopies.RECORDS.includes(record) ->
          keysOf(state.volume(VolumeId.parse(record.name())), state);
      case StoredRecord record ->
          Stream.ofNullable(ServerClaims.in(record)).map(ServerClaims.Claim::task);
      case Task task when !task.isDesiredAlive() ->
          Stream.of(task.id()); // A held task may be waiting for it.
      case null, default -> Stream.empty();
    };
  }
}
