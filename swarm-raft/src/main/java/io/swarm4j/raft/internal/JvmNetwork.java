package io.swarm4j.raft.internal;

import io.swarm4j.raft.internal.jvm.JvmServers;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory network through which the managers in one JVM reach each other by id. This class is
 * thread-safe.
 */
public class JvmNetwork {
  private final Map<String, RaftServer> servers = new ConcurrentHashMap<>();
  private final BiPredicate<String, String> carries;

  /** Creates a network without members. */
  public JvmNetwork() {
    this((_, _) -> true);
  }

  /**
   * Creates a network that delivers a call only if {@code carries} accepts the ids of its sender
   * and receiver.
   */
  JvmNetwork(BiPredicate<String, String> carries) {
    this.carries = carries;
  }

  /** Returns the interface through which the in-process transport uses this network. */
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

  /**
   * Returns the server of member {@code to}, or null if it is not running or is unreachable from
   * member {@code from}.
   */
  @Nullable RaftServer reach(String from, String to) {
    return carries.test(from, to) ? servers.get(to) : null;
  }
}
