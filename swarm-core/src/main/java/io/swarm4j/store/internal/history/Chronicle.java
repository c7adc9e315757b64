package io.swarm4j.store.internal.history;

import io.swarm4j.store.internal.Authored;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The history of the commits that led to a state of the swarm, limited by age and size. Each commit
 * is stored as a {@link Step} that can undo it. Instances are immutable. Adding a commit creates a
 * new instance, which shares the older commits with the previous instance.
 *
 * <p>The newest commits are kept as plain changes, which is cheap but keeps the replaced objects in
 * memory. These commits are therefore collected in batches, and each batch is later encoded
 * compactly into bytes. This encoding is called packing. It is deferred as far as the size limit
 * allows, so that another thread can {@linkplain #packBatches pack} the full batches after a burst
 * of changes.
 */
public final class Chronicle {
  private static final Logger LOG = LoggerFactory.getLogger(Chronicle.class);

  /** The empty history. */
  public static final Chronicle EMPTY =
      new Chronicle(List.of(), List.of(), null, Long.MAX_VALUE, Instant.MAX);

  /**
   * The estimated size at which a batch of commits in the change history is full. One unit is the
   * space that a single update of a task takes.
   */
  private static final int FULL_BATCH_WEIGHT = 4096;

  /**
   * The lower bound for the size at which a batch of commits counts as full. That size shrinks with
   * the history's size limit, but never below this value. One task update has a size of 1.
   */
  private static final int MIN_BATCH_WEIGHT = 64;

  /**
   * The divisor that limits the batch in which new commits are collected. The maximum number of
   * changes in that batch is the history's size limit in bytes divided by this number. A change
   * takes about {@link #BYTES_PER_CHANGE} bytes, so the batch takes at most a sixteenth of the
   * history.
   */
  private static final int SIZE_PER_CHANGE = 512;

  /** The approximate size of one task change in the compactly encoded history, in bytes. */
  static final int BYTES_PER_CHANGE = 32;

  /**
   * Limits the memory for batches of commits that have not been encoded into bytes yet. The limit
   * is the history's size limit divided by this number.
   */
  private static final int SIZE_PARTS = 3;

  /**
   * The maximum number of changes in the full batches of commits that have not been encoded
   * compactly yet. Keeping these changes costs no extra memory, because the store's change feed
   * retains even more recent changes anyway.
   */
  private static final int MAX_IN_BATCHES = 80_000;

  /**
   * How long a completed batch of commits may stay in memory without being encoded into bytes.
   * After this time, the next commit encodes the batch. Until a batch is encoded, its size is only
   * an estimate.
   */
  private static final Duration MAX_BATCH_WAIT = Duration.ofSeconds(3);

  /**
   * Limits the time that one batch of commits may span, as a fraction of the history's retention
   * time. A new batch begins when the current batch spans more than the retention time divided by
   * this number.
   */
  private static final int TIME_PARTS = 16;

  // The commits that are already encoded compactly, oldest first.
  private final List<PackedSteps> packed;
  // The full batches of commits that still await compact encoding. These commits are newer than
  // those in the field packed.
  private final List<FullBatch> batches;
  private final @Nullable UnpackedSteps recent; // The newest commits; still being filled.
  private final long since;
  private final Instant sinceTime;

  private Chronicle(
      List<PackedSteps> packed,
      List<FullBatch> batches,
      @Nullable UnpackedSteps recent,
      long since,
      Instant sinceTime) {
    this.packed = packed;
    this.batches = batches;
    this.recent = recent;
    this.since = since;
    this.sinceTime = sinceTime;
  }

  /**
   * Returns a copy of this history with one more commit appended. Commits that exceed the age or
   * size limit are not dropped on every call. They are dropped only when a batch of commits is
   * converted to the compact encoding.
   *
   * @param age how long commits are retained
   * @param size the maximum size of the history, in bytes
   */
  public Chronicle and(
      long revision, Instant at, List<Authored> authors, Noted noted, Duration age, long size) {
    UnpackedSteps last = UnpackedSteps.after(recent, revision, at, authors, noted);
    long first = Math.min(since, revision - 1);
    Instant firstTime = sinceTime.equals(Instant.MAX) ? at : sinceTime;
    long mayWait = Math.max(MIN_BATCH_WEIGHT, size / SIZE_PER_CHANGE);
    long waited = at.getEpochSecond() - last.first().getEpochSecond();
    boolean due = waited > age.toSeconds() / TIME_PARTS;
    boolean full = due || last.weight() >= Math.min(FULL_BATCH_WEIGHT, mayWait);
    int overdue = countBefore(at.minus(MAX_BATCH_WAIT));
    if (!full && overdue == 0) {
      return new Chronicle(packed, batches, last, first, firstTime);
    }
    List<FullBatch> all = new ArrayList<>(batches);
    if (full) {
      all.add(new FullBatch(last));
    }
    long room = due || mayWait < 2 * FULL_BATCH_WEIGHT ? 0 : roomForBatches(size);
    int pushedOut = Math.max(overdue, countBeyond(all, room));
    try {
      return new Chronicle(
              packedAnd(all.subList(0, pushedOut)),
              List.copyOf(all.subList(pushedOut, all.size())),
              full ? null : last,
              first,
              firstTime)
          .within(at.minus(age), size);
    } catch (RuntimeException fault) {
      LOG.error(
          "the swarm's change history up to revision {} was dropped because it could not be"
              + " encoded",
          revision,
          fault);
      return new Chronicle(List.of(), List.of(), null, revision, at);
    }
  }

  private int countBefore(Instant time) {
    int count = 0;
    while (count < batches.size() && batches.get(count).at().isBefore(time)) {
      count++;
    }
    return count;
  }

  private static long roomForBatches(long size) {
    return Math.min(MAX_IN_BATCHES, size / SIZE_PARTS / BYTES_PER_CHANGE);
  }

  /**
   * Returns how many of the oldest batches of commits must be removed so that the estimated size of
   * the remaining batches is at most {@code weight}.
   */
  private static int countBeyond(List<FullBatch> all, long weight) {
    int count = all.size();
    for (long left = weight; count > 0 && all.get(count - 1).weight() <= left; ) {
      left -= all.get(--count).weight();
    }
    return count;
  }

  private List<PackedSteps> packedAnd(List<FullBatch> more) {
    List<PackedSteps> all = new ArrayList<>(packed);
    more.forEach(batch -> all.add(batch.pack()));
    return all;
  }

  private List<PackedSteps> allPacked() {
    List<PackedSteps> all = packedAnd(batches);
    if (recent != null) {
      all.add(recent.pack());
    }
    return all;
  }

  /**
   * Returns whether {@link #packBatches} has work to do. The history groups commits into batches,
   * and a full batch waits to be converted to a compact encoding.
   */
  public boolean hasBatchToPack() {
    return !batches.isEmpty() && !batches.getLast().isPacked();
  }

  /**
   * Encodes all full batches of recent commits in their compact form. Calling this method in the
   * background saves later commits from doing that work. May be called on any thread.
   */
  public void packBatches() {
    batches.forEach(FullBatch::pack);
  }

  /**
   * Returns a job that compactly encodes the oldest unencoded batches of commits ahead of time.
   * Otherwise, the next few commits would have to encode them to keep the history within its size
   * limit. Returns null if no batch is that urgent.
   *
   * @param size the maximum size of the history, in bytes
   */
  public @Nullable Runnable urgentWork(long size) {
    List<FullBatch> oldest = batches.subList(0, countBeyond(batches, roomForBatches(size) * 3 / 4));
    return oldest.isEmpty() || oldest.getLast().isPacked()
        ? null
        : () -> oldest.forEach(FullBatch::pack);
  }

  private Chronicle within(Instant oldest, long size) {
    int dropped = 0;
    long left = bytes();
    while (dropped < packed.size() && (left > size || packed.get(dropped).at().isBefore(oldest))) {
      left -= packed.get(dropped++).bytes();
    }
    return dropped == 0 ? this : without(dropped);
  }

  private Chronicle without(int oldest) {
    PackedSteps last = packed.get(oldest - 1);
    return new Chronicle(
        List.copyOf(packed.subList(oldest, packed.size())),
        batches,
        recent,
        last.revision(),
        last.at());
  }

  /**
   * Returns the earliest revision whose state can be reconstructed, or {@link Long#MAX_VALUE} if
   * the history is empty.
   */
  public long since() {
    return since;
  }

  /**
   * Returns the time at which the history begins, or {@link Instant#MAX} if the history is empty.
   */
  public Instant sinceTime() {
    return sinceTime;
  }

  /** Returns the approximate size in bytes of the result of {@link #parts}. */
  public long bytes() {
    long sum = 0;
    for (PackedSteps some : packed) {
      sum += some.bytes();
    }
    for (FullBatch batch : batches) {
      sum += (long) batch.weight() * BYTES_PER_CHANGE;
    }
    return sum;
  }

  /**
   * Encodes the change history for a snapshot, as a sequence of byte arrays. The first array says
   * where the history begins, and the others hold the commits. The result is empty if the history
   * is empty.
   */
  public Iterable<byte[]> parts() {
    if (since == Long.MAX_VALUE) {
      return List.of();
    }
    Deque<Chunk> all = new ArrayDeque<>();
    Chunk begin = new Chunk(since, sinceTime, new byte[0]);
    List<PackedSteps> steps = allPacked();
    for (int i = steps.size() - 1; i >= 0; i--) {
      PackedSteps some = steps.get(i);
      try {
        all.push(some.toChunk());
      } catch (RuntimeException fault) {
        LOG.error(
            "the snapshot lacks the history up to revision {}: it could not be encoded",
            some.revision(),
            fault);
        begin = new Chunk(some.revision(), some.at(), new byte[0]);
        break;
      }
    }
    all.push(begin);
    return () -> all.stream().map(Chunk::encode).iterator();
  }

  /** Restores a change history from the encoded form that {@link #parts} returns. */
  public static Chronicle of(List<byte[]> parts) {
    if (parts.isEmpty()) {
      return EMPTY;
    }
    Chunk begin = Chunk.decode(parts.getFirst());
    List<PackedSteps> packed =
        parts.stream().skip(1).map(Chunk::decode).map(PackedSteps::of).toList();
    return new Chronicle(packed, List.of(), null, begin.revision(), begin.at());
  }

  /** Returns an iterator over all commits of the history, newest first. */
  public Iterator<Step> newestFirst() {
    List<PackedSteps> all = allPacked();
    return new Iterator<>() {
      private int unread = all.size();
      private List<Step> steps = List.of();
      private int left;

      @Override
      public boolean hasNext() {
        return left > 0 || unread > 0;
      }

      @Override
      public Step next() {
        if (left == 0) {
          if (unread == 0) {
            throw new NoSuchElementException();
          }
          steps = all.get(--unread).read();
          left = steps.size();
        }
        return steps.get(--left);
      }
    };
  }
}
