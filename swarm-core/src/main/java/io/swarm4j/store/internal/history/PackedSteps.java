package io.swarm4j.store.internal.history;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of consecutive commits in the swarm's change history, stored compactly. If the commits
 * change only tasks, their in-memory form is already compact. They are then encoded as a {@link
 * Chunk} only when a snapshot is written.
 */
final class PackedSteps {
  /**
   * Limits which runs of commits are kept in memory as objects instead of being encoded into bytes.
   * Task changes are grouped by similarity, and a run with more than this number of groups is
   * always encoded. The strings of so many groups would use significant memory that {@link
   * Steps#bytes} does not count.
   */
  private static final int FEW_KINDS = 64;

  private final long revision;
  private final Instant at;
  private final int bytes;
  // The commits in decoded form, or null once they have been encoded.
  private volatile @Nullable Steps steps;
  private volatile @Nullable Chunk stored;

  private PackedSteps(
      long revision, Instant at, int bytes, @Nullable Steps steps, @Nullable Chunk stored) {
    this.revision = revision;
    this.at = at;
    this.bytes = bytes;
    this.steps = steps;
    this.stored = stored;
  }

  static PackedSteps of(long revision, Instant at, Steps steps) {
    return steps.others().isEmpty() && steps.tasks().size() <= FEW_KINDS
        ? new PackedSteps(revision, at, steps.bytes(), steps, null)
        : of(Chunk.of(revision, at, steps));
  }

  static PackedSteps of(Chunk stored) {
    return new PackedSteps(stored.revision(), stored.at(), stored.steps().length, null, stored);
  }

  /** Returns the revision that the last commit produced. */
  long revision() {
    return revision;
  }

  /** Returns the time of the last commit. */
  Instant at() {
    return at;
  }

  /** Returns the approximate encoded size of the commits, in bytes. */
  int bytes() {
    return bytes;
  }

  /**
   * Returns the history commits that this batch contains, oldest first. The list is never empty.
   */
  List<Step> read() {
    Steps present = steps;
    return present == null ? Objects.requireNonNull(stored).read() : present.each();
  }

  synchronized Chunk toChunk() {
    Chunk chunk = stored;
    if (chunk == null) {
      chunk = Chunk.of(revision, at, Objects.requireNonNull(steps));
      stored = chunk;
      steps = null;
    }
    return chunk;
  }
}
