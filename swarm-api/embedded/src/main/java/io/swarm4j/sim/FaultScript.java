package io.swarm4j.sim;

import io.swarm4j.store.View;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Schedules faults in a simulated swarm, for example at a given time, for a given period, or when a
 * condition becomes true. All times are virtual and are counted from the call that schedules the
 * fault. Scheduled faults take effect only while virtual time passes.
 *
 * <p>This class is not thread-safe.
 */
public final class FaultScript {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final SimulatedCluster cluster;
  private final List<Timer> timers = new ArrayList<>();

  FaultScript(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Begins a fault immediately. The script never ends it.
   *
   * @since 0.2.0
   */
  public FaultScript now(InjectedFault fault) {
    fault.begin(cluster);
    return this;
  }

  /**
   * Schedules a fault to begin after the given delay. The script never ends it.
   *
   * @since 0.2.0
   */
  public FaultScript at(Duration delay, InjectedFault fault) {
    later(delay, () -> fault.begin(cluster));
    return this;
  }

  /**
   * Schedules a fault to begin after {@code from} and to end after {@code to}. Both delays are
   * counted from now.
   *
   * @since 0.2.0
   */
  public FaultScript during(Duration from, Duration to, InjectedFault fault) {
    later(from, () -> fault.begin(cluster));
    later(to, () -> fault.end(cluster));
    return this;
  }

  /**
   * Schedules a fault to begin once, when the committed state first satisfies a condition. The
   * condition is polled every 50 ms of virtual time.
   *
   * @since 0.2.0
   */
  public FaultScript after(Predicate<View> condition, InjectedFault fault) {
    if (condition.test(cluster.view())) {
      later(Duration.ZERO, () -> fault.begin(cluster));
    } else {
      later(POLL_INTERVAL, () -> after(condition, fault));
    }
    return this;
  }

  /**
   * Schedules a fault to begin with the given probability at the end of every {@code period}. This
   * repeats until {@link #cancel()} is called.
   *
   * @since 0.2.0
   */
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
   * Schedules random faults of machines, the network, disks, clocks and runtimes. The swarm's seed
   * determines the faults and their times.
   *
   * @param span the period, counted from now, in which every fault begins and ends
   * @param count the number of faults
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
   * Cancels all scheduled beginnings and ends of faults. A fault that has already begun therefore
   * stays in effect. Use {@link SimulatedCluster#heal()} to end such faults.
   */
  public void cancel() {
    timers.forEach(Timer::cancel);
    timers.clear();
  }

  private void later(Duration delay, Runnable action) {
    timers.add(cluster.users().schedule(delay, action));
  }
}
