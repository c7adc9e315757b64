package io.swarm4j.raft.internal.ratis;

import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.store.internal.DiskSpace;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.RealThread;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;

/**
 * Passes the entries and snapshots of leaders to a follower's Ratis server, one request at a time.
 * Both transports call this class on the thread that has received the request.
 *
 * <p>Ratis installs a snapshot correctly only if the log ends before that snapshot, and if the
 * threads that write and apply the log are idle. This class establishes those conditions, or else
 * refuses the snapshot, which the leader then sends again. It uses no private member of Ratis.
 * {@code docs/contributors/protocols.md#received-snapshots} explains the steps.
 */
public final class LeaderRequests {
  private static final Duration POLL = Duration.ofMillis(5);

  /** How long a snapshot waits for the member. The leader sends no heartbeat during that wait. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private static final long TRUNCATION_SECONDS = 20;

  /** The state machine of the member. */
  public interface Owner {
    LeaderRequests leaderRequests();

    /** Checks whether the member can apply no entry until it has received a newer snapshot. */
    boolean needsSnapshot();

    /** Deletes the parts of snapshots that have been received but not installed. */
    void deleteReceivedParts() throws IOException;

    /**
     * Suspends the state machine if that can be done at once, and returns whether it was suspended.
     *
     * @param committed the index up to which Ratis delivers entries
     */
    boolean tryBeginInstallation(long committed);

    /**
     * Registers the installed snapshot or undoes a failed installation, and ends the suspension.
     */
    void endInstallation();
  }

  private final Owner owner;
  private final Time time;
  private final SnapshotFailures failures;
  private final LogTruncation truncation = new LogTruncation();
  private final ReentrantLock turn = new ReentrantLock();
  private boolean closed;

  public LeaderRequests(Owner owner, Time time, Consumer<Throwable> diskFailed) {
    this.owner = owner;
    this.time = time;
    this.failures = new SnapshotFailures(diskFailed);
  }

  public static LeaderRequests of(RaftServer.Division member) {
    return ((Owner) member.getStateMachine()).leaderRequests();
  }

  public LogTruncation truncation() {
    return truncation;
  }

  /**
   * Passes entries or a heartbeat to Ratis. Ratis checks entries under its lock but appends them
   * later, so a former leader's entries could otherwise replace those of the current leader.
   */
  public <T> T append(
      AppendEntriesRequestProto request,
      RaftServer.Division member,
      CheckedFunction<AppendEntriesRequestProto, T, IOException> ratis)
      throws IOException {
    AppendEntriesRequestProto limited = AppendRequests.withoutUncheckedCommit(request);
    if (request.getEntriesCount() == 0 || !awaitTurn(request.getLeaderTerm(), member)) {
      return ratis.apply(limited);
    }
    try {
      if (owner.needsSnapshot()) {
        throw new IOException("manager " + member.getId() + " waits for a newer snapshot");
      }
      return ratis.apply(AppendRequests.prepare(limited, member));
    } catch (IllegalStateException logNotOpen) {
      throw new IOException(logNotOpen);
    } finally {
      turn.unlock();
    }
  }

  /**
   * Takes the lock, or returns false as soon as the request's term has ended. Ratis rejects such a
   * request. It must not wait, because the lock's holder may be waiting for its sender to step
   * down.
   */
  private boolean awaitTurn(long term, RaftServer.Division member) throws IOException {
    try {
      while (term >= member.getInfo().getCurrentTerm()) {
        if (turn.tryLock(POLL.toMillis(), TimeUnit.MILLISECONDS)) {
          return true;
        }
      }
      return false;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("a request of the leader was interrupted");
    }
  }

  /** Passes a part of a snapshot to Ratis, and installs the snapshot after its last part. */
  public InstallSnapshotReplyProto snapshot(
      InstallSnapshotRequestProto request, RaftServer server, RaftServer.Division member)
      throws IOException {
    if (!awaitTurn(request.getLeaderTerm(), member)) {
      return server.installSnapshot(withoutVoters(request));
    }
    try {
      boolean follows = announce(request, server);
      return follows
          ? receive(request, server, member)
          : server.installSnapshot(withoutVoters(request));
    } catch (IOException | RuntimeException failure) {
      failures.failed(failure);
      throw failure;
    } finally {
      turn.unlock();
    }
  }

  /** Removes the voters, which Ratis would adopt even from a request that it rejects or ignores. */
  private static InstallSnapshotRequestProto withoutVoters(InstallSnapshotRequestProto request) {
    return request.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
  }

  /**
   * Gives Ratis the heartbeat that a snapshot implies, and returns whether the member follows the
   * sender. A log that has the snapshot's last entry is thereby committed up to that entry. Ratis
   * then ignores the snapshot, and the log keeps its later entries.
   */
  private static boolean announce(InstallSnapshotRequestProto request, RaftServer server)
      throws IOException {
    TermIndexProto last = request.getSnapshotChunk().getTermIndex();
    AppendEntriesRequestProto heartbeat =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(request.getServerRequest())
            .setLeaderTerm(request.getLeaderTerm())
            .setPreviousLog(last)
            .setLeaderCommit(last.getIndex())
            .setInitializing(
                true) // A member that is being added must not start its election timer.
            .build();
    return server.appendEntries(heartbeat).getResult() != AppendResult.NOT_LEADER;
  }

  private synchronized InstallSnapshotReplyProto receive(
      InstallSnapshotRequestProto request, RaftServer server, RaftServer.Division member)
      throws IOException {
    if (closed) {
      throw notReady(member);
    }
    var part = request.getSnapshotChunk();
    if (part.getRequestIndex() == 0) {
      owner.deleteReceivedParts();
    }
    RaftLog log = member.getRaftLog();
    if (log.getLastCommittedIndex() >= part.getTermIndex().getIndex()) {
      return server.installSnapshot(withoutVoters(request));
    }
    if (!DiskSpace.hasRoom(folder(member))) {
      throw stop(member, new IOException("No space left on device for the leader's snapshot"));
    }
    if (!part.getDone()) {
      return server.installSnapshot(withoutVoters(request));
    }
    MonotonicTime start = MonotonicTime.now(time);
    InstallSnapshotReplyProto reply;
    while ((reply = installIfIdle(request, server, member)) == null) {
      if (!waitBriefly(start)) {
        throw notReady(member);
      }
    }
    failures.installed();
    // The next installation would cancel the tasks with which Ratis closes and deletes the
    // segments.
    MonotonicTime installed = MonotonicTime.now(time);
    for (boolean waiting = true; waiting && !hasNoSegments(member); ) {
      waiting = waitBriefly(installed);
    }
    return reply;
  }

  private @Nullable InstallSnapshotReplyProto installIfIdle(
      InstallSnapshotRequestProto request, RaftServer server, RaftServer.Division member)
      throws IOException {
    RaftLog log = member.getRaftLog();
    // The lock of Ratis prevents a vote while the log is gone and the snapshot is not registered.
    synchronized (member) {
      if (!member.getInfo().isFollower()
          || member.getInfo().getCurrentTerm() != request.getLeaderTerm()
          || log.contains(TermIndex.valueOf(request.getSnapshotChunk().getTermIndex()))) {
        throw notReady(member);
      }
      if (!truncation.isWritten(log) || !owner.tryBeginInstallation(log.getLastCommittedIndex())) {
        return null;
      }
      try {
        return install(request, server, member);
      } finally {
        owner.endInstallation();
      }
    }
  }

  private InstallSnapshotReplyProto install(
      InstallSnapshotRequestProto request, RaftServer server, RaftServer.Division member)
      throws IOException {
    TermIndex last = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
    // The leader sends its newest voters. Ratis would forget them at the next append if their index
    // were beyond the snapshot.
    LogEntryProto voters =
        request.getLastRaftConfigurationLogEntryProto().toBuilder()
            .setIndex(last.getIndex())
            .build();
    if (member.getRaftLog().getTermIndex(last.getIndex()) != null) {
      discardFrom(last.getIndex(), member);
    }
    try {
      // Ratis stores the voters only after the snapshot has replaced the log.
      synchronized (member.getRaftStorage()) {
        VoterFiles.storeCopy(folder(member), voters);
      }
    } catch (IOException failed) {
      throw stop(member, failed);
    }
    return server.installSnapshot(
        request.toBuilder().setLastRaftConfigurationLogEntryProto(voters).build());
  }

  /**
   * Removes the entry that conflicts with the snapshot, and all later entries. The earlier entries
   * may be committed, so they stay until the snapshot has replaced them.
   */
  private void discardFrom(long index, RaftServer.Division member) throws IOException {
    RaftLog log = member.getRaftLog();
    try {
      IOUtils.getFromFuture(
          log.truncate(index).thenRun(truncation::flushing),
          () -> "the truncation of the log",
          TimeDuration.valueOf(TRUNCATION_SECONDS, TimeUnit.SECONDS));
      if (log.getFlushIndex() >= index) { // Ratis ignores a failure of the disk here.
        throw new IOException("the entries from index " + index + " could not be removed");
      }
      DirectorySync.sync(member.getRaftStorage().getStorageDir().getCurrentDir().toPath());
    } catch (TimeoutIOException stalled) {
      throw notReady(member);
    } catch (IOException failed) {
      throw stop(member, failed);
    }
  }

  private static boolean hasNoSegments(RaftServer.Division member) {
    String[] names =
        member
            .getRaftStorage()
            .getStorageDir()
            .getCurrentDir()
            .list((_, name) -> name.startsWith("log_"));
    return names == null || names.length == 0;
  }

  /** Sleeps for a moment, and returns whether a wait that began at the given time may continue. */
  private boolean waitBriefly(MonotonicTime start) {
    MonotonicTime next = MonotonicTime.now(time).plus(POLL);
    RealThread.sleepUntil(time, next);
    return !next.isAfter(start.plus(MAX_WAIT));
  }

  private static Path folder(RaftServer.Division member) {
    return member.getRaftStorage().getStorageDir().getRoot().toPath();
  }

  private static IOException notReady(RaftServer.Division member) {
    return new IOException(
        "manager " + member.getId() + " cannot install a snapshot at the moment");
  }

  /** Stops the member after a failure of its disk, which Ratis would report only to the leader. */
  private static IOException stop(RaftServer.Division member, IOException failure) {
    member.getStateMachine().event().notifyLogFailed(failure, null);
    return failure;
  }

  /** Waits for an installation in progress, and refuses all later snapshots. */
  public synchronized void close() {
    closed = true;
  }
}
