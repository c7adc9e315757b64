package io.swarm4j.dispatcher;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * For how long this manager has known each node to be down, whether it leads or follows. A new
 * leader thus continues the count without trusting the clock of the former.
 */
final class Downtimes {
  private final Loop loop;
  private final Map<NodeId, Outage> outages = new HashMap<>();

  /** The stamp only tells one outage of a node from the next. */
  private record Outage(Instant stamp, MonotonicTime seen) {}

  Downtimes(Loop loop) {
    this.loop = loop;
  }

  void committed(Commit commit) {
    for (Change change : commit.changes()) {
      if (change.after() instanceof Node node && node.status().state() == NodeState.DOWN) {
        outage(node);
      } else if (change.before() instanceof Node node) {
        outages.remove(node.id());
      }
    }
  }

  /** The downtime of a node that is down; it begins now if this manager has not seen it yet. */
  Duration of(Node down) {
    return outage(down).seen.until(MonotonicTime.now(loop));
  }

  private Outage outage(Node down) {
    Instant stamp = down.status().since();
    return outages.compute(
        down.id(),
        (id, known) ->
            known != null && known.stamp.equals(stamp)
                ? known
                : new Outage(stamp, MonotonicTime.now(loop)));
  }
}
