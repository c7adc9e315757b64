package io.swarm4j.raft.internal;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.server.RaftServer;

/** An in-JVM network in which members can be partitioned from the group. */
final class TestNetwork extends JvmNetwork {
  private final Set<String> cut = ConcurrentHashMap.newKeySet();

  private final Map<String, CompletableFuture<Void>> stalled = new ConcurrentHashMap<>();

  /** Makes each call to the member hang until {@link #heal} is called. */
  void stall(String id) {
    stalled.put(id, new CompletableFuture<>());
  }

  void cut(String id) {
    cut.add(id);
  }

  void heal() {
    cut.clear();
    stalled.values().forEach(calls -> calls.complete(null));
  }

  boolean isCut(String id) {
    return cut.contains(id);
  }

  @Override
  RaftServer reach(String from, String to) {
    stalled.getOrDefault(to, CompletableFuture.completedFuture(null)).join();
    return cut.contains(from) || cut.contains(to) ? null : super.reach(from, to);
  }
}
