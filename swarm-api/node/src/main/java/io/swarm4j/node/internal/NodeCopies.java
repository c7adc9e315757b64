package io.swarm4j.node.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the processes that a manager has refused because another process had their node's
 * session.
 *
 * <p>A refused process may be the successor of a crashed process whose session has not timed out
 * yet. It is certainly a <em>copy</em> only if the session's holder sends a message after the
 * refusal. This class is thread-safe.
 */
final class NodeCopies {
  /** How long a refusal is remembered. A refused process retries much more often. */
  private static final Duration MEMORY = Duration.ofSeconds(30);

  /** The time in which the last messages of a crashed process may still arrive. */
  private static final Duration IN_FLIGHT = Duration.ofSeconds(1);

  private static final int MAX_REFUSALS = 1000;

  private record Applicant(NodeId node, String incarnation) {}

  private record Refusal(
      String address, MonotonicTime first, MonotonicTime latest, boolean isCopy) {}

  private final Loop clock;
  private final Map<Applicant, Refusal> refusals = new ConcurrentHashMap<>();

  NodeCopies(Loop clock) {
    this.clock = clock;
  }

  /** Records a refusal, and returns whether it is the first one for that process. */
  boolean refused(NodeId node, String incarnation, String address, boolean isCopy) {
    MonotonicTime now = MonotonicTime.now(clock);
    Applicant process = new Applicant(node, incarnation);
    Refusal earlier = refusals.get(process);
    if (earlier != null || refusals.size() < MAX_REFUSALS) {
      refusals.put(
          process, new Refusal(address, earlier == null ? now : earlier.first(), now, isCopy));
    }
    return earlier == null;
  }

  /** Records that a process with a session has sent a message. */
  void recordMessage(NodeId node, String incarnation) {
    if (!refusals.isEmpty()) {
      MonotonicTime now = MonotonicTime.now(clock);
      refusals.remove(new Applicant(node, incarnation));
      refusals.replaceAll((process, refusal) ->
          process.node().equals(node) && refusal.first().plus(IN_FLIGHT).isBefore(now)
              ? new Refusal(refusal.address(), refusal.first(), refusal.latest(), true)
              : refusal);
    }
  }

  boolean isCopy(NodeId node, String incarnation) {
    Refusal refusal = refusals.get(new Applicant(node, incarnation));
    return refusal != null && refusal.isCopy();
  }

  /** Returns a warning for each copy that keeps trying to connect, and forgets the others. */
  List<String> warnings(View view) {
    refusals
        .values()
        .removeIf(refusal -> refusal.latest().plus(MEMORY).isBefore(MonotonicTime.now(clock)));
    return refusals.entrySet().stream()
        .filter(each -> each.getValue().isCopy())
        .map(each -> {
          Node node = view.node(each.getKey().node());
          return "a copy of node "
              + (node == null ? each.getKey().node() : node.hostname())
              + " at "
              + each.getValue().address()
              + " keeps trying to connect; stop the copy, move its data directory aside, and let it join as a new node";
        })
        .distinct()
        .sorted()
        .toList();
  }
}
