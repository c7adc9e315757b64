package io.swarm4j.raft;

import io.swarm4j.raft.internal.jvm.JvmServers;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** The managers of one JVM, by identity: the way they reach each other. Thread-safe. */
public class JvmNetwork {
  private final Map<String, RaftServer> servers = new ConcurrentHashMap<>();
  private final BiPredicate<String, String> carries;

  /** A network without members. */
  public JvmNetwork() {
    this((from, to) -> true);
  }

  /** One in which a call arrives only if {@code carries} says so of its two ends. */
  JvmNetwork(BiPredicate<String, String> carries) {
    this.carries = carries;
  }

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
    return carries.test(from, to) ? servers.get(to) : null;
  }
}
