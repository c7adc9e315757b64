package io.swarm4j.node.internal;

import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.node.internal.config.RestartDeadline;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the restart that a node has announced to the managers, in this process or in an earlier
 * one. The announcement of an earlier process counts until this process has had a session. This
 * class is thread-safe, and its methods may block on the data directory.
 */
final class RestartAnnouncement {
  private static final Logger LOG = LoggerFactory.getLogger(MemberNode.class);

  private final @Nullable RestartDeadline deadline;
  private final Loop loop;
  private boolean returned;
  private boolean announces;
  private Timer expiry = Timer.NONE;
  private volatile @Nullable Trouble overdue;

  /**
   * Creates the instance for one process.
   *
   * @param deadline the stored deadline, or null if the node's caller keeps it
   */
  RestartAnnouncement(@Nullable RestartDeadline deadline, Loop loop) {
    this.deadline = deadline;
    this.loop = loop;
  }

  /** Records that the node has a session. Its registration has ended the managers' wait. */
  synchronized void sessionOpened() {
    if (!announces && !returned) {
      returned = true;
      clear();
    }
  }

  /** Checks whether the managers still wait for the restart that an earlier process announced. */
  synchronized boolean isAwaitedFromEarlierProcess() {
    return !returned && !announces && deadline != null && deadline.isAhead();
  }

  /** Begins an announcement, whose session no longer counts as the node's return. */
  synchronized void begin() {
    announces = true;
  }

  /** Returns the wait to ask for, which is at most the rest of an earlier process's wait. */
  synchronized Duration limit(Duration wait) {
    return returned || deadline == null
        ? wait
        : deadline.remaining().filter(rest -> rest.compareTo(wait) < 0).orElse(wait);
  }

  /** Records that no leader has confirmed the announcement, and that the node continues. */
  synchronized void refused(boolean hasSession) {
    announces = overdue != null || !expiry.equals(Timer.NONE);
    if (hasSession) {
      sessionOpened();
    }
  }

  /** Stores the deadline of the announced wait. */
  synchronized void storeDeadline(Duration wait) {
    if (deadline != null && wait.isZero()) {
      deadline.clear();
    } else if (deadline != null) {
      deadline.set(limit(wait));
    }
  }

  /** Reports a trouble if this process, which has been prepared, outlasts a positive wait. */
  synchronized void expectEndWithin(Duration wait) {
    expiry.cancel();
    overdue = null;
    if (!wait.isZero()) {
      expiry = loop.schedule(wait, () -> expire(wait));
    }
  }

  private void expire(Duration wait) {
    Trouble trouble =
        new Trouble(
            Trouble.Cause.RESTART_OVERDUE,
            "this node was prepared for a restart within "
                + Durations.rounded(wait)
                + ", but its process still runs. It accepts no tasks, and can hold up the updates of services; end the process, or call detach");
    overdue = trouble;
    LOG.warn("{}", trouble.message());
  }

  Optional<Trouble> trouble() {
    return Optional.ofNullable(overdue);
  }

  /** Deletes the stored deadline, because no container of the node awaits a next process. */
  synchronized void clear() {
    if (deadline != null) {
      deadline.clear();
    }
  }
}
