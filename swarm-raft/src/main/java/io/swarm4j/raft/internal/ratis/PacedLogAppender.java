package io.swarm4j.raft.internal.ratis;

import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the leader sends a request to one follower. Ratis still builds each request and
 * handles each reply, so this class affects only the timing of the protocol.
 *
 * <p>A follower applies an entry only after a later request has announced its commit. If no further
 * entry follows, this appender sends one early heartbeat for that purpose. Ratis would do so only
 * if it also wrote the commit index to the log, which would double the number of disk syncs. The
 * only other reason for an early heartbeat is a read that awaits the follower's confirmation.
 *
 * <p>The decisions are made on the appender's own thread. Other threads only record their requests
 * and wake that thread.
 */
final class PacedLogAppender extends GrpcLogAppender {
  /**
   * How long the announcement of a commit is delayed if no caller waits at the follower. Under
   * load, the next entry follows within this time, and no heartbeat is needed.
   */
  private static final long DELAY_MILLIS = 5;

  /** How long commits are announced without delay after a read or write of the follower. */
  private static final long EXPEDITED_MILLIS = 100;

  /**
   * The size of a request after which further entries wait for the follower's reply. Ratis would
   * block this appender's thread until the connection has room, and send no heartbeat meanwhile.
   */
  private static final int LARGE_REQUEST_BYTES = 256 << 10;

  private final Confirmations confirmations;
  private final AwaitForSignal signal = new RetainedSignal();
  private final AtomicLong heartbeats = new AtomicLong();
  private final AtomicLong turns = new AtomicLong();
  private volatile @Nullable Timestamp expedited;

  /** The commit index that the follower knows once it has accepted the requests so far. */
  private volatile long announced = RaftLog.INVALID_LOG_INDEX;

  private volatile boolean lastRequestWasLarge;
  private volatile @Nullable SnapshotTransfer lastTransfer;

  /** Whether the follower lacks entries that only a snapshot can replace, but is not sent one. */
  private volatile boolean snapshotWithheld;

  PacedLogAppender(RaftServer.Division member, Confirmations confirmations, FollowerInfo follower) {
    super(member, confirmations, follower);
    this.confirmations = confirmations;
  }

  /** Announces the commits so far, and those that follow shortly, without delay. */
  void expedite() {
    expedited = Timestamp.currentTime();
    if (announced < announceable()) {
      notifyLogAppender();
    }
  }

  /** Ratis calls this method for each read of the follower, even if it knows every commit. */
  @Override
  public void triggerHeartbeat() {
    expedite();
  }

  /** Sends a request soon, and returns a stage with the term that the follower's reply confirms. */
  CompletionStage<Long> confirm() {
    CompletionStage<Long> term = confirmations.next();
    notifyLogAppender();
    return term;
  }

  long unconfirmedMillis() {
    return confirmations.unconfirmedMillis();
  }

  long heartbeats() {
    return heartbeats.get();
  }

  long turns() {
    return turns.get();
  }

  /** Returns the index of the last committed entry that the follower has stored. */
  private long announceable() {
    return Math.min(getFollower().getMatchIndex(), getRaftLog().getLastCommittedIndex());
  }

  @Override
  public boolean hasAppendEntries() {
    return !(lastRequestWasLarge && hasPendingDataRequests())
        && !isSilentSinceLastTransfer()
        && super.hasAppendEntries();
  }

  private boolean isSilentSinceLastTransfer() {
    SnapshotTransfer transfer = lastTransfer;
    return transfer != null && !transfer.hasAnswered(getFollower());
  }

  /**
   * Returns the snapshot that Ratis sends next, or null. After an unanswered transfer, the follower
   * gets only heartbeats until it answers, because each attempt reads megabytes from the disk.
   */
  @Override
  public @Nullable SnapshotInfo shouldInstallSnapshot() {
    SnapshotInfo snapshot = super.shouldInstallSnapshot();
    snapshotWithheld = snapshot != null && isSilentSinceLastTransfer();
    if (snapshot == null || snapshotWithheld) {
      return null;
    }
    lastTransfer = new SnapshotTransfer();
    return snapshot;
  }

  @Override
  public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(
      String requestId, SnapshotInfo snapshot) {
    Iterator<InstallSnapshotRequestProto> parts =
        super.newInstallSnapshotRequests(requestId, snapshot).iterator();
    return () -> Objects.requireNonNull(lastTransfer).closingAfter(parts);
  }

  /** Returns the transport. The listener of a snapshot's call needs it only after a failure. */
  @Override
  public GrpcServicesImpl getServerRpc() {
    SnapshotTransfer transfer = lastTransfer;
    if (transfer != null) {
      transfer.stopIfCallerIsItsListener();
    }
    return super.getServerRpc();
  }

  /**
   * Returns how long the appender's thread waits after a turn of its loop. While the stream to the
   * follower is closed, Ratis would not wait even if no request is due. A new leader would then
   * spin a core for its dead predecessor, and delay its own first writes.
   */
  @Override
  public long getWaitTimeMs() {
    turns.incrementAndGet();
    return hasAppendEntries() ? super.getWaitTimeMs() : getHeartbeatWaitTimeMs();
  }

  @Override
  public long getHeartbeatWaitTimeMs() {
    long regular = super.getHeartbeatWaitTimeMs();
    if (hasAppendEntries()) {
      return regular; // A request with entries does everything that a heartbeat does.
    }
    if (confirmations.needsRequest()) {
      return 0;
    }
    // Ratis leaves the commit index out of a heartbeat while entries are unanswered.
    if (hasPendingDataRequests() || announced >= announceable()) {
      return regular;
    }
    Timestamp since = expedited;
    return since != null && since.elapsedTimeMs() < EXPEDITED_MILLIS
        ? 0
        : Math.min(regular, DELAY_MILLIS - getFollower().getLastRpcResponseTime().elapsedTimeMs());
  }

  /**
   * Returns the next request, or null if none is due.
   *
   * @param heartbeat whether Ratis forbids entries. While too many requests are unanswered, Ratis
   *     would follow each reply to a heartbeat with another heartbeat
   */
  @Override
  public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    SnapshotTransfer transfer = lastTransfer;
    if (transfer != null) {
      transfer.close(); // Ratis calls this method next, however the transfer has ended.
    }
    boolean unanswered = hasPendingDataRequests();
    boolean full = snapshotWithheld || (unanswered && (heartbeat || lastRequestWasLarge));
    if (full && getHeartbeatWaitTimeMs() > 0 && !confirmations.needsRequest()) {
      return null;
    }
    long committed = announceable();
    AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat || full);
    if (request == null) {
      return null;
    }
    if (request.getEntriesCount() > 0) {
      announced = request.getLeaderCommit();
      lastRequestWasLarge = request.getSerializedSize() > LARGE_REQUEST_BYTES;
    } else {
      heartbeats.incrementAndGet();
      if (!unanswered) {
        announced = committed;
      }
    }
    return request;
  }

  @Override
  public AwaitForSignal getEventAwaitForSignal() {
    return signal;
  }

  /**
   * A signal that also ends a wait which begins later. Ratis loses a signal that arrives just
   * before its appender begins to wait, and the appender then sleeps until the next regular
   * heartbeat.
   */
  private static final class RetainedSignal extends AwaitForSignal {
    private final Semaphore signals = new Semaphore(0);

    RetainedSignal() {
      super("appender");
    }

    @Override
    public void await() throws InterruptedException {
      signals.acquire();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
      return signals.tryAcquire(time, unit);
    }

    @Override
    public void signal() {
      if (signals.availablePermits() == 0) {
        signals.release();
      }
    }
  }
}
