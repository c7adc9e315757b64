package io.swarm4j.raft.internal.ratis;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * The log appenders of a Raft member that communicates over gRPC. While the member leads, each
 * appender replicates the log to one follower. This class is thread-safe and does not block.
 */
public final class Appenders {
  /** Name of the Ratis parameter through which {@link Grpc} gets the member's instance. */
  public static final String PARAMETER = "swarm4j.appenders";

  private final Map<RaftPeerId, PacedLogAppender> appenders = new ConcurrentHashMap<>();

  /**
   * Ratis's gRPC transport with {@link PacedLogAppender} as its appender. Ratis loads this class by
   * its name.
   */
  public static final class Grpc implements RpcType {

    @Override
    public String name() {
      return Grpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
      Appenders all = parameters.get(PARAMETER, Appenders.class);
      return new GrpcFactory(parameters) {
        @Override
        public LogAppender newLogAppender(
            RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
          Confirmations confirmations =
              new Confirmations(leader, new SilentNewcomer(division, leader)::check);
          PacedLogAppender appender = new PacedLogAppender(division, confirmations, follower);
          all.appenders.put(follower.getId(), appender);
          return appender;
        }
      };
    }
  }

  /** Notifies the appenders that an entry was committed. */
  public void committed() {
    appenders.values().forEach(PacedLogAppender::notifyLogAppender);
  }

  /** Announces the next commits to a follower without delay, because a caller waits there. */
  public void expedite(String follower) {
    running(RaftPeerId.valueOf(follower)).ifPresent(PacedLogAppender::expedite);
  }

  /**
   * Asks a follower to confirm this member as its leader.
   *
   * @return a stage with the confirmed term, which never completes if the follower does not confirm
   *     it, or an empty optional if this member does not lead that follower
   */
  Optional<CompletionStage<Long>> confirm(RaftPeerId follower) {
    return running(follower).map(PacedLogAppender::confirm);
  }

  private Optional<PacedLogAppender> running(RaftPeerId follower) {
    return Optional.ofNullable(appenders.get(follower)).filter(LogAppender::isRunning);
  }

  /**
   * Returns, for each follower, the milliseconds since it last confirmed this member as the leader.
   * The map is empty if this member is not the leader.
   */
  public Map<RaftPeerId, Long> unconfirmedMillis() {
    Map<RaftPeerId, Long> millis = new HashMap<>();
    for (PacedLogAppender appender : appenders.values()) {
      if (appender.isRunning()) {
        millis.put(appender.getFollowerId(), appender.unconfirmedMillis());
      }
    }
    return millis;
  }

  /** Returns how many heartbeats the latest appenders have sent to all followers. */
  public long heartbeats() {
    return appenders.values().stream().mapToLong(PacedLogAppender::heartbeats).sum();
  }

  /** Returns how often the latest appenders have checked whether a request is due. */
  public long turns() {
    return appenders.values().stream().mapToLong(PacedLogAppender::turns).sum();
  }
}
