package io.swarm4j.agent.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.CopyFacts.Presence;
import io.swarm4j.agent.internal.VolumeManifest.Entry;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Loop;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's memory of its volumes. It consists of the leader's latest {@link VolumeManifest}, and of
 * a note for each volume of a manifest that the runtime has listed. A noted volume that the runtime
 * no longer lists is missing, whereas a volume without a note may never have been created.
 *
 * <p>The ledger is a file in the node's data directory, so it survives the loss of the engine's
 * disk and a restore of the swarm. The file is written in the background. If that fails, the ledger
 * continues in memory, and retries after the next listing. This class is thread-safe.
 */
public final class VolumeLedger implements AutoCloseable {
  private static final int MAX_REPORTED_TASKS = 16;

  /** The content of the file. */
  public record Stored(VolumeManifest manifest, List<Note> notes) {}

  /**
   * What the node has seen of a volume.
   *
   * @param seen the revision of the manifest under which the runtime first listed the volume
   * @param replacedFor the slots that have written to the volume since a task found it missing, or
   *     null if no slot is waiting for the former data
   */
  public record Note(
      Held volume, long seen, @Nullable List<String> replacedFor, List<TaskId> startedWithout) {}

  private final @Nullable LedgerFile file;
  private final Map<Held, Entry> entries = new LinkedHashMap<>();
  private final Map<Held, Note> notes = new LinkedHashMap<>();
  private @Nullable VolumeManifest manifest;

  private boolean current;
  private long removals;

  /** Creates a ledger in memory. */
  public VolumeLedger() {
    file = null;
  }

  /**
   * Opens the ledger in a file, which need not exist.
   *
   * @param newLoop creates the loop that writes the file, when the first write is due
   */
  public VolumeLedger(Path path, Supplier<Loop> newLoop) {
    file = new LedgerFile(path, newLoop);
    Stored stored = file.read();
    if (stored != null) {
      setManifest(stored.manifest());
      stored.notes().forEach(note -> notes.put(note.volume(), note));
    }
  }

  /** Reads the ledger in a file, which need not exist, and never writes that file. */
  public static VolumeLedger copyOf(Path path) {
    VolumeLedger copy =
        new VolumeLedger(
            path,
            () -> {
              throw new IllegalStateException("a closed ledger writes nothing");
            });
    copy.close();
    return copy;
  }

  private void setManifest(VolumeManifest latest) {
    List<Held> removed = latest.removed();
    if (removed == null) {
      entries.clear();
    } else {
      removed.forEach(entries::remove);
    }
    latest.entries().forEach(entry -> entries.put(entry.volume(), entry));
    manifest =
        new VolumeManifest(
            latest.node(), latest.revision(), List.copyOf(entries.values()), latest.probes());
  }

  /** Takes over the leader's manifest, or the changes to it. */
  public synchronized void receive(VolumeManifest latest) {
    if (manifest != null && !manifest.node().equals(latest.node())) {
      notes.clear();
      entries.clear();
    }
    for (Entry entry : latest.entries()) {
      Entry known = entries.get(entry.volume());
      Presence recorded = entry.facts().presence();
      // The leader has seen the volume first if a user has accepted it, or if the file was lost.
      if (recorded != Presence.UNSEEN
          && (known == null || known.facts().since() != entry.facts().since())
          && noteOf(entry) == null) {
        notes.put(
            entry.volume(),
            new Note(
                entry.volume(),
                latest.revision(),
                recorded == Presence.REPLACED ? List.of() : null,
                List.of()));
      }
    }
    setManifest(latest);
    current = true;
    save();
  }

  /** Records that the node has lost its session, so that its manifest may become outdated. */
  public synchronized void disconnected() {
    current = false;
  }

  public synchronized @Nullable VolumeManifest manifest() {
    return manifest;
  }

  private @Nullable Note noteOf(@Nullable Entry entry) {
    Note note = entry == null ? null : notes.get(entry.volume());
    return entry != null && note != null && note.seen() >= entry.facts().since() ? note : null;
  }

  /** Checks whether a volume holds the data of a slot, and has existed on this node. */
  public synchronized boolean expects(Held volume) {
    Entry entry = entries.get(volume);
    return entry != null && !entry.claims().isEmpty() && noteOf(entry) != null;
  }

  /** Checks whether any service requires the data of a volume. */
  public synchronized boolean isRequired(Held volume) {
    Entry entry = entries.get(volume);
    return entry != null && entry.facts().isRequired();
  }

  /** Checks whether the manifest has a matching volume that the node has yet to note. */
  public synchronized boolean hasUnseen(Predicate<Held> test) {
    return entries.values().stream()
        .anyMatch(entry -> noteOf(entry) == null && test.test(entry.volume()));
  }

  /** Returns the consumer for the result of a listing that begins now. */
  public synchronized Consumer<Set<Held>> beginListing() {
    long revision = manifest == null ? -1 : manifest.revision();
    long removalsBefore = removals;
    return held -> listed(held, revision, removalsBefore);
  }

  private synchronized void listed(Set<Held> held, long revision, long removalsBefore) {
    for (Entry entry : entries.values()) {
      if (removals == removalsBefore && held.contains(entry.volume()) && noteOf(entry) == null) {
        notes.put(entry.volume(), new Note(entry.volume(), revision, null, List.of()));
      }
    }
    notes.keySet().removeIf(volume -> !held.contains(volume) && !entries.containsKey(volume));
    save();
  }

  /** Records that a user has deleted a volume through the swarm, so that no task waits for it. */
  public synchronized void removed(Held volume) {
    removals++;
    notes.remove(volume);
    save();
  }

  /**
   * Records that a task is about to create an empty volume in place of a missing one. The result
   * completes with whether that record is durable.
   */
  public synchronized CompletableFuture<Boolean> replace(Held volume) {
    notes.computeIfPresent(
        volume, (same, note) -> new Note(volume, note.seen(), List.of(), note.startedWithout()));
    save();
    return file == null ? CompletableFuture.completedFuture(true) : file.written();
  }

  /** Checks whether a volume was replaced by an empty one to which the slot has not written yet. */
  public synchronized boolean isReplacedFor(Held volume, String slot) {
    Note note = expects(volume) ? notes.get(volume) : null;
    return note != null && note.replacedFor() != null && !note.replacedFor().contains(slot);
  }

  /** Records the start of a task, if its volume was replaced. */
  public synchronized void started(Held volume, String slot, TaskId task, boolean writes) {
    if (!isReplacedFor(volume, slot)) {
      return;
    }
    Entry entry = Objects.requireNonNull(entries.get(volume));
    Note note = Objects.requireNonNull(notes.get(volume));
    List<String> slots = new ArrayList<>(Objects.requireNonNull(note.replacedFor()));
    if (writes) {
      slots.add(slot);
    }
    boolean settled =
        writes
            && entry.claims().stream()
                .filter(entry.facts()::isWriter)
                .allMatch(claim -> slots.contains(claim.toString()));
    List<TaskId> tasks =
        Stream.concat(Stream.of(task), note.startedWithout().stream())
            .limit(MAX_REPORTED_TASKS)
            .toList();
    notes.put(volume, new Note(volume, note.seen(), settled ? null : slots, tasks));
    save();
  }

  /** Returns the state of each volume of the manifest, given the runtime's latest listing. */
  public synchronized List<VolumeReport.Sighting> sightings(Set<Held> held) {
    List<VolumeReport.Sighting> all = new ArrayList<>();
    for (Entry entry : entries.values()) {
      Note note = noteOf(entry);
      all.add(
          new VolumeReport.Sighting(
              entry.volume(),
              entry.facts().since(),
              note == null ? Presence.UNSEEN : presence(note, held),
              note == null ? List.of() : note.startedWithout()));
    }
    return all;
  }

  private static Presence presence(Note note, Set<Held> held) {
    if (!held.contains(note.volume())) {
      return Presence.MISSING;
    }
    return note.replacedFor() == null ? Presence.PRESENT : Presence.REPLACED;
  }

  /**
   * Checks whether a prune must keep a named volume. Without a session, the node keeps each volume
   * that a task has used. Without any manifest, it cannot tell which those are, and keeps all.
   */
  public synchronized boolean protects(Held volume) {
    Entry entry = entries.get(volume);
    return current
        ? entry != null && entry.claimed()
        : manifest == null || entry != null || notes.containsKey(volume);
  }

  private void save() {
    if (file != null && manifest != null) {
      file.save(new Stored(manifest, List.copyOf(notes.values())));
    }
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
  }
}
