package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.SlotKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The progress of the slots of one job run, as far as the leader has checked them. It lets {@link
 * JobServices} check only the slots that have changed.
 */
final class RunSlots {
  /** The progress of a slot. If its tasks differ, the earliest of their constants counts. */
  enum Progress {
    /** The slot needs a task. */
    EMPTY,
    ALIVE,
    COMPLETE,
    FAILED,
    /** The slot of a global job has lost its node, and no longer counts. */
    LEFT
  }

  private final Map<SlotKey, Progress> progress = new HashMap<>();
  private final int[] counts = new int[Progress.values().length];
  private final TreeSet<SlotKey> empty = new TreeSet<>();
  private final TreeSet<SlotKey> unchecked;

  RunSlots(Collection<SlotKey> wanted) {
    unchecked = new TreeSet<>(wanted);
  }

  /** Notes that a task of a slot has changed. Ignores a slot that the run does not want. */
  void touch(SlotKey slot) {
    if (progress.containsKey(slot)) {
      unchecked.add(slot);
    }
  }

  /** Returns the lowest slot that must be checked, or null. The caller must {@link #set} it. */
  @Nullable SlotKey nextUnchecked() {
    return unchecked.isEmpty() ? null : unchecked.first();
  }

  @Nullable SlotKey nextEmpty() {
    return empty.isEmpty() ? null : empty.first();
  }

  void set(SlotKey slot, Progress now) {
    unchecked.remove(slot);
    Progress before = progress.put(slot, now);
    if (before != null) {
      counts[before.ordinal()]--;
    }
    counts[now.ordinal()]++;
    if (now == Progress.EMPTY) {
      empty.add(slot);
    } else {
      empty.remove(slot);
    }
  }

  int count(Progress kind) {
    return counts[kind.ordinal()];
  }

  boolean isOver() {
    return unchecked.isEmpty()
        && empty.isEmpty()
        && count(Progress.ALIVE) == 0
        && count(Progress.COMPLETE) + count(Progress.FAILED) > 0;
  }
}
