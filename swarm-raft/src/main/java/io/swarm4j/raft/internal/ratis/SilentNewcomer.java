package io.swarm4j.raft.internal.ratis;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;

/**
 * Makes the leader give up adding a member that has stopped responding. Each log appender has its
 * own instance, and calls it on its own thread.
 *
 * <p>Ratis checks the progress of a new member only when that member acknowledges entries, or when
 * nothing has been replicated for an election timeout. While clients write, the addition of a dead
 * member would therefore never end, and would block every later change of the voters.
 */
public final class SilentNewcomer {
  private final LeaderState leader;
  private final long limitMillis;

  /** Ratis backdates the last response of a new follower, so its silence counts from this time. */
  private final Timestamp began = Timestamp.currentTime();

  public SilentNewcomer(RaftServer.Division division, LeaderState leader) {
    this.leader = leader;
    TimeDuration staging =
        RaftServerConfigKeys.stagingTimeout(division.getRaftServer().getProperties());
    this.limitMillis =
        staging.add(division.properties().maxRpcTimeout()).toLong(TimeUnit.MILLISECONDS);
  }

  /** Lets Ratis check its timeout if the follower is still being added, and has been silent. */
  public void check(FollowerInfo follower) {
    if (leader.isFollowerBootstrapping(follower)
        && began.elapsedTimeMs() > limitMillis
        && follower.getLastRpcResponseTime().elapsedTimeMs() > limitMillis) {
      // For a member that is being added, this call only schedules the check of its progress.
      leader.onFollowerSuccessAppendEntries(follower);
    }
  }
}
