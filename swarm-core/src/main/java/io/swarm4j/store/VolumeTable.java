package io.swarm4j.store;

import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable table of the volumes in one version of the swarm's state. It also indexes the
 * volumes by their names, and by the slots and the services that keep their data in them.
 *
 * @param byKey the ids of the volumes for each key, in ascending order
 */
record VolumeTable(PersistentMap<VolumeId, Volume> byId, PersistentMap<Key, List<VolumeId>> byKey) {
  static final VolumeTable EMPTY = new VolumeTable(PersistentMap.empty(), PersistentMap.empty());

  sealed interface Key {}

  /** Selects the volumes that a slot has claimed under the name that its tasks request. */
  record OfSlot(String scope, String source, SlotKey slot) implements Key {}

  /** Selects the volumes that any slot of a service has claimed. */
  record OfService(String scope, String service) implements Key {
    OfService {
      service = service.toLowerCase(Locale.ROOT);
    }
  }

  /** Selects the copies of a volume on all nodes. */
  record Named(String scope, String name) implements Key {}

  List<Volume> find(Key key) {
    return ids(byKey, key).stream().map(id -> Objects.requireNonNull(byId.get(id))).toList();
  }

  VolumeTable put(Volume volume) {
    return new VolumeTable(byId.put(volume.id(), volume), reindexed(volume.id(), volume));
  }

  VolumeTable remove(VolumeId id) {
    return new VolumeTable(byId.remove(id), reindexed(id, null));
  }

  private PersistentMap<Key, List<VolumeId>> reindexed(VolumeId id, @Nullable Volume volume) {
    Set<Key> before = keys(byId.get(id));
    Set<Key> after = keys(volume);
    PersistentMap<Key, List<VolumeId>> index = byKey;
    for (Key key : after) {
      if (!before.remove(key)) {
        List<VolumeId> ids = new ArrayList<>(ids(index, key));
        ids.add(id);
        ids.sort(null);
        index = index.put(key, List.copyOf(ids));
      }
    }
    for (Key key : before) {
      List<VolumeId> ids = ids(index, key).stream().filter(other -> !other.equals(id)).toList();
      index = ids.isEmpty() ? index.remove(key) : index.put(key, ids);
    }
    return index;
  }

  private static List<VolumeId> ids(PersistentMap<Key, List<VolumeId>> index, Key key) {
    return Objects.requireNonNullElse(index.get(key), List.of());
  }

  private static Set<Key> keys(@Nullable Volume volume) {
    Set<Key> keys = new HashSet<>();
    if (volume != null) {
      keys.add(new Named(volume.scope(), volume.name()));
      for (Volume.Claim claim : volume.claims()) {
        keys.add(new OfSlot(volume.scope(), claim.source(), claim.slot()));
        keys.add(new OfService(volume.scope(), claim.service()));
      }
    }
    return keys;
  }
}
