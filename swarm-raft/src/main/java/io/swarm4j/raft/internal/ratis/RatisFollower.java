package io.swarm4j.raft.internal.ratis;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * An adapter that lets {@link LeaderWatch} compare a Ratis follower's log with those of its peers,
 * and start an election.
 */
public record RatisFollower(
    RaftServer server, Division division, Function<String, Optional<InetSocketAddress>> addresses)
    implements LeaderWatch.Follower {

  @Override
  public Optional<LeaderWatch.Leader> leader() {
    return division.isLeader() || !division.isInGroup()
        ? Optional.empty()
        : division
            .leader()
            .flatMap(id -> addresses.apply(id).map(address -> new LeaderWatch.Leader(id, address)));
  }

  /**
   * Returns the number of followers that should start an election before this follower. Followers
   * with a newer log go first, because only they can win, and ties are broken by id. This ensures
   * that only one follower is a candidate at a time.
   */
  @Override
  public int rank() {
    TermIndex last = division.lastEntry();
    return (int) others().filter(peer -> goesBefore(peer, last)).count();
  }

  /** Returns the ids of all members except this member and the leader. */
  private Stream<RaftPeerId> others() {
    String leader = division.leader().orElse("");
    return division.ratis().getRaftConf().getCurrentPeers().stream()
        .map(RaftPeer::getId)
        .filter(peer -> !peer.equals(server.getId()) && !peer.toString().equals(leader));
  }

  private boolean goesBefore(RaftPeerId peer, @Nullable TermIndex last) {
    if (last == null) {
      return true;
    }
    try {
      RequestVoteReplyProto answer = division.preVote(peer, last);
      int newer = TermIndex.valueOf(answer.getLastEntry()).compareTo(last);
      return newer > 0 || (newer == 0 && peer.toString().compareTo(server.getId().toString()) < 0);
    } catch (IOException | RuntimeException unreachable) {
      return false;
    }
  }

  /**
   * Starts an election by submitting the request that the leader would send to transfer leadership
   * to this member.
   */
  @Override
  public void stand(String leader) throws IOException {
    TermIndex last = division.lastEntry();
    if (last == null) {
      return;
    }
    server.startLeaderElection(
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(division.header(RaftPeerId.valueOf(leader), server.getId()))
            .setLeaderLastEntry(last.toProto())
            .build());
  }
}
