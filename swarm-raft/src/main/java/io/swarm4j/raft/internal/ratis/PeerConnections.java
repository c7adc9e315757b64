package io.swarm4j.raft.internal.ratis;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadRequestTypeProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;

/**
 * An adapter that lets {@link OpenConnections} use and reset a Ratis server's connections to its
 * peers.
 *
 * @param known supplies the ids of all members with an address, including those that are joining
 */
public record PeerConnections(
    RaftServer server, RaftGroupId group, Division division, Supplier<Set<String>> known)
    implements OpenConnections.Connections {

  @Override
  public List<String> voters() {
    if (division.isLeader()) {
      return List.of();
    }
    String leader = division.leader().orElse("");
    return division.ratis().getRaftConf().getCurrentPeers().stream()
        .map(RaftPeer::getId)
        .filter(id -> !id.equals(server.getId()))
        .map(RaftPeerId::toString)
        .filter(id -> !id.equals(leader))
        .toList();
  }

  @Override
  public List<String> unusable() {
    return known.get().stream().filter(this::hasPanicked).toList();
  }

  private boolean hasPanicked(String member) {
    RaftPeerId peer = RaftPeerId.valueOf(member);
    if (peer.equals(server.getId())
        || !(server.getServerRpc() instanceof RaftServerRpcWithProxy<?, ?> rpc)) {
      return false;
    }
    RatisInternals ratis = RatisInternals.resolve();
    try {
      Object client = rpc.getProxies().getProxy(peer);
      for (Field field :
          Objects.requireNonNullElse(ratis.shortages.channelsOfPeer, List.<Field>of())) {
        Object channel = field.get(client);
        if (channel != null && ratis.hasPanicked(channel)) {
          return true;
        }
      }
      return false;
    } catch (IOException | IllegalAccessException | RuntimeException closedOrNotRegisteredYet) {
      return false;
    }
  }

  /**
   * Keeps the connection to a member open by sending a ReadIndex request. The request is cheap for
   * a follower, because only a leader processes it.
   */
  @Override
  public CompletionStage<?> touch(String member) {
    try {
      return server
          .getServerRpc()
          .async()
          .readIndexAsync(readIndexRequest(RaftPeerId.valueOf(member)));
    } catch (IOException | RuntimeException unreachable) {
      return CompletableFuture.failedFuture(unreachable);
    }
  }

  @Override
  public void drop(String member, Throwable why) {
    server.getServerRpc().handleException(RaftPeerId.valueOf(member), new IOException(why), true);
  }

  /**
   * Builds the ReadIndex request that probes the connection to a peer. A follower does not process
   * the request, but it must still be fully valid. The peer may have become the leader without this
   * member knowing it.
   */
  private ReadIndexRequestProto readIndexRequest(RaftPeerId peer) {
    RaftRpcRequestProto toPeer =
        RaftRpcRequestProto.newBuilder()
            .setReplyId(peer.toByteString())
            .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()))
            .build();
    return ReadIndexRequestProto.newBuilder()
        .setServerRequest(toPeer.toBuilder().setRequestorId(server.getId().toByteString()))
        .setClientRequest(
            RaftClientRequestProto.newBuilder()
                .setRpcRequest(
                    toPeer.toBuilder().setRequestorId(ClientId.emptyClientId().toByteString()))
                .setRead(ReadRequestTypeProto.getDefaultInstance()))
        .build();
  }
}
