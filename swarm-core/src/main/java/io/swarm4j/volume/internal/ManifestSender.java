package io.swarm4j.volume.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.VolumeManifest;
import io.swarm4j.agent.internal.VolumeManifest.Entry;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Encoded;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link VolumeManifest} of one node's session current. The first manifest is complete.
 * Later ones have only the changes, so that their cost does not grow with the number of the node's
 * volumes. This class is confined to the manager's loop.
 */
public final class ManifestSender {
  private final NodeId node;
  private final Map<VolumeId, Entry> entries = new LinkedHashMap<>();
  private final Map<VolumeId, Entry> changed = new LinkedHashMap<>();
  private final List<Held> removed = new ArrayList<>();
  private List<VolumeManifest.Probe> probes = List.of();

  private boolean unsent;
  private boolean complete;
  private long revision;

  public ManifestSender(NodeId node) {
    this.node = node;
  }

  /** Prepares a complete manifest, given the ids of all volumes of the node. */
  void begin(View view, Set<VolumeId> volumes) {
    Set<VolumeId> all = new LinkedHashSet<>(volumes);
    all.addAll(entries.keySet());

    complete = true;
    update(view, all);
  }

  /** Reads the node's probes and the given volumes again, which may have been released. */
  void update(View view, Set<VolumeId> volumes) {

    for (VolumeId id : volumes) {
      Volume volume = view.volume(id);
      Entry entry =
          volume == null
              ? null
              : new Entry(
                  HeldVolumes.key(view, volume),
                  volume.claims(),
                  VolumeCopies.of(view, volume),
                  true);
      Entry former = entry == null ? entries.remove(id) : entries.put(id, entry);
      if (former != null && (entry == null || !entry.volume().equals(former.volume()))) {
        removed.add(former.volume());
        changed.remove(id);
      }
      if (entry != null && !entry.equals(former)) {
        changed.put(id, entry);
      }
    }
    List<VolumeManifest.Probe> open = VolumeProbes.open(view, node);
    if (complete || !changed.isEmpty() || !removed.isEmpty() || !open.equals(probes)) {
      probes = open;
      revision = view.revision();
      unsent = true;
    }
  }

  /** Returns the encoded manifest that the node must receive next, or null if it is up to date. */
  public @Nullable Payload take() {
    if (!unsent) {
      return null;
    }
    VolumeManifest manifest =
        new VolumeManifest(
            node,
            revision,
            List.copyOf((complete ? entries : changed).values()),
            probes,
            complete ? null : List.copyOf(removed));
    changed.clear();
    removed.clear();
    unsent = false;
    complete = false;
    return Encoded.of(VolumeManifest.class, manifest);
  }

  NodeId node() {
    return node;
  }
}
