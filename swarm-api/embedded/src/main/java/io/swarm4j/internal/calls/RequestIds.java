package io.swarm4j.internal.calls;

import io.swarm4j.model.RecordId;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import org.jspecify.annotations.Nullable;

/** Numbers the requests that one process enqueues. This class is thread-safe. */
public final class RequestIds {
  private final Time time;
  private @Nullable Chance chance;
  private long sequence;

  public RequestIds(Time time) {
    this.time = time;
  }

  /** Returns a random id, which does not repeat when a backup is restored. */
  public synchronized RecordId nextId() {
    return new RecordId(nextRandom(), nextRandom());
  }

  /** Returns a random number, such as that of a receipt or of a one-off job. */
  public synchronized long nextRandom() {
    if (chance == null) {
      chance = time.newChance();
    }
    return chance.nextLong();
  }

  public synchronized long nextSequence() {
    return ++sequence;
  }
}
