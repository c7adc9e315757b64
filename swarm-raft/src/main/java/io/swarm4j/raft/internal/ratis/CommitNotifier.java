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
 * Has the leader send its next heartbeat early when followers do not know of the last commit.
 *
 * <p>Ratis wakes its gRPC appenders for a commit only if it also writes the commit index to the
 * log, which would double the syncs. Without that, followers apply the last entry of a burst up to
 * half an election timeout late.
 */
public final class CommitNotifier implements AutoCloseable {
  /** Name of the parameter that holds the notifier for {@link Grpc}. */
  public static final String PARAMETER = "swarm4j.commits";

  /** Under load the next entry carries the commit index sooner than this. */
  private static final Duration DELAY = Duration.ofMillis(5);

  /** A follower that is silent for longer gets ordinary heartbeats only. */
  private static final long SILENT_MILLIS = 500;

  private final List<LogAppender> appenders = new CopyOnWriteArrayList<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile @Nullable Loop loop;

  /** Ratis's gRPC transport, whose appenders the notifier knows; loaded by its class name. */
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
          Confirmations confirmations = new Confirmations(leader);
          LogAppender appender = super.newLogAppender(division, confirmations, follower);
          notifier.appenders.removeIf(old -> old.getFollowerId().equals(follower.getId()));
          notifier.appenders.add(appender);
          return appender;
        }
      };
    }
  }

  /**
   * Begins; before, commits are ignored.
   *
   * @param ownLoop ends with this
   */
  public void begin(Loop ownLoop) {
    loop = ownLoop;
  }

  /** An entry was committed. Any thread; does not block. */
  public void committed() {
    Loop present = loop;
    if (present != null && !appenders.isEmpty() && scheduled.compareAndSet(false, true)) {
      present.schedule(DELAY, this::check);
    }
  }

  /**
   * For how many milliseconds each follower has not confirmed this member; empty unless it leads.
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
        if (appender.getFollower().getLastRpcSendTime().elapsedTimeMs() >= DELAY.toMillis()) {
          appender.triggerHeartbeat();
          appender.notifyLogAppender(); // again, if it has missed the signal of the last look
        }
        committed();
      }
    }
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
