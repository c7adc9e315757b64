package io.swarm4j.store.internal.file;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A report of a log's condition when it was opened.
 *
 * @param snapshotIndex the index of the snapshot that was read, or 0 if there was none
 * @param lastIndex the index of the last record, or of the snapshot if no record follows it
 * @param lastTerm the term at {@code lastIndex}, or 0 if the log is empty
 * @param tornTail the remains of an interrupted write that were truncated, or null if there were
 *     none
 * @param movedAside the paths under which damaged files were kept; empty unless the salvage option
 *     was on
 */
public record Opened(
    long snapshotIndex,
    long lastIndex,
    long lastTerm,
    @Nullable TornTail tornTail,
    List<String> movedAside) {

  public Opened {
    movedAside = List.copyOf(movedAside);
  }

  /**
   * The location of an interrupted write that was never acknowledged and has been truncated.
   *
   * @param file the path of the segment
   * @param offset the position at which the write started, in bytes
   */
  public record TornTail(String file, long offset) {}
}
