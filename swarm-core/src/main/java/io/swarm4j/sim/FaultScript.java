package io.swarm4j.sim;

import io.swarm4j.store.View;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Faults that come to a simulated swarm by themselves: at a time, for a while, or after something
 * has happened. Not thread-safe.
 */
public final class FaultScript {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final SimulatedCluster cluster;
  private final List<Timer> timers = new ArrayList<>();

  FaultScript(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Lets a fault begin now. */
  public FaultScript now(InjectedFault fault) {
    fault.begin(cluster);
    return this;
  }

  /** Lets a fault begin once {@code delay} has passed from now. */
  public FaultScript at(Duration delay, InjectedFault fault) {
    later(delay, () -> fault.begin(cluster));
    return this;
  }

  /** Lets a fault last from one moment to another, both counted from now. */
  public FaultScript during(Duration from, Duration to, InjectedFault fault) {
    later(from, () -> fault.begin(cluster));
    later(to, () -> fault.end(cluster));
    return this;
  }

  /** Lets a fault begin as soon as the committed state satisfies a condition. */
  public FaultScript after(Predicate<View> condition, InjectedFault fault) {
    if (condition.test(cluster.view())) {
      later(Duration.ZERO, () -> fault.begin(cluster));
    } else {
      later(POLL_INTERVAL, () -> after(condition, fault));
    }
    return this;
  }

  /** Lets a fault begin with a probability each time that {@code period} has passed. */
  public FaultScript withProbability(double probability, Duration period, InjectedFault fault) {
    InjectedFault possible = fault.withProbability(probability);
    later(
        period,
        () -> {
          possible.begin(cluster);
          withProbability(probability, period, fault);
        });
    return this;
  }

  /**
   * Lets faults come and go for a while, drawn from the swarm's seed: machines that fail, lines
   * that are cut, disks, clocks and runtimes that go wrong.
   *
   * @param span time during which faults begin and end
   * @param count how many
   */
  public FaultScript random(Duration span, int count) {
    for (int i = 0; i < count; i++) {
      InjectedFault fault = RandomFaults.draw(cluster.chance(), cluster.machines());
      Duration from = cluster.chance().between(Duration.ZERO, span);
      during(from, cluster.chance().between(from, span), fault);
    }
    return this;
  }

  /**
   * Lets a fault begin now.
   *
   * @deprecated use {@link InjectedFault}
   */
  @Deprecated
  public FaultScript now(Fault fault) {
    return now((InjectedFault) fault);
  }

  /**
   * Lets a fault begin once {@code delay} has passed from now.
   *
   * @deprecated use {@link InjectedFault}
   */
  @Deprecated
  public FaultScript at(Duration delay, Fault fault) {
    return at(delay, (InjectedFault) fault);
  }

  /**
   * Lets a fault last from one moment to another.
   *
   * @deprecated use {@link InjectedFault}
   */
  @Deprecated
  public FaultScript during(Duration from, Duration to, Fault fault) {
    return during(from, to, (InjectedFault) fault);
  }

  /**
   * Lets a fault begin as soon as a condition holds.
   *
   * @deprecated use {@link InjectedFault}
   */
  @Deprecated
  public FaultScript after(Predicate<View> condition, Fault fault) {
    return after(condition, (InjectedFault) fault);
  }

  /**
   * Lets a fault begin with a probability each time that {@code period} has passed.
   *
   * @deprecated use {@link InjectedFault}
   */
  @Deprecated
  public FaultScript withProbability(double probability, Duration period, Fault fault) {
    return withProbability(probability, period, (InjectedFault) fault);
  }

  /** Takes back all that has not begun; what has begun does not end by itself any more. */
  public void cancel() {
    timers.forEach(Timer::cancel);
    timers.clear();
  }

  private void later(Duration delay, Runnable action) {
    timers.add(cluster.users().schedule(delay, action));
  }
}
