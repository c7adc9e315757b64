package io.swarm4j.store.internal;

/**
 * The revision that a manager's state has after the log entry with the given index. All managers of
 * a Raft group must agree on it. Managers exchange this record, so it is part of the node protocol.
 */
public record LogPosition(long index, long revision) {
  /** The position of a manager that has applied nothing. */
  public static final LogPosition NONE = new LogPosition(-1, 0);

  /**
   * Checks whether this position has a lower revision than another, although it includes at least
   * the same entries. A manager that merely lags never has such a position.
   */
  public boolean isBehind(LogPosition other) {
    return index >= other.index && revision < other.revision;
  }
}
