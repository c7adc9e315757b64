package io.swarm4j.store.internal;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tracks the {@link LogPosition} of a manager, and compares it with the positions of the other
 * managers. A rejected entry alone proves nothing, because all replicas reject stale proposals.
 * This class is thread-safe.
 */
public final class LogProgress {
  private final AtomicBoolean rejected = new AtomicBoolean();
  private volatile LogPosition own = LogPosition.NONE;

  /** The position of another manager, which this manager may not have reached yet. */
  private volatile LogPosition witness = LogPosition.NONE;

  public void applied(long index, long revision) {
    own = new LogPosition(index, revision);
  }

  /** Records that an entry did not follow the current revision. */
  public void rejected() {
    rejected.set(true);
  }

  /** Returns whether an entry was rejected since the last call. */
  public boolean takeRejection() {
    return rejected.getAndSet(false);
  }

  public LogPosition position() {
    return own;
  }

  /** Records the position of another manager of the same Raft group, and returns this manager's. */
  public synchronized LogPosition exchange(LogPosition other) {
    if (!isBehind() && other.revision() > witness.revision()) {
      witness = other;
    }
    return own;
  }

  /** Checks whether this manager's state is known to lack entries that its log has applied. */
  public boolean isBehind() {
    return own.isBehind(witness);
  }
}
