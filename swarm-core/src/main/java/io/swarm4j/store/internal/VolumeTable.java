package io.swarm4j.store.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.model.internal.MountSources;
import io.swarm4j.store.internal.collections.PersistentMap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An immutable table of the volumes in one version of the swarm's state. It also indexes the
 * volumes by their names, and by the slots and the services that keep their data in them. A further
 * index has the services whose current specs mount each name.
 *
 * @param byKey the ids of the volumes for each key, in ascending order
 * @param mountedBy the ids of the services for each name, in ascending order. A name keeps its
 *     placeholder for the slot
 */
record VolumeTable(
    PersistentMap<VolumeId, Volume> byId,
    PersistentMap<Key, List<VolumeId>> byKey,
    PersistentMap<Key, List<ServiceId>> mountedBy) {
  static final VolumeTable EMPTY =
      new VolumeTable(PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty());

  sealed interface Key {}

  /** Selects the volumes that a slot has claimed under the name that its tasks request. */
  record OfSlot(String scope, String source, SlotKey slot) implements Key {}

  /** Selects the volumes that one slot of a service has claimed, or any slot if that is null. */
  record OfService(String scope, String service, @Nullable SlotKey slot) implements Key {
    OfService {
      service = service.toLowerCase(Locale.ROOT);
    }
  }

  /** Selects the copies of a volume on all nodes. */
  record Named(String scope, String name) implements Key {}

  List<Volume> find(Key key) {
    return ids(byKey, key).stream().map(id -> Objects.requireNonNull(byId.get(id))).toList();
  }

  List<ServiceId> mounting(Named name) {
    return ids(mountedBy, name);
  }

  VolumeTable put(Volume volume) {
    VolumeId id = volume.id();
    return new VolumeTable(
        byId.put(id, volume), reindexed(byKey, id, keys(byId.get(id)), keys(volume)), mountedBy);
  }

  VolumeTable remove(VolumeId id) {
    return new VolumeTable(
        byId.remove(id), reindexed(byKey, id, keys(byId.get(id)), Set.of()), mountedBy);
  }

  /** Returns the table after a service has been created, changed or deleted. */
  @SuppressWarnings("ReferenceEquality") // Most changes of a service keep its spec.
  VolumeTable after(ServiceId id, @Nullable Service before, @Nullable Service after) {
    return before != null && after != null && before.spec() == after.spec()
        ? this
        : new VolumeTable(byId, byKey, reindexed(mountedBy, id, mounted(before), mounted(after)));
  }

  private static <I extends Id> PersistentMap<Key, List<I>> reindexed(
      PersistentMap<Key, List<I>> former, I id, Set<Key> before, Set<Key> after) {
    PersistentMap<Key, List<I>> index = former;
    for (Key key : after) {
      if (!before.contains(key)) {
        List<I> ids = new ArrayList<>(ids(index, key));
        ids.add(id);
        ids.sort(null);
        index = index.put(key, List.copyOf(ids));
      }
    }
    for (Key key : before) {
      if (!after.contains(key)) {
        List<I> ids = ids(index, key).stream().filter(other -> !other.equals(id)).toList();
        index = ids.isEmpty() ? index.remove(key) : index.put(key, ids);
      }
    }
    return index;
  }

  private static <I> List<I> ids(PersistentMap<Key, List<I>> index, Key key) {
    return Objects.requireNonNullElse(index.get(key), List.of());
  }

  private static Set<Key> keys(@Nullable Volume volume) {
    Set<Key> keys = new HashSet<>();
    if (volume != null) {
      keys.add(new Named(volume.scope(), volume.name()));
      for (Volume.Claim claim : volume.claims()) {
        keys.add(new OfSlot(volume.scope(), claim.source(), claim.slot()));
        keys.add(new OfService(volume.scope(), claim.service(), null));
        keys.add(new OfService(volume.scope(), claim.service(), claim.slot()));
      }
    }
    return keys;
  }

  private static Set<Key> mounted(@Nullable Service service) {
    if (service == null) {
      return Set.of();
    }
    MountSources sources = MountSources.of(service.id(), service.spec(), null);
    return service.spec().task().container().mounts().stream()
        .filter(MountSources::isOnNode)
        .map(mount -> new Named(service.scope(), sources.nameOf(mount)))
        .collect(Collectors.toSet());
  }
}
