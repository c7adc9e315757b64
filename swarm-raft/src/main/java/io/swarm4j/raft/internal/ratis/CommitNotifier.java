package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * Makes the Raft leader send an early heartbeat to a follower that does not know the latest commit
 * index.
 *
 * <p>A follower applies an entry only after a later message has told it that the entry is
 * committed. After the last entry of a burst, that message is a regular heartbeat, which can take
 * up to half an election timeout.
 *
 * <p>Ratis can notify followers immediately after a commit, but only if it also writes the commit
 * index to the log. That would double the number of disk syncs.
 */
public final class CommitNotifier implements AutoCloseable {
  /** Name of the Ratis parameter through which {@link Grpc} gets the notifier. */
  public static final String PARAMETER = "swarm4j.commits";

  /**
   * How long the leader waits after a commit before it sends an extra heartbeat with the new commit
   * index. Under load, the next log entry delivers the commit index within this time, so no extra
   * heartbeat is needed.
   */
  private static final Duration DELAY = Duration.ofMillis(5);

  /**
   * The time in milliseconds after which a follower that has not responded stops getting early
   * heartbeats about new commits. The follower still gets the regular heartbeats.
   */
  private static final long SILENT_MILLIS = 500;

  private final List<LogAppender> appenders = new CopyOnWriteArrayList<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile @Nullable Loop loop;

  /**
   * Ratis's gRPC transport, extended to register each new log appender with the {@link
   * CommitNotifier}. Ratis loads this class by its name.
   */
  public static final class Grpc implements RpcType {

    @Override
    public String name() {
      return Grpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
      CommitNotifier notifier = parameters.get(PARAMETER, CommitNotifier.class);
      return new GrpcFactory(parameters) {
        @Override
        public LogAppender newLogAppender(
            RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
          Confirmations confirmations =
              new Confirmations(leader, new SilentNewcomer(division, leader)::check);
          LogAppender appender = super.newLogAppender(division, confirmations, follower);
          notifier.appenders.removeIf(old -> old.getFollowerId().equals(follower.getId()));
          notifier.appenders.add(appender);
          return appender;
        }
      };
    }
  }

  /**
   * Starts sending early heartbeats to the Raft followers that do not know the latest commit index.
   * Commits are ignored until this method is called.
   *
   * @param ownLoop the event loop that checks whether a follower needs a heartbeat; it is closed
   *     together with this notifier
   */
  public void begin(Loop ownLoop) {
    loop = ownLoop;
  }

  /**
   * Schedules a check of the followers after an entry was committed. May be called on any thread,
   * and does not block.
   */
  public void committed() {
    Loop present = loop;
    if (present != null && !appenders.isEmpty() && scheduled.compareAndSet(false, true)) {
      present.schedule(DELAY, this::check);
    }
  }

  /**
   * Returns, for each follower, the milliseconds since it last confirmed this member as the leader.
   * The map is empty if this member is not the leader.
   */
  public Map<RaftPeerId, Long> unconfirmedMillis() {
    Map<RaftPeerId, Long> millis = new HashMap<>();
    for (LogAppender appender : appenders) {
      if (appender.isRunning() && appender.getLeaderState() instanceof Confirmations follower) {
        millis.put(appender.getFollowerId(), follower.unconfirmedMillis());
      }
    }
    return millis;
  }

  private void check() {
    scheduled.set(false);
    for (LogAppender appender : appenders) {
      if (appender.isRunning() && isBehind(appender)) {
        if (!isCatchingUp(appender)
            && appender.getFollower().getLastRpcSendTime().elapsedTimeMs() >= DELAY.toMillis()) {
          appender.triggerHeartbeat();
          // Wakes the thread that replicates the log to this follower. That thread may have missed
          // the wake-up when the previous check requested a heartbeat.
          appender.notifyLogAppender();
        }
        committed();
      }
    }
  }

  /**
   * Checks whether committed entries have yet to be sent to the follower. Those entries carry the
   * commit index themselves. A requested heartbeat makes Ratis drop the batch that it is
   * assembling, so frequent requests would starve such a follower.
   */
  private static boolean isCatchingUp(LogAppender appender) {
    return appender.getFollower().getNextIndex() <= appender.getRaftLog().getLastCommittedIndex();
  }

  private static boolean isBehind(LogAppender appender) {
    FollowerInfo follower = appender.getFollower();
    long known = Math.min(follower.getMatchIndex(), appender.getRaftLog().getLastCommittedIndex());
    return follower.getCommitIndex() < known
        && follower.getLastRpcResponseTime().elapsedTimeMs() < SILENT_MILLIS;
  }

  @Override
  public void close() {
    Loop present = loop;
    loop = null;
    if (present != null) {
      present.close();
    }
  }
}
