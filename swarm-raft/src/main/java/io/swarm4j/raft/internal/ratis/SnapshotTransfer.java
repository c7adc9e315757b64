package io.swarm4j.raft.internal.ratis;

import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.Timestamp;

/**
 * Gives Ratis the parts of one snapshot only as fast as the follower answers them, and ends the
 * transfer if its call has failed.
 *
 * <p>With eight unanswered parts, Ratis waits 24 s for a reply even if the call has failed. The
 * leader sends nothing to the follower during that wait, although the follower may have restarted
 * and be needed for a majority. This iterator does the waiting instead, on the appender's thread.
 */
final class SnapshotTransfer implements Iterator<InstallSnapshotRequestProto> {
  /** The parts that need no reply. Late replies to heartbeats can release a few more. */
  private static final int FIRST_PARTS = 4;

  /** The failure may be that of an earlier call, so it counts only if the follower is silent. */
  private static final long MIN_SILENCE_MILLIS = 1000;

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Iterator<InstallSnapshotRequestProto> parts;
  private final LogAppender appender;
  private final BooleanSupplier hasCallFailed;
  private Timestamp lastSent = Timestamp.currentTime();
  private int sent;

  /**
   * Begins a transfer.
   *
   * @param hasCallFailed checks whether any call to the follower has failed during this transfer
   */
  SnapshotTransfer(
      Iterator<InstallSnapshotRequestProto> parts,
      LogAppender appender,
      BooleanSupplier hasCallFailed) {
    this.parts = parts;
    this.appender = appender;
    this.hasCallFailed = hasCallFailed;
  }

  @Override
  public boolean hasNext() {
    return parts.hasNext();
  }

  @Override
  public InstallSnapshotRequestProto next() {
    InstallSnapshotRequestProto part = parts.next();
    if (sent++ >= FIRST_PARTS) {
      awaitReply();
    }
    lastSent = Timestamp.currentTime();
    return part;
  }

  /** Waits for a reply since the last part. Ratis fails a call that stays unanswered. */
  private void awaitReply() {
    FollowerInfo follower = appender.getFollower();
    while (follower.getLastRpcResponseTime().compareTo(lastSent) < 0) {
      if (!appender.isRunning()
          || Thread.currentThread().isInterrupted()
          || (hasCallFailed.getAsBoolean() && lastSent.elapsedTimeMs() > MIN_SILENCE_MILLIS)) {
        // Ratis would take the end of the parts for a complete snapshot.
        throw new IllegalStateException(
            "the transfer of a snapshot to manager " + follower.getId() + " has ended early");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
