package io.swarm4j.store.history;

import io.swarm4j.store.Authored;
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
 * The steps that led to a state, bounded in time and bytes. Immutable; the next one shares all but
 * its end with it.
 *
 * <p>The newest steps wait as they came, which costs next to nothing but holds on to the objects as
 * they were. Many at a time are then turned into bytes. Full batches wait, too, as far as the size
 * allows, so that another thread can {@link #packBatches pack} them when a burst of changes is
 * over.
 */
public final class Chronicle {
  private static final Logger LOG = LoggerFactory.getLogger(Chronicle.class);

  /** Before anything has happened. */
  public static final Chronicle EMPTY =
      new Chronicle(List.of(), List.of(), null, Long.MAX_VALUE, Instant.MAX);

  /** Changes of tasks that make a full batch. */
  private static final int FULL = 4096;

  /** That many are turned into bytes together, however little the history may hold. */
  private static final int LEAST = 64;

  /** Bytes of the whole history for each change that may wait: a sixteenth of it then does. */
  private static final int SIZE_PER_CHANGE = 512;

  /** About as many bytes as a change of a task takes once it is packed. */
  static final int BYTES_PER_CHANGE = 32;

  /** The part of the history's size that full batches may take while they wait. */
  private static final int SIZE_PARTS = 3;

  /** Changes that wait in full batches, at most: the feed of changes holds on to more anyway. */
  private static final int MAX_IN_BATCHES = 80_000;

  /** How long they wait at most: until then, their size is only a guess. */
  private static final Duration BATCH_WAITS = Duration.ofSeconds(3);

  /** The part of the history's time that steps may wait. */
  private static final int TIME_PARTS = 16;

  private final List<PackedSteps> packed; // the oldest first
  private final List<FullBatch> batches; // after them
  private final @Nullable Recent recent; // after that
  private final long since;
  private final Instant sinceTime;

  private Chronicle(
      List<PackedSteps> packed,
      List<FullBatch> batches,
      @Nullable Recent recent,
      long since,
      Instant sinceTime) {
    this.packed = packed;
    this.batches = batches;
    this.recent = recent;
    this.since = since;
    this.sinceTime = sinceTime;
  }

  /**
   * The chronicle with another step.
   *
   * @param age how long steps are kept
   * @param size how many bytes they may take
   */
  public Chronicle and(
      long revision, Instant at, List<Authored> authors, Noted noted, Duration age, long size) {
    Recent last = Recent.after(recent, revision, at, authors, noted);
    long first = Math.min(since, revision - 1);
    Instant firstTime = sinceTime.equals(Instant.MAX) ? at : sinceTime;
    long mayWait = Math.max(LEAST, size / SIZE_PER_CHANGE);
    long waited = at.getEpochSecond() - last.first().getEpochSecond();
    boolean due = waited > age.toSeconds() / TIME_PARTS;
    boolean full = due || last.weight() >= Math.min(FULL, mayWait);
    int overdue = countBefore(at.minus(BATCH_WAITS));
    if (!full && overdue == 0) {
      return new Chronicle(packed, batches, last, first, firstTime);
    }
    List<FullBatch> all = new ArrayList<>(batches);
    if (full) {
      all.add(new FullBatch(last));
    }
    long room = due || mayWait < 2 * FULL ? 0 : roomForBatches(size);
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
      LOG.error("the history up to revision {} is lost: it could not be encoded", revision, fault);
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

  /** How many of the oldest batches have to go for the others to weigh no more than that. */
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

  /** Whether {@link #packBatches} has anything to do. */
  public boolean hasBatchToPack() {
    return !batches.isEmpty() && !batches.get(batches.size() - 1).isPacked();
  }

  /** Does the work that later steps would have to do. Any thread. */
  public void packBatches() {
    batches.forEach(FullBatch::pack);
  }

  /**
   * The part of that work which the very next steps would have to do; null if there is none.
   *
   * @param size how many bytes the history may take
   */
  public @Nullable Runnable urgentWork(long size) {
    List<FullBatch> oldest = batches.subList(0, countBeyond(batches, roomForBatches(size) * 3 / 4));
    return oldest.isEmpty() || oldest.get(oldest.size() - 1).isPacked()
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

  /** The first revision of which the state can be told; {@link Long#MAX_VALUE} if there is none. */
  public long since() {
    return since;
  }

  /** When that was; {@link Instant#MAX} if there is none. */
  public Instant sinceTime() {
    return sinceTime;
  }

  /** About as many bytes as {@link #parts} has. */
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

  /** The whole of it for a snapshot: where it begins, and all steps. Empty if there are none. */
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

  /** What {@link #parts} has given. */
  public static Chronicle of(List<byte[]> parts) {
    if (parts.isEmpty()) {
      return EMPTY;
    }
    Chunk begin = Chunk.decode(parts.get(0));
    List<PackedSteps> packed =
        parts.stream().skip(1).map(Chunk::decode).map(PackedSteps::of).toList();
    return new Chronicle(packed, List.of(), null, begin.revision(), begin.at());
  }

  /** All steps, the newest first. */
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
