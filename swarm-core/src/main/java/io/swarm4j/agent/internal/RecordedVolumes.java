package io.swarm4j.agent.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.CopyFacts.Presence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The swarm's records of the volumes on one node, as the leader has sent them in {@linkplain
 * VolumeManifest manifests}. They are kept only in memory, because no task starts without a leader.
 * This class is thread-safe.
 */
public final class RecordedVolumes {
  /** The list of a runtime that cannot list its volumes. It is recognized by its identity. */
  public static final List<Held> UNLISTED = Collections.unmodifiableList(new ArrayList<>());

  private final Map<Held, Known> known = new LinkedHashMap<>();

  /** The records whose volumes {@linkplain CopyFacts#mustBeNew must be new}. */
  private final Map<Held, Creation> creations = new HashMap<>();

  private long changes;
  private long revision;
  private boolean current;

  /**
   * One record.
   *
   * @param change the value of {@link #changes} when the presence was last set
   * @param givenUp whether a user has removed the volume through this node's API
   */
  private record Known(long since, Presence presence, long change, boolean givenUp) {}

  /**
   * Whether this node has let a task create the volume of the record that dates from a revision.
   */
  private record Creation(long since, boolean begun) {}

  /** Checks whether a runtime has returned {@link #UNLISTED}. */
  @SuppressWarnings("ReferenceEquality")
  public static boolean isUnlisted(List<Held> volumes) {
    return volumes == UNLISTED;
  }

  /** Takes over the leader's manifest, or the changes to it. */
  public synchronized void receive(VolumeManifest manifest) {
    List<Held> removed = manifest.removed();
    if (removed == null) {
      known
          .keySet()
          .retainAll(
              manifest.entries().stream()
                  .map(VolumeManifest.Entry::volume)
                  .collect(Collectors.toSet()));
    } else {
      removed.forEach(known::remove);
    }
    creations.keySet().retainAll(known.keySet());
    for (VolumeManifest.Entry entry : manifest.entries()) {
      CopyFacts facts = entry.facts();
      if (!facts.mustBeNew()) {
        creations.remove(entry.volume());
      } else if (!new Creation(facts.since(), true).equals(creations.get(entry.volume()))) {
        creations.put(entry.volume(), new Creation(facts.since(), false));
      }
      Known former = known.get(entry.volume());
      boolean same = former != null && former.since == facts.since();
      if (former == null || !same || former.presence != facts.presence()) {
        boolean givenUp =
            former != null && same && former.givenUp && facts.presence() != Presence.UNSEEN;
        known.put(entry.volume(), new Known(facts.since(), facts.presence(), ++changes, givenUp));
      }
    }
    revision = manifest.revision();
    current = true;
  }

  /** Records that the node has lost its session, so that its records may become outdated. */
  public synchronized void disconnected() {
    current = false;
  }

  /** Returns the revision of the latest manifest. */
  public synchronized long revision() {
    return revision;
  }

  /** Checks whether a volume is recorded as created, so that the node must not create it again. */
  public synchronized boolean mustExist(Held volume) {
    Known record = known.get(volume);
    return record != null && record.presence != Presence.UNSEEN && !record.givenUp;
  }

  /** Checks whether a volume must be new, and no task of this node can have created it yet. */
  public synchronized boolean mustBeAbsent(Held volume) {
    Creation creation = creations.get(volume);
    return creation != null && !creation.begun;
  }

  /** Records that a task may create a volume from now on. */
  public synchronized void beginCreation(Held volume) {
    creations.computeIfPresent(volume, (_, creation) -> new Creation(creation.since, true));
  }

  /** Checks whether a prune must keep a named volume. Without a session, the node keeps all. */
  public synchronized boolean protects(Held volume) {
    return !current || known.containsKey(volume) || EngineVolumeNames.isStaged(volume.name());
  }

  /** Sets whether a user has given a recorded volume up, so that no task waits for it. */
  public synchronized void setGivenUp(Held volume, boolean givenUp) {
    known.computeIfPresent(
        volume,
        (_, record) ->
            record.givenUp == givenUp
                ? record
                : new Known(record.since, record.presence, ++changes, givenUp));
  }

  /** Returns the mark of a listing that begins now, for {@link #sightings}. */
  public synchronized long mark() {
    return changes;
  }

  /**
   * Returns the records that differ from a listing, without those that have changed since it began.
   */
  public synchronized List<VolumeReport.Sighting> sightings(Set<Held> held, long mark) {
    List<VolumeReport.Sighting> all = new ArrayList<>();
    known.forEach((volume, record) -> {
      Presence found = record.presence;
      if (record.givenUp) {
        found = Presence.UNSEEN;
      } else if (record.change <= mark
          && !EngineVolumeNames.isFolder(volume.name())
          && found != Presence.REPLACED) {
        found =
            held.contains(volume)
                ? Presence.PRESENT
                : found == Presence.UNSEEN ? found : Presence.MISSING;
      }
      if (found != record.presence) {
        all.add(new VolumeReport.Sighting(volume, record.since, found, List.of()));
      }
    });
    return all;
  }
}
