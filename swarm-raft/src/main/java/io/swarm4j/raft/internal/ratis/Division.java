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
 * A Raft member's role, log position and peers. Ratis calls a server's membership in one group a
 * division.
 *
 * @param requests the same object: it takes requests on the caller's thread, where the server hands
 *     them to another first
 */
public record Division(RaftServer.Division ratis, RaftClientAsynchronousProtocol requests) {

  /** For how long a member is unconfirmed that does not lead: longer than every lease. */
  public static final Duration NEVER = Duration.ofDays(1);

  public static Division of(RaftServer.Division ratis) {
    if (ratis instanceof RaftClientAsynchronousProtocol requests) {
      return new Division(ratis, requests);
    }
    throw new IllegalStateException(ratis.getClass() + " takes no requests");
  }

  public boolean isLeader() {
    return ratis.getInfo().isLeader();
  }

  /** Whether this member is in the newest configuration that it has, or in the one before. */
  public boolean isInGroup() {
    return ratis.getRaftConf().getPeer(ratis.getId()) != null;
  }

  /** Whether it runs, is closing or is closed. */
  public LifeCycle.State state() {
    return ratis.getInfo().getLifeCycleState();
  }

  /** The last entry of the log or, if a snapshot has them all, of that; null if there is none. */
  @Nullable TermIndex lastEntry() {
    TermIndex last = ratis.getRaftLog().getLastEntryTermIndex();
    SnapshotInfo snapshot = ratis.getStateMachine().getLatestSnapshot();
    return last != null || snapshot == null ? last : snapshot.getTermIndex();
  }

  /**
   * Asks a peer whether it would vote for a log that ends there. The answer has the peer's term and
   * last entry, and changes neither its term nor its vote. Blocks.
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

  /** The header of a request within this group. */
  RaftRpcRequestProto header(RaftPeerId from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder().setId(ratis.getMemberId().getGroupId().toByteString()))
        .build();
  }

  /** The first entry that is still in the log. */
  public long firstIndex() {
    return ratis.getRaftLog().getStartIndex();
  }

  /** The last entry that this member knows to be committed. */
  public long lastCommitted() {
    return ratis.getRaftLog().getLastCommittedIndex();
  }

  public Optional<String> leader() {
    return Optional.ofNullable(ratis.getInfo().getLeaderId()).map(RaftPeerId::toString);
  }

  /** Identities of the members, in order. */
  public List<String> members() {
    return ratis.getRaftConf().getCurrentPeers().stream()
        .map(RaftPeer::getId)
        .map(RaftPeerId::toString)
        .sorted()
        .toList();
  }

  /**
   * How long ago this leader sent the latest entries or heartbeat that a majority has answered in
   * its term; during a change of members, a majority of the former ones too. What counts is the
   * time of the request: an answer may have waited while this process was suspended.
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

  /** This member, and those that it has heard of within that time. */
  public Set<String> inReach(long millis) {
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
