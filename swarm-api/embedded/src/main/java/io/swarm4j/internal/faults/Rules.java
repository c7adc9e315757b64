package io.swarm4j.internal.faults;

import io.swarm4j.internal.faults.Rule.Effect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The rules that are in force, and what follows from them for two peers. Thread-safe. */
final class Rules {
  private final List<Rule> rules = new CopyOnWriteArrayList<>();
  private final List<Runnable> watchers = new CopyOnWriteArrayList<>();

  /** Has {@code watcher} run after each change, on the thread that makes it. */
  void watch(Runnable watcher) {
    watchers.add(watcher);
  }

  void unwatch(Runnable watcher) {
    watchers.remove(watcher);
  }

  void add(List<Rule> more) {
    rules.addAll(more);
    watchers.forEach(Runnable::run);
  }

  void remove(List<Rule> ended) {
    rules.removeAll(ended);
    watchers.forEach(Runnable::run);
  }

  List<Rule> matching(Effect effect, Peer from, Peer to) {
    return rules.isEmpty()
        ? List.of()
        : rules.stream().filter(rule -> rule.effect() == effect && rule.matches(from, to)).toList();
  }

  /** Whether data passes in one direction. */
  boolean passes(Peer from, Peer to) {
    return matching(Effect.SILENCE, from, to).isEmpty();
  }

  /** Whether data passes in both directions, as a handshake needs. */
  boolean connects(Peer one, Peer other) {
    return passes(one, other) && passes(other, one);
  }

  /** Whether a connection is reset; a reset does not cross a partition. */
  boolean resets(Peer one, Peer other) {
    return !matching(Effect.RESET, one, other).isEmpty() && connects(one, other);
  }

  Duration latency(Peer from, Peer to) {
    long nanos = 0;
    for (Rule rule : matching(Effect.LATENCY, from, to)) {
      nanos += rule.amount();
    }
    return Duration.ofNanos(nanos);
  }

  /** Whether the agent or manager of a node gets an answer from that of another, or its own. */
  boolean talk(String node, String other) {
    Peer one = Peer.ofNode(node);
    Peer two = Peer.ofNode(other);
    return connects(one, two) && !resets(one, two);
  }

  /** How long that answer takes. */
  Duration roundTrip(String node, String other) {
    Peer one = Peer.ofNode(node);
    Peer two = Peer.ofNode(other);
    return latency(one, two).plus(latency(two, one));
  }

  /** Whether a manager is up, and can talk to a majority of {@code managers}. */
  boolean hasQuorum(String manager, List<String> managers) {
    return managers.stream().filter(other -> talk(manager, other)).count() > managers.size() / 2;
  }
}
