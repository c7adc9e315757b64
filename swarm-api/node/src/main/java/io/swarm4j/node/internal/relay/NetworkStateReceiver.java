package io.swarm4j.node.internal.relay;

import io.swarm4j.model.StoreObject;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.Reachable;
import io.swarm4j.store.FollowedState;
import java.util.ArrayList;
import java.util.List;

/** Applies on a worker what {@link NetworkStatePublisher} sends. Not thread-safe. */
public final class NetworkStateReceiver {
  private final FollowedState state;
  private final List<StoreObject> parts = new ArrayList<>();
  private long revisionOfParts;

  public NetworkStateReceiver(FollowedState state) {
    this.state = state;
  }

  public void hear(Reachable news) {
    if (!news.whole()) {
      state.change(news.revision(), news.puts(), news.deletes());
      return;
    }
    if (news.revision() != revisionOfParts) {
      parts.clear(); // of a manager that was interrupted
      revisionOfParts = news.revision();
    }
    parts.addAll(news.puts());
    if (!news.more()) {
      state.restart(news.revision(), parts);
      parts.clear();
    }
  }
}
