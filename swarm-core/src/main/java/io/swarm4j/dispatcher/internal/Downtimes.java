package io.swarm4j.dispatcher.internal;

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
 * Measures how long each node has been down, on this manager's monotonic clock. Followers measure
 * it too, so a new leader can continue the count without trusting the clock of the previous leader.
 */
final class Downtimes {
  private final Loop loop;
  private final Map<NodeId, Outage> outages = new HashMap<>();

  /**
   * One period in which a node is down.
   *
   * @param stamp the time at which the node went down according to its stored status. It is used
   *     only to distinguish two outages of the same node
   * @param seen the monotonic time at which this manager first saw that the node was down
   */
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

  /**
   * Returns how long a node has been down. If this manager has not seen the outage before, the
   * count starts now.
   */
  Duration of(Node down) {
    return outage(down).seen.until(MonotonicTime.now(loop));
  }

  private Outage outage(Node down) {
    Instant stamp = down.status().since();
    return outages.compute(
        down.id(),
        (_, known) ->
            known != null && known.stamp.equals(stamp)
                ? known
                : new Outage(stamp, MonotonicTime.now(loop)));
  }
}
