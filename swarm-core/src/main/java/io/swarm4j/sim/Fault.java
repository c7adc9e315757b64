package io.swarm4j.sim;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The former name of {@link InjectedFault}.
 *
 * @deprecated use {@link InjectedFault}
 */
@Deprecated
public final class Fault extends InjectedFault {
  Fault(InjectedFault fault) {
    super(fault);
  }

  /**
   * Calls {@link InjectedFault#of(String, Consumer)} and returns the result as the deprecated
   * {@code Fault} type.
   */
  public static Fault of(String text, Consumer<SimulatedCluster> begin) {
    return new Fault(InjectedFault.of(text, begin));
  }

  /**
   * Calls {@link InjectedFault#of(String, Consumer, Consumer)} and returns the result as the
   * deprecated {@code Fault} type.
   */
  public static Fault of(
      String text, Consumer<SimulatedCluster> begin, Consumer<SimulatedCluster> end) {
    return new Fault(InjectedFault.of(text, begin, end));
  }

  /**
   * Calls {@link InjectedFault#powerOff(String)} and returns the result as the deprecated {@code
   * Fault} type.
   */
  public static Fault powerOff(String machine) {
    return new Fault(InjectedFault.powerOff(machine));
  }

  /**
   * Calls {@link InjectedFault#destroy(String)} and returns the result as the deprecated {@code
   * Fault} type.
   */
  public static Fault destroy(String machine) {
    return new Fault(InjectedFault.destroy(machine));
  }

  /**
   * Calls {@link InjectedFault#kill(String)} and returns the result as the deprecated {@code Fault}
   * type.
   */
  public static Fault kill(String machine) {
    return new Fault(InjectedFault.kill(machine));
  }

  /**
   * Calls {@link InjectedFault#leaderLoss()} and returns the result as the deprecated {@code Fault}
   * type.
   */
  public static Fault leaderLoss() {
    return new Fault(InjectedFault.leaderLoss());
  }

  /**
   * Calls {@link InjectedFault#closing()} and returns the result as the deprecated {@code Fault}
   * type.
   *
   * @since 0.2.0
   */
  public static Fault closing() {
    return new Fault(InjectedFault.closing());
  }

  /**
   * Calls {@link InjectedFault#leadershipLoss()} and returns the result as the deprecated {@code
   * Fault} type.
   */
  public static Fault leadershipLoss() {
    return new Fault(InjectedFault.leadershipLoss());
  }

  /**
   * Calls {@link InjectedFault#isolation(String)} and returns the result as the deprecated {@code
   * Fault} type.
   */
  public static Fault isolation(String machine) {
    return new Fault(InjectedFault.isolation(machine));
  }

  /**
   * Calls {@link InjectedFault#muteness(String)} and returns the result as the deprecated {@code
   * Fault} type.
   */
  public static Fault muteness(String machine) {
    return new Fault(InjectedFault.muteness(machine));
  }

  /**
   * Calls {@link InjectedFault#deafness(String)} and returns the result as the deprecated {@code
   * Fault} type.
   */
  public static Fault deafness(String machine) {
    return new Fault(InjectedFault.deafness(machine));
  }

  /**
   * Calls {@link InjectedFault#partition(List, List)} and returns the result as the deprecated
   * {@code Fault} type.
   */
  public static Fault partition(List<String> some, List<String> others) {
    return new Fault(InjectedFault.partition(some, others));
  }

  /**
   * Calls {@link InjectedFault#network(NetworkConditions)} and returns the result as the deprecated
   * {@code Fault} type.
   */
  public static Fault network(NetworkConditions conditions) {
    return new Fault(InjectedFault.network(conditions));
  }

  /**
   * Calls {@link InjectedFault#slowDisk(String, Duration)} and returns the result as the deprecated
   * {@code Fault} type.
   */
  public static Fault slowDisk(String machine, Duration perWrite) {
    return new Fault(InjectedFault.slowDisk(machine, perWrite));
  }

  /**
   * Calls {@link InjectedFault#fullDisk(String)} and returns the result as the deprecated {@code
   * Fault} type.
   */
  public static Fault fullDisk(String machine) {
    return new Fault(InjectedFault.fullDisk(machine));
  }

  /**
   * Calls {@link InjectedFault#clockSkew(String, Duration)} and returns the result as the
   * deprecated {@code Fault} type.
   */
  public static Fault clockSkew(String machine, Duration skew) {
    return new Fault(InjectedFault.clockSkew(machine, skew));
  }

  /**
   * Calls {@link InjectedFault#slowRuntime(String, Duration)} and returns the result as the
   * deprecated {@code Fault} type.
   */
  public static Fault slowRuntime(String machine, Duration extra) {
    return new Fault(InjectedFault.slowRuntime(machine, extra));
  }

  /**
   * Calls {@link InjectedFault#failingRuntime(String, double)} and returns the result as the
   * deprecated {@code Fault} type.
   */
  public static Fault failingRuntime(String machine, double probability) {
    return new Fault(InjectedFault.failingRuntime(machine, probability));
  }

  /**
   * Calls {@link InjectedFault#crash(String, int)} and returns the result as the deprecated {@code
   * Fault} type.
   */
  public static Fault crash(String service, int exitCode) {
    return new Fault(InjectedFault.crash(service, exitCode));
  }

  /**
   * Calls {@link InjectedFault#unhealthy(String)} and returns the result as the deprecated {@code
   * Fault} type.
   */
  public static Fault unhealthy(String service) {
    return new Fault(InjectedFault.unhealthy(service));
  }

  @Override
  public Fault withProbability(double probability) {
    return new Fault(super.withProbability(probability));
  }
}
