package io.swarm4j.raft.internal.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Provides access to a Raft member's role, log position and peers. Ratis uses the term division for
 * a server's membership in one Raft group. This record has no state of its own, and reads from
 * Ratis on the caller's thread.
 *
 * @param requests the object {@code ratis}, cast to the interface through which it accepts client
 *     requests. Calling this interface processes a request on the caller's thread, whereas calling
 *     the Ratis server would first pass the request to another thread
 */
public record Division(RaftServer.Division ratis, RaftClientAsynchronousProtocol requests) {

  /**
   * The duration to report when asked how long ago the Raft leader was last confirmed, if it has
   * never been confirmed. The value is longer than any lease.
   */
  public static final Duration NEVER = Duration.ofDays(1);

  public static Division of(RaftServer.Division ratis) {
    if (ratis instanceof RaftClientAsynchronousProtocol requests) {
      return new Division(ratis, requests);
    }
    throw new IllegalStateException(
        ratis.getClass() + " does not implement RaftClientAsynchronousProtocol");
  }

  public boolean isLeader() {
    return ratis.getInfo().isLeader();
  }

  /**
   * Returns whether this member is a voter in its newest known configuration. A member that is
   * being added or removed does not count, because the next leader may undo that change.
   */
  public boolean isInGroup() {
    RaftConfiguration voters = ratis.getRaftConf();
    return isAmong(voters.getCurrentPeers())
        && (voters.getPreviousPeers().isEmpty() || isAmong(voters.getPreviousPeers()));
  }

  private boolean isAmong(Collection<RaftPeer> peers) {
    return peers.stream().anyMatch(peer -> peer.getId().equals(ratis.getId()));
  }

  /** Returns the member's lifecycle state, such as running, closing or closed. */
  public LifeCycle.State state() {
    return ratis.getInfo().getLifeCycleState();
  }

  /**
   * Returns the term and index of the last log entry, or of the snapshot if the log is empty.
   * Returns null if there is neither.
   */
  @Nullable TermIndex lastEntry() {
    TermIndex last = ratis.getRaftLog().getLastEntryTermIndex();
    SnapshotInfo snapshot = ratis.getStateMachine().getLatestSnapshot();
    return last != null || snapshot == null ? last : snapshot.getTermIndex();
  }

  /**
   * Sends a blocking pre-vote request to a peer, for a log that ends at {@code last}. The reply
   * contains the peer's term and last entry. A pre-vote changes neither the peer's term nor its
   * vote.
   */
  RequestVoteReplyProto preVote(RaftPeerId peer, TermIndex last) throws IOException {
    return ratis
        .getRaftServer()
        .getServerRpc()
        .requestVote(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(header(ratis.getId(), peer))
                .setCandidateTerm(ratis.getInfo().getCurrentTerm())
                .setCandidateLastEntry(last.toProto())
                .setPreVote(true)
                .build());
  }

  /** Builds the header of an RPC request between two members of this group. */
  RaftRpcRequestProto header(RaftPeerId from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder().setId(ratis.getMemberId().getGroupId().toByteString()))
        .build();
  }

  /** Returns the index of the oldest entry that is still in the log. */
  public long firstIndex() {
    return ratis.getRaftLog().getStartIndex();
  }

  /** Returns the index of the last entry that this member knows to be committed. */
  public long lastCommitted() {
    return ratis.getRaftLog().getLastCommittedIndex();
  }

  public Optional<String> leader() {
    return Optional.ofNullable(ratis.getInfo().getLeaderId()).map(RaftPeerId::toString);
  }

  /** Returns the ids of the current members, sorted. */
  public List<String> members() {
    return ratis.getRaftConf().getCurrentPeers().stream()
        .map(RaftPeer::getId)
        .map(RaftPeerId::toString)
        .sorted()
        .toList();
  }

  /**
   * Returns the time since a majority of the Raft group last acknowledged this member as the leader
   * of its term. During a membership change, both the old and the new members must have such a
   * majority.
   *
   * <p>The time counts from when the leader sent the acknowledged entries or heartbeat, not from
   * when the reply arrived. A reply may have been delayed while this process was suspended.
   */
  public Duration unconfirmedFor(Map<RaftPeerId, Long> millisOfFollowers) {
    Map<RaftPeerId, Long> millis = new HashMap<>(millisOfFollowers);
    if (isLeader()) {
      millis.put(ratis.getId(), 0L);
    }
    RaftConfiguration members = ratis.getRaftConf();
    return Duration.ofMillis(
        Math.max(
            ofMajority(members.getCurrentPeers(), millis),
            ofMajority(members.getPreviousPeers(), millis)));
  }

  private static long ofMajority(Collection<RaftPeer> members, Map<RaftPeerId, Long> millis) {
    return members.stream()
        .mapToLong(member -> millis.getOrDefault(member.getId(), NEVER.toMillis()))
        .sorted()
        .skip(members.size() / 2)
        .findFirst()
        .orElse(0);
  }

  /**
   * Returns the ids of this member and of the members from which it has received a message within
   * the last {@code millis} milliseconds.
   */
  public Set<String> reachableMembers(long millis) {
    Set<String> heard = new TreeSet<>();
    heard.add(ratis.getId().toString());
    RoleInfoProto role = ratis.getInfo().getRoleInfoProto();
    if (role.hasLeaderInfo()) {
      heard.addAll(
          role.getLeaderInfo().getFollowerInfoList().stream()
              .filter(follower -> follower.getLastRpcElapsedTimeMs() <= millis)
              .map(follower -> follower.getId().getId().toStringUtf8())
              .collect(Collectors.toSet()));
    } else if (role.hasFollowerInfo()
        && role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs() <= millis) {
      leader().ifPresent(heard::add);
    }
    return heard;
  }
}
