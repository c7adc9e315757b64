package io.swarm4j.sim;

import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The network between the machines of a simulated swarm, which are identified by name. It can
 * delay, lose, duplicate and reorder messages, and can cut a connection in one or both directions.
 * This class is not thread-safe.
 */
public final class SimulatedNetwork {
  private static final Duration RETRANSMISSION = Duration.ofMillis(200);

  private final VirtualTime time;
  private final Loop loop;
  private final Chance chance;
  private final Map<Line, NetworkConditions> special = new HashMap<>();
  private final Set<Line> cut = new HashSet<>();
  private final Set<String> mute = new HashSet<>();
  private final Set<String> deaf = new HashSet<>();
  private final List<Runnable> listeners = new ArrayList<>();
  private NetworkConditions standard = NetworkConditions.LAN;

  private record Line(String from, String to) {}

  SimulatedNetwork(VirtualTime time) {
    this.time = time;
    this.loop = time.newLoop("network");
    this.chance = time.newChance();
  }

  /**
   * Sets the conditions for all pairs of machines that have none of their own. The default is
   * {@link NetworkConditions#LAN}.
   */
  public void conditions(NetworkConditions conditions) {
    standard = conditions;
  }

  /**
   * Sets the conditions for messages from one machine to another. The opposite direction is not
   * affected.
   */
  public void conditions(String from, String to, NetworkConditions conditions) {
    special.put(new Line(from, to), conditions);
  }

  /** Drops all messages from one machine to another. The opposite direction is not affected. */
  public void cut(String from, String to) {
    change(cut.add(new Line(from, to)));
  }

  /** Reverses {@link #cut} for messages from one machine to another. */
  public void mend(String from, String to) {
    change(cut.remove(new Line(from, to)));
  }

  /** Drops all messages that a machine sends to other machines. */
  public void mute(String machine) {
    change(mute.add(machine));
  }

  /** Drops all messages that other machines send to a machine. */
  public void deafen(String machine) {
    change(deaf.add(machine));
  }

  /** Reverses {@link #mute} and {@link #deafen} for a machine. */
  @SuppressWarnings("ShortCircuitBoolean") // Every operand must be evaluated.
  public void reconnect(String machine) {
    change(mute.remove(machine) | deaf.remove(machine));
  }

  /** Drops all messages between two groups of machines, in both directions. */
  public void partition(List<String> some, List<String> others) {
    forPairs(some, others, cut::add);
  }

  /** Reverses {@link #partition} for two groups of machines. */
  public void rejoin(List<String> some, List<String> others) {
    forPairs(some, others, cut::remove);
  }

  private void forPairs(
      List<String> some, List<String> others, java.util.function.Predicate<Line> action) {
    boolean changed = false;
    for (String one : some) {
      for (String other : others) {
        if (!one.equals(other)) {
          changed |= action.test(new Line(one, other));
          changed |= action.test(new Line(other, one));
        }
      }
    }
    change(changed);
  }

  /** Restores all connections, and resets all conditions to {@link NetworkConditions#LAN}. */
  public void heal() {
    boolean changed = !(cut.isEmpty() && mute.isEmpty() && deaf.isEmpty());
    cut.clear();
    mute.clear();
    deaf.clear();
    special.clear();
    standard = NetworkConditions.LAN;
    change(changed);
  }

  private void change(boolean changed) {
    if (changed) {
      listeners.forEach(Runnable::run);
    }
  }

  /** Registers a listener that is called whenever a connection is cut or restored. */
  void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /**
   * Returns whether the path from one machine to another is open. A message on an open path can
   * still be lost at random.
   */
  public boolean reaches(String from, String to) {
    if (from.equals(to)) {
      return true;
    }
    boolean whole = cut.isEmpty() && mute.isEmpty() && deaf.isEmpty();
    return whole || !(mute.contains(from) || deaf.contains(to) || cut.contains(new Line(from, to)));
  }

  /** Returns whether the path between two machines is open in both directions. */
  boolean connects(String one, String other) {
    return reaches(one, other) && reaches(other, one);
  }

  /** Returns a random latency for one message from one machine to another. */
  Duration latency(String from, String to) {
    if (from.equals(to)) {
      return Duration.ZERO;
    }
    NetworkConditions now = on(from, to);
    return chance.between(now.leastLatency(), now.mostLatency());
  }

  /**
   * Returns a random latency for a message that is retransmitted after each loss until it arrives.
   */
  Duration reliableLatency(String from, String to) {
    Duration latency = latency(from, to);
    double loss = from.equals(to) ? 0 : Math.min(0.9, on(from, to).loss());
    while (loss > 0 && chance.withProbability(loss)) {
      latency = latency.plus(RETRANSMISSION);
    }
    return latency;
  }

  private NetworkConditions on(String from, String to) {
    return special.isEmpty() ? standard : special.getOrDefault(new Line(from, to), standard);
  }

  /**
   * Opens a one-way channel. Its messages arrive in order, unless the network conditions reorder
   * them.
   */
  Channel channel(String from, String to) {
    return new Channel(from, to);
  }

  /** One direction of a connection between two machines. */
  final class Channel {
    private final String from;
    private final String to;
    private Duration last = Duration.ZERO;

    private Channel(String from, String to) {
      this.from = from;
      this.to = to;
    }

    /**
     * Sends a message by scheduling {@code delivery} for its arrival time. The action does not run
     * if the message is lost, and runs twice if it is duplicated.
     */
    void send(Runnable delivery) {
      if (!reaches(from, to)) {
        return;
      }
      NetworkConditions now = on(from, to);
      if (now.loss() > 0 && chance.withProbability(now.loss())) {
        return;
      }
      deliver(now, delivery);
      if (now.duplication() > 0 && chance.withProbability(now.duplication())) {
        deliver(now, delivery);
      }
    }

    private void deliver(NetworkConditions now, Runnable delivery) {
      Duration latency =
          from.equals(to) ? Duration.ZERO : chance.between(now.leastLatency(), now.mostLatency());
      Duration at = time.elapsed().plus(latency);
      boolean inOrder = now.reordering() == 0 || !chance.withProbability(now.reordering());
      if (inOrder) {
        if (at.compareTo(last) < 0) {
          at = last;
        }
        last = at;
      }
      loop.schedule(at.minus(time.elapsed()), delivery);
    }
  }
}
