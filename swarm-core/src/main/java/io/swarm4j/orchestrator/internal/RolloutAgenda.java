package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.ServiceId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds the running roll-outs, and tracks which of them the {@link Updater} must visit. Most
 * roll-outs wait for their own tasks or timers, so changes of other services cost them nothing.
 * This class is confined to the leader's loop.
 */
final class RolloutAgenda {
  private record Entry(Rollout rollout, long sequence) {}

  private final Map<ServiceId, Entry> running = new HashMap<>();
  private final Set<ServiceId> awaitingRoom = new HashSet<>();
  private Set<ServiceId> due = new HashSet<>();
  private long started;
  private long visits;

  boolean isEmpty() {
    return running.isEmpty();
  }

  @Nullable Rollout get(ServiceId service) {
    Entry entry = running.get(service);
    return entry == null ? null : entry.rollout;
  }

  void add(Rollout rollout) {
    running.put(rollout.service(), new Entry(rollout, started++));
  }

  /** Stops and removes a roll-out, unless another roll-out of its service has replaced it. */
  void remove(Rollout rollout) {
    if (get(rollout.service()) == rollout) {
      rollout.stop();
      running.remove(rollout.service());
      awaitingRoom.remove(rollout.service());
    }
  }

  /** Requests a visit for a roll-out that may be able to replace another task. */
  void wake(ServiceId service) {
    due.add(service);
  }

  void wakeAll() {
    due.addAll(running.keySet());
  }

  /** Records that a roll-out has skipped a slot, which it must retry when a node may have room. */
  void awaitRoom(ServiceId service) {
    awaitingRoom.add(service);
  }

  /**
   * Makes the roll-outs retry their skipped slots.
   *
   * @param all false for only the roll-outs whose placement depends on the tasks of other services
   */
  void retrySkipped(boolean all) {
    for (ServiceId service : List.copyOf(awaitingRoom)) {
      Rollout rollout = get(service);
      if (rollout == null) {
        awaitingRoom.remove(service);
      } else if (all || rollout.seeksNeighbors()) {
        awaitingRoom.remove(service);
        rollout.recheck();
        wake(service);
      }
    }
  }

  /** Returns the roll-outs that were woken. The oldest comes first, so that it gets free room. */
  List<Rollout> takeDue() {
    if (due.isEmpty()) {
      return List.of();
    }
    Set<ServiceId> taken = due;
    due = new HashSet<>();
    visits += taken.size();
    return taken.stream()
        .filter(running::containsKey)
        .map(running::get)
        .sorted(Comparator.comparingLong(Entry::sequence))
        .map(Entry::rollout)
        .toList();
  }

  /** Returns the number of visits so far, for tests. */
  long visits() {
    return visits;
  }

  /** Stops and removes all roll-outs. */
  void clear() {
    running.values().forEach(entry -> entry.rollout.stop());
    running.clear();
    awaitingRoom.clear();
    due.clear();
  }
}
