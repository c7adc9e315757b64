package io.swarm4j.raft.internal.jvm;

import java.util.concurrent.ThreadFactory;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** The RPC type of the in-process transport, which Ratis loads by its class name. */
public final class JvmRpcType implements RpcType {
  /** Name of the Ratis parameter that holds the {@link JvmServers}. */
  public static final String NETWORK = "swarm4j.network";

  /** Name of the Ratis parameter that holds the transport's thread factory. */
  public static final String THREADS = "swarm4j.threads";

  public JvmRpcType() {}

  @Override
  public String name() {
    return JvmRpcType.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    JvmServers network = parameters.get(NETWORK, JvmServers.class);
    ThreadFactory threads = parameters.get(THREADS, ThreadFactory.class);
    return new ServerFactory() {
      @Override
      public RaftServerRpc newRaftServerRpc(RaftServer server) {
        return new JvmRpc(network, server, JvmRpcType.this, threads);
      }

      @Override
      public LogAppender newLogAppender(
          RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        if (division.getRaftServer().getServerRpc() instanceof JvmRpc rpc) {
          return new JvmAppender(division, leader, follower, rpc);
        }
        throw new IllegalStateException(
            "the server does not use the in-process transport: " + division);
      }

      @Override
      public RpcType getRpcType() {
        return JvmRpcType.this;
      }
    };
  }
}
