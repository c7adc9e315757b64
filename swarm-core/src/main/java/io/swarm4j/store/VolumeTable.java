package io.swarm4j.store;

import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable table of the volumes in one version of the swarm's state. It also indexes the
 * volumes by the replica slots that keep their data in them.
 *
 * @param byClaim the ids of the volumes that a slot uses, in ascending order. The key consists of
 *     the scope, the volume name that the slot's tasks request, and the slot
 */
record VolumeTable(
    PersistentMap<VolumeId, Volume> byId, PersistentMap<Key, List<VolumeId>> byClaim) {
  static final VolumeTable EMPTY = new VolumeTable(PersistentMap.empty(), PersistentMap.empty());

  record Key(String scope, String source, SlotKey slot) {}

  List<Volume> claimed(String scope, String source, SlotKey slot) {
    return ids(byClaim, new Key(scope, source, slot)).stream()
        .map(id -> Objects.requireNonNull(byId.get(id)))
        .toList();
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
    PersistentMap<Key, List<VolumeId>> index = byClaim;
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
      volume
          .claims()
          .forEach(claim -> keys.add(new Key(volume.scope(), claim.source(), claim.slot())));
    }
    return keys;
  }
}
