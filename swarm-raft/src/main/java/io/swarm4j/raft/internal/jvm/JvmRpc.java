package io.swarm4j.raft.internal.jvm;

import io.swarm4j.raft.internal.ratis.AppendRequests;
import io.swarm4j.raft.internal.ratis.DurableReplies;
import io.swarm4j.raft.internal.ratis.LeaderRequests;
import io.swarm4j.raft.internal.ratis.StaleVoters;
import io.swarm4j.raft.internal.ratis.VotingFloor;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.util.ProtoUtils;

/**
 * Implements Ratis's server-to-server RPC as direct calls between servers in the same JVM.
 *
 * <p>Ratis interrupts its threads when a server's role changes, and such an interrupt must not
 * reach the called server in the middle of its work. Blocking calls therefore run on a separate
 * thread.
 */
final class JvmRpc implements RaftServerRpc, RaftServerAsynchronousProtocol {
  private final JvmServers network;
  private final RaftServer server;
  private final RpcType type;
  private final ThreadFactory threads;

  JvmRpc(JvmServers network, RaftServer server, RpcType type, ThreadFactory threads) {
    this.network = network;
    this.server = server;
    this.type = type;
    this.threads = threads;
  }

  Thread newThread(Runnable work) {
    return threads.newThread(work);
  }

  private interface Call<T> {
    T make() throws IOException;
  }

  private <T> T callOnNewThread(Call<T> call) throws IOException {
    CompletableFuture<T> result = new CompletableFuture<>();
    newThread(
            () -> {
              try {
                result.complete(call.make());
              } catch (IOException | RuntimeException failed) {
                result.completeExceptionally(failed);
              }
            })
        .start();
    try {
      return result.get();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(
          "the thread was interrupted during a call to another manager");
    } catch (ExecutionException failed) {
      throw new IOException(failed.getCause());
    }
  }

  @Override
  public void start() {
    network.join(server.getId().toString(), server);
  }

  @Override
  public void close() {
    network.leave(server.getId().toString(), server);
  }

  private RaftServer peer(RaftRpcRequestProto request) throws IOException {
    String to = request.getReplyId().toStringUtf8();
    RaftServer peer = network.reach(server.getId().toString(), to);
    if (peer == null) {
      throw new IOException("manager " + to + " is unreachable");
    }
    return peer;
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    RaftServer peer = peer(request.getServerRequest());
    return callOnNewThread(() -> peer.appendEntries(request));
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    RaftServer peer = peer(request.getServerRequest());
    return callOnNewThread(() -> {
      RaftServer.Division member = member(peer, request.getServerRequest());
      RequestVoteReplyProto reply = StaleVoters.answer(request, member);
      return reply == null ? peer.requestVote(request) : reply;
    });
  }

  private static RaftServer.Division member(RaftServer peer, RaftRpcRequestProto request)
      throws IOException {
    return peer.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return callOnNewThread(() -> installSnapshotHere(request));
  }

  /**
   * Sends a snapshot chunk to the peer directly on the calling thread, which must not be
   * interrupted.
   */
  InstallSnapshotReplyProto installSnapshotHere(InstallSnapshotRequestProto request)
      throws IOException {
    RaftServer peer = peer(request.getServerRequest());
    RaftServer.Division member = member(peer, request.getServerRequest());
    return LeaderRequests.of(member).snapshot(request, peer, member);
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    RaftServer peer = peer(request.getServerRequest());
    return callOnNewThread(() -> peer.startLeaderElection(request));
  }

  /** Sends entries to the peer directly on the calling thread, which must not be interrupted. */
  @Override
  public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(
      AppendEntriesRequestProto request) throws IOException {
    RaftServer peer = peer(request.getServerRequest());
    RaftServer.Division member = member(peer, request.getServerRequest());
    VotingFloor.learn(request, member);
    return LeaderRequests.of(member)
        .append(request, member, peer::appendEntriesAsync)
        .thenApply(reply -> AppendRequests.acknowledging(request, reply))
        .thenCompose(reply ->
            DurableReplies.isPremature(reply, member)
                ? CompletableFuture.failedFuture(
                    new IOException("manager " + peer.getId() + " is still writing the entries"))
                : CompletableFuture.completedFuture(reply));
  }

  @Override
  public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request)
      throws IOException {
    return peer(request.getServerRequest()).readIndexAsync(request);
  }

  @Override
  public RaftServerAsynchronousProtocol async() {
    return this;
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    // Peers need no registration, because the in-memory network finds every server by id.
  }

  @Override
  public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
    // Does nothing, because the in-process transport has no connection to reestablish.
  }

  /**
   * Returns a placeholder address. Ratis requires an address although this transport opens no port.
   */
  @Override
  public InetSocketAddress getInetSocketAddress() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  @Override
  public RpcType getRpcType() {
    return type;
  }
}
