package io.swarm4j.volume.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import io.swarm4j.store.internal.VolumeIndex;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which slots a service with local volumes had when it <em>stopped</em>, that is, when it
 * was scaled to zero or removed. The service resumes in those slots, because the copies of its
 * other slots are older.
 *
 * <p>The stops are stored for each volume, so that a renamed service finds them. Nothing is stored
 * for a service that has only ever had slot 1. This class is stateless.
 */
public final class LastSlots {
  /**
   * The lowest level of a stop that chooses slots. Leaders of 0.10.0 ignored these records, so an
   * older stop may be outdated.
   */
  private static final int RELIABLE_LEVEL = 11;

  private static final SlotKey FIRST = new SlotKey.Numbered(1);
  private static final RecordKind<Stops> RECORDS =
      RecordKind.of(StoredRecord.RESERVED + "last-slots", RecordFormat.encoded(Stops.class))
          .fromAnyScope();

  /** The content of a record, which has the latest stop of each service that mounts one volume. */
  public record Stops(String scope, List<Stop> stops) {}

  /**
   * One stop of a service.
   *
   * @param level the swarm's feature level at the time
   * @param sources the name by which each slot has requested the volume, by the slot's number
   */
  public record Stop(
      String service, long revision, int level, boolean writes, Map<Integer, String> sources) {
    NavigableSet<Integer> slots() {
      return new TreeSet<>(sources.keySet());
    }
  }

  private LastSlots() {}

  /**
   * Returns the numbers of a service's slots, without canaries and slots that are being removed.
   */
  private static NavigableSet<Integer> current(State state, Service service) {
    return state.slotsOf(service.id()).stream()
        .filter(slot -> !service.isCanary(slot) && exists(state, service, slot))
        .flatMap(slot ->
            slot instanceof SlotKey.Numbered(int number) ? Stream.of(number) : Stream.empty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static boolean exists(State state, Service service, SlotKey slot) {
    return state.tasksIn(service.id(), slot).stream()
        .map(Task::desiredState)
        .anyMatch(desired -> desired != TaskState.REMOVE);
  }

  /** Checks whether a service is removed or has zero replicas. */
  public static boolean isStopped(Service service) {
    return service.isRemoved() || service.spec().mode().equals(new ServiceMode.Replicated(0));
  }

  /**
   * Records the slots of a service that is about to lose them all.
   *
   * @param spec the spec that the slots have run
   */
  public static void stopping(Transaction tx, Service service, ServiceSpec spec) {
    NavigableSet<Integer> slots =
        spec.mode() instanceof ServiceMode.Replicated ? current(tx, service) : new TreeSet<>();
    if (slots.isEmpty()) {
      return;
    }
    // Without a stop, the service would first reuse a slot that still has a task to remove.
    boolean onlyFirst =
        tx.slotsOf(service.id()).stream().allMatch(FIRST::equals)
            && VolumeIndex.claimedBy(tx, service.scope(), service.name()).stream()
                .flatMap(volume -> volume.claims().stream())
                .allMatch(
                    claim -> !(claim.slot() instanceof SlotKey.Numbered(int number) && number > 1));
    for (VolumeName name : names(tx, service, spec)) {
      List<Stop> stops = new ArrayList<>(stops(tx, service.scope(), name));
      if (onlyFirst && stops.isEmpty()) {
        continue;
      }
      stops.removeIf(stop -> isOf(tx, service, name, stop));
      Map<Integer, String> sources = new TreeMap<>();
      slots.forEach(slot -> sources.put(slot, name.in(new SlotKey.Numbered(slot))));
      stops.add(
          new Stop(
              service.name(),
              tx.revision(),
              tx.cluster().featureLevel(),
              name.isWritten(),
              sources));
      RECORDS.put(tx, key(service.scope(), name), new Stops(service.scope(), stops));
    }
  }

  /**
   * Returns the slots that a service must fill first because it leaves zero replicas, lowest first.
   */
  public static List<Integer> toResume(State state, Service service) {
    Stop stop = DataPolicies.hasLocalData(service.spec()) ? latest(state, service) : null;
    return stop == null || stop.level() < RELIABLE_LEVEL || !current(state, service).isEmpty()
        ? List.of()
        : List.copyOf(stop.slots());
  }

  /** Returns the latest stop of a service or of a removed writer of its volumes, or null. */
  private static @Nullable Stop latest(State state, Service service) {
    return names(state, service, service.spec()).stream()
        .flatMap(name ->
            stops(state, service.scope(), name).stream()
                .filter(stop -> isOf(state, service, name, stop)))
        .max(Comparator.comparingLong(Stop::revision))
        .orElse(null);
  }

  /**
   * Checks whether a stop is the service's own, or that of a removed writer whose data it takes
   * over.
   */
  private static boolean isOf(State state, Service service, VolumeName name, Stop stop) {
    Service other = state.in(service.scope()).serviceNamed(stop.service());
    return stop.service().equalsIgnoreCase(service.name())
        || (name.isWritten()
            && stop.writes()
            && (other == null || other.isRemoved())
            && stop.sources().entrySet().stream()
                .allMatch(
                    slot -> name.in(new SlotKey.Numbered(slot.getKey())).equals(slot.getValue())));
  }

  private static List<VolumeName> names(State state, Service service, ServiceSpec spec) {
    return VolumeName.of(service, spec, FIRST).stream()
        .filter(name -> VolumeClaims.canRecord(state, name))
        .filter(name ->
            !name.isFolder()
                || !VolumeIndex.claimedBy(state, service.scope(), service.name()).isEmpty()
                || !VolumeClaims.current(state, name).isEmpty())
        .toList();
  }

  private static List<Stop> stops(State state, String scope, VolumeName name) {
    StoredRecord record = RECORDS.find(state, key(scope, name));
    return record == null ? List.of() : RECORDS.read(record).stops();
  }

  private static UUID key(String scope, VolumeName name) {
    return UUID.nameUUIDFromBytes((scope + "/" + name.source()).getBytes(StandardCharsets.UTF_8));
  }

  /** Forgets the stops of which no slot has a copy any more. */
  public static void forgetReleased(Transaction tx) {
    for (StoredRecord record : RECORDS.all(tx)) {
      Stops stored = RECORDS.read(record);
      State scope = tx.in(stored.scope());
      List<Stop> kept = stored.stops().stream().filter(stop -> hasCopy(scope, stop)).toList();
      if (kept.isEmpty()) {
        tx.delete(record.id());
      } else if (kept.size() < stored.stops().size()) {
        RECORDS.put(tx, record.name(), new Stops(stored.scope(), kept));
      }
    }
  }

  private static boolean hasCopy(State scope, Stop stop) {
    return stop.sources().entrySet().stream()
        .anyMatch(slot ->
            !scope.volumesClaimed(slot.getValue(), new SlotKey.Numbered(slot.getKey())).isEmpty());
  }
}
