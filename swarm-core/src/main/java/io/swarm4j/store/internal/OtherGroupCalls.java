package io.swarm4j.store.internal;

import io.swarm4j.model.NodeId;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies a dispatcher of workers that call from another Raft group. Nodes use this class because
 * the dispatcher's public methods would stay for ever.
 */
public final class OtherGroupCalls {
  private static volatile @Nullable BiConsumer<Object, NodeId> receiver;

  private OtherGroupCalls() {}

  /** Sets the function that passes a worker to a dispatcher. The dispatcher's class calls this. */
  public static void grant(BiConsumer<Object, NodeId> ofDispatcher) {
    receiver = ofDispatcher;
  }

  /** Reports a call of a worker. This method may be called from any thread. */
  public static void report(Object dispatcher, NodeId worker) {
    Objects.requireNonNull(receiver, "no dispatcher exists yet").accept(dispatcher, worker);
  }
}
