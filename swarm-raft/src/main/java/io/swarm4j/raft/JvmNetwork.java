package io.swarm4j.raft;

import io.swarm4j.raft.internal.jvm.JvmServers;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** The managers of one JVM, by identity: the way they reach each other. Thread-safe. */
public class JvmNetwork {
  private final Map<String, RaftServer> servers = new ConcurrentHashMap<>();

  /** A network without members. */
  public JvmNetwork() {}

  /** The network as the transport uses it. */
  JvmServers registry() {
    return new JvmServers() {
      @Override
      public void join(String id, RaftServer server) {
        servers.put(id, server);
      }

      @Override
      public void leave(String id, RaftServer server) {
        JvmNetwork.this.leave(id, server);
      }

      @Override
      public @Nullable RaftServer reach(String from, String to) {
        return JvmNetwork.this.reach(from, to);
      }
    };
  }

  void leave(String id, RaftServer server) {
    servers.remove(id, server);
  }

  /** The server of a member, as another one reaches it; null if it can not. */
  @Nullable RaftServer reach(String from, String to) {
    return servers.get(to);
  }
}
