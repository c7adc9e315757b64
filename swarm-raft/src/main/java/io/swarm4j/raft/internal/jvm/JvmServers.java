package io.swarm4j.raft.internal.jvm;

import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** A registry of the Ratis servers in one JVM, by member id. Implementations are thread-safe. */
public interface JvmServers {

  void join(String id, RaftServer server);

  void leave(String id, RaftServer server);

  /**
   * Returns the server of member {@code to}, or null if it is not running or is unreachable from
   * member {@code from}.
   */
  @Nullable RaftServer reach(String from, String to);
}
