package io.swarm4j.sim;

import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.runtime.NodeAccess;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.Transaction;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.ReadBarrier;
import io.swarm4j.write.internal.RequestContext;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Connects the public API to one simulated manager. Like a real node, it reads from that manager's
 * replica and forwards writes to the leader.
 */
public record ReplicaBackend(Manager manager, Forwarder forwarder, ReadBarrier reads)
    implements StateAccess, NodeAccess {
  @Override
  public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
    return forwarder.submit(context, request);
  }

  @Override
  public CompletionStage<?> caughtUp() {
    return reads.caughtUp();
  }

  @Override
  public boolean isLed() {
    return manager.isEstablished();
  }

  @Override
  public NodeStreams streams() {
    return manager.dispatcher().streams();
  }

  @Override
  public Map<NodeId, Runtime> runtimes() {
    return Map.of();
  }
}
