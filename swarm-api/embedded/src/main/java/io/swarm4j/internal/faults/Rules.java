package io.swarm4j.internal.faults;

import io.swarm4j.internal.faults.TrafficRule.Effect;
import io.swarm4j.os.internal.Closeables;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The table of active fault rules. It answers how these rules affect the traffic between two peers.
 * Thread-safe.
 */
final class Rules {
  private final List<TrafficRule> rules = new CopyOnWriteArrayList<>();
  private final List<Runnable> watchers = new CopyOnWriteArrayList<>();

  /**
   * Registers a listener that runs after each change of the rules, on the thread that makes the
   * change.
   */
  void watch(Runnable watcher) {
    watchers.add(watcher);
  }

  void unwatch(Runnable watcher) {
    watchers.remove(watcher);
  }

  /** Adds rules. If a listener throws because it cannot apply them, they are removed again. */
  void add(List<TrafficRule> more) {
    rules.addAll(more);
    try {
      watchers.forEach(Runnable::run);
    } catch (RuntimeException refused) {
      Closeables.undoAfter(refused, () -> remove(more));
      throw refused;
    }
  }

  void remove(List<TrafficRule> ended) {
    rules.removeAll(ended);
    watchers.forEach(Runnable::run);
  }

  List<TrafficRule> matching(Effect effect, Peer from, Peer to) {
    return rules.isEmpty()
        ? List.of()
        : rules.stream().filter(rule -> rule.effect() == effect && rule.applies(from, to)).toList();
  }

  /** Returns whether any rule matches the traffic between two peers, in either direction. */
  boolean concern(Peer one, Peer other) {
    return rules.stream().anyMatch(rule -> rule.matches(one, other) || rule.matches(other, one));
  }

  /**
   * Returns whether a rule blocks either direction between two peers. Unlike {@link #connects},
   * this method does not count the rule as applied.
   */
  boolean separates(Peer one, Peer other) {
    return rules.stream()
        .filter(rule -> rule.effect() == Effect.SILENCE)
        .anyMatch(rule -> rule.matches(one, other) || rule.matches(other, one));
  }

  /** Returns whether any rule resets connections. */
  boolean mayReset() {
    return rules.stream().anyMatch(rule -> rule.effect() == Effect.RESET);
  }

  /** Returns whether data can travel from {@code from} to {@code to}. */
  boolean passes(Peer from, Peer to) {
    return matching(Effect.SILENCE, from, to).isEmpty();
  }

  /**
   * Returns whether data can travel in both directions between two peers, as a TCP handshake
   * requires.
   */
  boolean connects(Peer one, Peer other) {
    return passes(one, other) && passes(other, one);
  }

  /**
   * Returns whether connections between two peers are reset. A reset has no effect while a
   * partition separates the peers.
   */
  boolean resets(Peer one, Peer other) {
    return !matching(Effect.RESET, one, other).isEmpty() && connects(one, other);
  }

  Duration latency(Peer from, Peer to) {
    long nanos = 0;
    for (TrafficRule rule : matching(Effect.LATENCY, from, to)) {
      nanos += rule.amount();
    }
    return Duration.ofNanos(nanos);
  }

  /**
   * Returns whether the injected faults allow two nodes to exchange messages between their agents
   * or managers. If both arguments name the same node, the result is true unless a fault has
   * stopped or frozen that node.
   */
  boolean canCommunicate(String node, String other) {
    Peer one = Peer.ofNode(node);
    Peer two = Peer.ofNode(other);
    return connects(one, two) && !resets(one, two);
  }

  /** Returns the injected round-trip latency between two nodes. */
  Duration roundTrip(String node, String other) {
    Peer one = Peer.ofNode(node);
    Peer two = Peer.ofNode(other);
    return latency(one, two).plus(latency(two, one));
  }

  /**
   * Returns whether the manager is running and can exchange messages with a majority of {@code
   * managers}, including itself.
   */
  boolean hasQuorum(String manager, List<String> managers) {
    return managers.stream().filter(other -> canCommunicate(manager, other)).count()
        > managers.size() / 2;
  }
}
