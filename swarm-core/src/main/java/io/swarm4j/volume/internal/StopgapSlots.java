package io.swarm4j.volume.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Remembers the slots that were created while an older slot of their service waited for its data. A
 * scale-down removes these slots first, because it would otherwise keep the empty replica that runs
 * and remove the one with the data. This class is stateless.
 */
public final class StopgapSlots {
  private static final InternalRecords RECORDS =
      new InternalRecords(StoredRecord.RESERVED + "stopgap-slots");

  private StopgapSlots() {}

  /** Returns the numbers of a service's stopgap slots. */
  public static Set<Integer> of(State state, ServiceId service) {
    return Stream.ofNullable(RECORDS.get(state, service))
        .flatMap(String::lines)
        .map(Integer::valueOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Records for each of the slots that a service is about to get whether it is a stopgap. */
  public static void creating(Transaction tx, Service service, int[] numbers) {
    if (numbers.length == 0
        || !VolumeHomes.hasLocalData(service.spec())
        || !VolumeCopies.areTracked(tx)) {
      return;
    }
    int oldestWaiting =
        Stream.concat(
                tx.slotsOf(service.id()).stream(),
                IntStream.of(numbers).mapToObj(SlotKey.Numbered::new))
            .filter(slot -> waitsForData(tx, service, slot))
            .mapToInt(VolumeCopies::number)
            .min()
            .orElse(0);
    Set<Integer> stopgaps = of(tx, service.id());
    for (int number : numbers) {
      if (oldestWaiting > 0
          && (oldestWaiting < number
              || VolumeHomes.home(tx, service.id(), new SlotKey.Numbered(number)) == null)) {
        stopgaps.add(number);
      } else {
        stopgaps.remove(number);
      }
    }
    if (stopgaps.isEmpty()) {
      forget(tx, service.id());
    } else {
      RECORDS.put(
          tx,
          service.id(),
          stopgaps.stream().map(String::valueOf).collect(Collectors.joining("\n")));
    }
  }

  private static boolean waitsForData(State state, Service service, SlotKey slot) {
    NodeId id = VolumeHomes.requiredHome(state, service.id(), service.spec(), slot);
    if (id == null) {
      return false;
    }
    Node home = state.node(id);
    List<Task> tasks =
        state.tasksIn(service.id(), slot).stream().filter(Task::isDesiredAlive).toList();
    return tasks.stream().noneMatch(task -> task.status().isReady())
        && (home == null
            || !home.isSchedulable()
            || tasks.stream()
                .anyMatch(
                    task -> TaskWaits.isWaitingForVolume(task) || TaskWaits.isUnschedulable(task))
            || VolumeName.of(service.id(), service.spec(), slot).stream()
                .flatMap(name -> SlotData.of(state, name, true).copies().stream())
                .anyMatch(copy -> !VolumeFindings.of(state, copy).isEmpty()));
  }

  public static void forget(Transaction tx, ServiceId service) {
    RECORDS.delete(tx, service);
  }
}
