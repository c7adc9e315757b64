package io.swarm4j.examples.faults;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Remembers the records that {@link MemberClients} write once and never remove, which are called
 * notes. Every confirmed note must be in the cluster and in each later backup. This class is
 * thread-safe.
 */
final class NoteLedger {
  private record Note(String name, Instant began, Instant confirmed) {}

  private final List<Note> notes = new ArrayList<>();

  /** The periods whose writes a restore has discarded on purpose, by their beginning. */
  private final Map<Instant, Instant> discarded = new TreeMap<>();

  /** Records the note that a line of a member's output reports. Ignores other lines. */
  synchronized void handle(String line) {
    String[] words = line.split(" ");
    if (words.length == 4 && words[0].equals("noted")) {
      notes.add(new Note(words[1], Instant.parse(words[2]), Instant.parse(words[3])));
    }
  }

  synchronized void restored(Instant backup, Instant now) {
    discarded.put(backup, now);
  }

  /**
   * Checks that a list of names has every note that was confirmed before the given time.
   *
   * @throws IllegalStateException if a note is missing
   */
  synchronized void requireAll(Instant before, String names, String holder) {
    Set<String> present = Set.copyOf(List.of(names.split(" ")));
    List<Note> missing =
        notes.stream()
            .filter(note ->
                note.confirmed().isBefore(before)
                    && !present.contains(note.name())
                    && !mayBeDiscarded(note))
            .toList();
    if (!missing.isEmpty()) {
      throw new IllegalStateException(
          holder + " lacks " + missing.size() + " confirmed notes, such as " + missing.get(0));
    }
  }

  private boolean mayBeDiscarded(Note note) {
    return discarded.entrySet().stream()
        .anyMatch(lost ->
            note.confirmed().isAfter(lost.getKey()) && note.began().isBefore(lost.getValue()));
  }

  synchronized int size() {
    return notes.size();
  }
}
