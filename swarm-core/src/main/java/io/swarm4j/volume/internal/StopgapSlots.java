package io.swarm4j.volume.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Remembers the slots that were created while an older slot of their service waited for its data. A
 * scale-down removes these slots first, because it would otherwise keep the empty replica that runs
 * and remove the one with the data. This class is stateless.
 */
public final class StopgapSlots {
  private static final RecordKind<List<Integer>> RECORDS =
      RecordKind.of(StoredRecord.RESERVED + "stopgap-slots", RecordFormat.lines(Integer::valueOf))
          .fromAnyScope();

  private StopgapSlots() {}

  /**
   * Returns the numbers of a service's stopgap slots. A slot no longer counts once the older data
   * has been given up, because the slot may then have the only data.
   */
  public static Set<Integer> of(State state, ServiceId id) {
    Set<Integer> stopgaps = new TreeSet<>(RECORDS.get(state, id, List.of()));
    Service service = state.service(id);
    if (service != null && !stopgaps.isEmpty()) {
      Instant oldest =
          state.slotsOf(id).stream()
              .filter(slot -> !stopgaps.contains(VolumeCopies.number(slot)))
              .map(slot -> born(state, service, slot))
              .min(Comparator.naturalOrder())
              .orElse(Instant.MAX);
      stopgaps.removeIf(
          number -> !oldest.isBefore(born(state, service, new SlotKey.Numbered(number))));
    }
    return stopgaps;
  }

  /**
   * Returns when the oldest data of a slot was first recorded, or the end of time if it has none.
   */
  private static Instant born(State state, Service service, SlotKey slot) {
    return copies(state, service, slot)
        .map(copy -> VolumeCopies.of(state, copy).born())
        .min(Comparator.naturalOrder())
        .orElse(Instant.MAX);
  }

  private static Stream<Volume> copies(State state, Service service, SlotKey slot) {
    return VolumeName.of(service.id(), service.spec(), slot).stream()
        .filter(VolumeName::isWritten)
        .flatMap(name -> SlotData.of(state, name, true).copies().stream());
  }

  /** Records for each of the slots that a service is about to get whether it is a stopgap. */
  public static void creating(Transaction tx, Service service, int[] numbers) {
    if (numbers.length == 0 || !DataPolicies.hasLocalData(service.spec())) {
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
    Instant waitingData =
        tx.slotsOf(service.id()).stream()
            .filter(slot -> waitsForData(tx, service, slot))
            .map(slot -> born(tx, service, slot))
            .min(Comparator.naturalOrder())
            .orElse(Instant.MAX);
    // A former stopgap may now be the slot that waits, so the record must no longer name it.
    Set<Integer> stopgaps = of(tx, service.id());
    for (int number : numbers) {
      SlotKey slot = new SlotKey.Numbered(number);
      if (oldestWaiting > 0
          && (oldestWaiting < number
              || VolumeHomes.home(tx, service.id(), slot) == null
              || waitingData.isBefore(born(tx, service, slot)))) {
        stopgaps.add(number);
      } else {
        stopgaps.remove(number);
      }
    }
    if (stopgaps.isEmpty()) {
      forget(tx, service.id());
    } else {
      RECORDS.put(tx, service.id(), List.copyOf(stopgaps));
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
            || copies(state, service, slot)
                .anyMatch(copy -> !VolumeFindings.of(state, copy).isEmpty()));
  }

  public static void forget(Transaction tx, ServiceId service) {
    RECORDS.delete(tx, service);
  }
}
