package io.swarm4j.raft.internal.jvm;

import io.swarm4j.raft.internal.ratis.RoleThreads;
import io.swarm4j.raft.internal.ratis.SilentNewcomer;
import io.swarm4j.time.internal.Callbacks;
import java.io.IOException;
import java.util.Comparator;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the leader's log to one follower in the same JVM. One request is in flight at a time,
 * and it carries the pending entries as a batch.
 *
 * <p>The follower's code runs on this appender's thread. Unlike Ratis's own appender threads, that
 * thread must never be interrupted, because an interrupt would break the follower's log. Replies
 * are handled directly on the thread that completes them.
 */
final class JvmAppender extends LogAppenderBase implements RoleThreads.OwnThread {
  private static final Logger LOG = LoggerFactory.getLogger(JvmAppender.class);

  /**
   * Delay after which a follower is notified of a new commit index if there are no entries to send,
   * in milliseconds.
   */
  private static final long COMMIT_DELAY_MILLIS = 5;

  /** Delay before a failed snapshot transfer is retried, in milliseconds. */
  private static final long RETRY_MILLIS = 50;

  private final JvmRpc rpc;
  private final SilentNewcomer newcomer;
  private final Thread thread;
  private final CompletableFuture<LifeCycle.State> ended = new CompletableFuture<>();
  private final Semaphore wakeups = new Semaphore(0);
  private final AtomicReference<@Nullable Request> outstanding = new AtomicReference<>();
  private volatile boolean stopped;
  private volatile boolean reachable = true;

  JvmAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower, JvmRpc rpc) {
    super(server, leader, follower);
    this.rpc = rpc;
    this.newcomer = new SilentNewcomer(server, leader);
    this.thread = rpc.newThread(this::runUntilStopped);
  }

  @Override
  public Thread thread() {
    return thread;
  }

  @Override
  public long getCallId() {
    return CallId.get();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return CallId.getComparator();
  }

  @Override
  public void start() {
    thread.start();
  }

  @Override
  public boolean isRunning() {
    return !stopped
        && getServer().getInfo().isAlive()
        && getServer().getInfo().isLeader()
        && getRaftLog().isOpened();
  }

  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    stopped = true;
    notifyLogAppender();
    return ended;
  }

  @Override
  public void notifyLogAppender() {
    if (wakeups.availablePermits() == 0) {
      wakeups.release();
    }
  }

  private void runUntilStopped() {
    try {
      run();
    } catch (InterruptedException | IOException | RuntimeException fault) {
      LOG.warn(
          "the log appender {} failed; it is restarted if this manager is still the leader",
          this,
          fault);
      if (isRunning()) {
        getLeaderState().restart(this);
      }
    } finally {
      ended.complete(LifeCycle.State.CLOSED);
    }
  }

  @Override
  public void run() throws InterruptedException, IOException {
    while (isRunning()) {
      long pause = step();
      if (pause > 0 && wakeups.tryAcquire(pause, TimeUnit.MILLISECONDS)) {
        wakeups.drainPermits();
      }
      getLeaderState().checkHealth(getFollower());
      newcomer.check(getFollower());
    }
  }

  /**
   * Sends any entries, snapshot or heartbeat that are due. Returns the number of milliseconds to
   * wait before the next call, unless the appender is notified earlier.
   */
  private long step() throws IOException {
    long untilHeartbeat = getHeartbeatWaitTimeMs();
    Request open = outstanding.get();
    if (open != null && !isGivenUp(open)) {
      return Math.max(1, untilHeartbeat);
    }
    if (hasAppendEntries() && (reachable || untilHeartbeat <= 0)) {
      SnapshotInfo snapshot = shouldInstallSnapshot();
      if (snapshot != null) {
        return install(snapshot) ? 0 : RETRY_MILLIS;
      }
      send();
    } else if (untilHeartbeat <= 0 || isCommitUnknownFor(COMMIT_DELAY_MILLIS)) {
      send();
    } else if (isCommitUnknownFor(0)) {
      return Math.min(untilHeartbeat, COMMIT_DELAY_MILLIS);
    }
    return Math.max(1, untilHeartbeat);
  }

  /**
   * Abandons the request and returns true if it has timed out. A follower that was closed may never
   * reply.
   */
  private boolean isGivenUp(Request request) {
    return request.sent.elapsedTimeMs() > 4L * getServer().properties().maxRpcTimeoutMs()
        && outstanding.compareAndSet(request, null);
  }

  private boolean isCommitUnknownFor(long millis) {
    return reachable
        && getFollower().getMatchIndex() > getFollower().getCommitIndex()
        && getRaftLog().getLastCommittedIndex() > getFollower().getCommitIndex()
        && getFollower().getLastRpcSendTime().elapsedTimeMs() >= millis;
  }

  private void send() throws IOException {
    resetHeartbeatTrigger();
    AppendEntriesRequestProto proto = newAppendEntriesRequest(CallId.getAndIncrement(), false);
    if (proto == null) {
      proto = newAppendEntriesRequest(CallId.getAndIncrement(), true);
    }
    Request request = new Request(proto, Timestamp.currentTime());
    outstanding.set(request);
    getFollower().updateLastRpcSendTime(request.isHeartbeat());
    CompletableFuture<AppendEntriesReplyProto> sent;
    try {
      sent = rpc.appendEntriesAsync(proto);
    } catch (IOException | RuntimeException refused) {
      sent = CompletableFuture.failedFuture(refused);
    }
    Callbacks.whenComplete(sent, (reply, failure) -> ended(request, reply, failure));
  }

  private void ended(
      Request request, @Nullable AppendEntriesReplyProto reply, @Nullable Throwable failure) {
    if (outstanding.get() != request) {
      return; // Ignores the late result of a request that has timed out in the meantime.
    }
    if (reply == null && reachable) {
      LOG.info("{}: the follower is unreachable: {}", this, String.valueOf(failure));
    }
    reachable = reply != null;
    try {
      if (reply != null) {
        replied(request, reply);
      }
    } catch (RuntimeException fault) {
      LOG.warn(
          "{}: the follower's reply {} could not be processed", this, reply.getResult(), fault);
    } finally {
      outstanding.set(null);
    }
    if (reachable && isRunning() && (hasAppendEntries() || isCommitUnknownFor(0))) {
      notifyLogAppender();
    }
  }

  private void replied(Request request, AppendEntriesReplyProto reply) {
    getFollower().updateLastRpcResponseTime();
    getFollower().updateLastRespondedAppendEntriesSendTime(request.sent);
    getLeaderState().onFollowerCommitIndex(getFollower(), reply.getFollowerCommit());
    switch (reply.getResult()) {
      case SUCCESS -> matched(request, reply);
      case NOT_LEADER -> onFollowerTerm(reply.getTerm());
      case INCONSISTENCY ->
          getFollower()
              .setNextIndex(
                  getNextIndexForInconsistency(request.firstIndex(), reply.getNextIndex()));
      default -> LOG.warn("{}: the follower replied {}", this, reply.getResult());
    }
    getLeaderState().onAppendEntriesReply(this, reply);
  }

  private void matched(Request request, AppendEntriesReplyProto reply) {
    long old = getFollower().getNextIndex();
    long next =
        request.isHeartbeat() ? Math.max(old, request.previousIndex() + 1) : reply.getNextIndex();
    if (next > old) {
      getFollower().updateMatchIndex(next - 1);
      getFollower().increaseNextIndex(next);
      getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }
  }

  private boolean install(SnapshotInfo snapshot) {
    LOG.info("{}: the leader is sending snapshot {}", this, snapshot.getTermIndex());
    try {
      for (InstallSnapshotRequestProto chunk :
          newInstallSnapshotRequests(
              UUID.nameUUIDFromBytes(chunkName(snapshot)).toString(), snapshot)) {
        getFollower().updateLastRpcSendTime(false);
        InstallSnapshotReplyProto reply = rpc.installSnapshotHere(chunk);
        getFollower().updateLastRpcResponseTime();
        if (reply.getResult() == InstallSnapshotResult.NOT_LEADER) {
          onFollowerTerm(reply.getTerm());
          return false;
        }
        if (!reply.getServerReply().getSuccess()) {
          break;
        }
      }
      getFollower().setSnapshotIndex(snapshot.getIndex());
      getFollower().setAttemptedToInstallSnapshot();
      reachable = true;
      return true;
    } catch (IOException | RuntimeException failed) {
      if (reachable) {
        LOG.warn("{}: the snapshot did not arrive: {}", this, failed.toString());
      }
      reachable = false;
      return false;
    }
  }

  private byte[] chunkName(SnapshotInfo snapshot) {
    return (this + " " + snapshot.getTermIndex() + " " + CallId.getAndIncrement())
        .getBytes(java.nio.charset.StandardCharsets.UTF_8);
  }

  private static final class Request {
    private final AppendEntriesRequestProto proto;
    private final Timestamp sent;

    Request(AppendEntriesRequestProto proto, Timestamp sent) {
      this.proto = proto;
      this.sent = sent;
    }

    boolean isHeartbeat() {
      return proto.getEntriesCount() == 0;
    }

    long firstIndex() {
      return isHeartbeat() ? -1 : proto.getEntries(0).getIndex();
    }

    long previousIndex() {
      return proto.hasPreviousLog() ? proto.getPreviousLog().getIndex() : -1;
    }
  }
}
