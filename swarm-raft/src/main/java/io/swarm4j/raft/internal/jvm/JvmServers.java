package io.swarm4j.raft.internal.jvm;

import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Registry of the Ratis servers of one JVM, by identity. Thread-safe. */
public interface JvmServers {

  void join(String id, RaftServer server);

  void leave(String id, RaftServer server);

  /** The server of a member, as another one reaches it; null if it cannot. */
  @Nullable RaftServer reach(String from, String to);
}
