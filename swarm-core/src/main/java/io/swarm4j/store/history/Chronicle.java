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
 * they were. Many at a time are then turned into bytes. A full batch waits until the next one is
 * full, if the size allows, so that another thread can {@link #packBatch pack} it meanwhile.
 */
public final class Chronicle {
  private static final Logger LOG = LoggerFactory.getLogger(Chronicle.class);

  /** Before anything has happened. */
  public static final Chronicle EMPTY =
      new Chronicle(List.of(), null, null, Long.MAX_VALUE, Instant.MAX);

  /** Changes of tasks that make a full batch. */
  private static final int FULL = 4096;

  /** That many are turned into bytes together, however little the history may hold. */
  private static final int LEAST = 64;

  /** Bytes of the whole history for each change that may wait: a sixteenth of it then does. */
  private static final int SIZE_PER_CHANGE = 512;

  /** The part of the history's time that steps may wait. */
  private static final int TIME_PARTS = 16;

  private final List<PackedSteps> packed; // the oldest first
  private final @Nullable FullBatch batch; // after them
  private final @Nullable Recent recent; // after that
  private final long since;
  private final Instant sinceTime;

  private Chronicle(
      List<PackedSteps> packed,
      @Nullable FullBatch batch,
      @Nullable Recent recent,
      long since,
      Instant sinceTime) {
    this.packed = packed;
    this.batch = batch;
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
    if (last.weight() < Math.min(FULL, mayWait) && !due) {
      return new Chronicle(packed, batch, last, first, firstTime);
    }
    boolean later = !due && last.weight() + FULL <= mayWait;
    try {
      return new Chronicle(
              packedAnd(later ? null : last),
              later ? new FullBatch(last) : null,
              null,
              first,
              firstTime)
          .within(at.minus(age), size);
    } catch (RuntimeException fault) {
      LOG.error("the history up to revision {} is lost: it could not be encoded", revision, fault);
      return new Chronicle(List.of(), null, null, revision, at);
    }
  }

  /** All that is older than the recent steps, and some steps after it; packed. */
  private List<PackedSteps> packedAnd(@Nullable Recent steps) {
    List<PackedSteps> all = new ArrayList<>(packed.size() + 2);
    all.addAll(packed);
    if (batch != null) {
      all.add(batch.pack());
    }
    if (steps != null) {
      all.add(steps.pack());
    }
    return all;
  }

  /** Whether {@link #packBatch} has anything to do. */
  public boolean hasBatchToPack() {
    return batch != null && !batch.isPacked();
  }

  /** Does the work that one of the next steps would have to do. Any thread. */
  public void packBatch() {
    if (batch != null) {
      batch.pack();
    }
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
        batch,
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
    return sum;
  }

  /** The whole of it for a snapshot: where it begins, and all steps. Empty if there are none. */
  public Iterable<byte[]> parts() {
    if (since == Long.MAX_VALUE) {
      return List.of();
    }
    Deque<Chunk> all = new ArrayDeque<>();
    Chunk begin = new Chunk(since, sinceTime, new byte[0]);
    List<PackedSteps> steps = packedAnd(recent);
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
    return new Chronicle(packed, null, null, begin.revision(), begin.at());
  }

  /** All steps, the newest first. */
  public Iterator<Step> newestFirst() {
    List<PackedSteps> all = packedAnd(recent);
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
