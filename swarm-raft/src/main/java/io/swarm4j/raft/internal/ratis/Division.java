package io.swarm4j.raft.internal.ratis;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * A Raft member's role, log position and peers. Ratis calls a server's membership in one group a
 * division.
 *
 * @param requests the same object: it takes requests on the caller's thread, where the server hands
 *     them to another first
 */
public record Division(RaftServer.Division ratis, RaftClientAsynchronousProtocol requests) {

  public static Division of(RaftServer.Division ratis) {
    if (ratis instanceof RaftClientAsynchronousProtocol requests) {
      return new Division(ratis, requests);
    }
    throw new IllegalStateException(ratis.getClass() + " takes no requests");
  }

  public boolean isLeader() {
    return ratis.getInfo().isLeader();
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
