package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.Check;
import java.time.Duration;

/**
 * Scales replicated services by their load. It is a {@link Controller} of records, which uses
 * nothing but the public API, and does nothing unless it is started.
 *
 * <p>Every five seconds it divides a service's load by the target. It adds tasks at once, and
 * removes them when they have not been needed for the calm period. The actor of each change in the
 * {@link History} gives the reason.
 */
public final class Autoscaler {
  private static final Records.Codec<Policy> CODEC =
      Records.Codec.of(Autoscaler::encode, Autoscaler::decode);

  private Autoscaler() {}

  /** What is measured. */
  public enum Metric {
    /** The cores that a task keeps busy. */
    CPU,
    /** The open connections of a task. */
    CONNECTIONS
  }

  /**
   * How one service is scaled.
   *
   * @param target the load that each task shall have
   * @param min the fewest replicas; at least 1, because no task measures no load
   * @param max the most replicas
   * @param calm how long fewer tasks must have been enough before they are removed
   */
  public record Policy(Metric metric, double target, int min, int max, Duration calm) {
    private static final Duration CALM = Duration.ofMinutes(5);

    /**
     * Validates the fields.
     *
     * @throws io.swarm4j.model.InvalidSpecException naming each wrong one
     */
    public Policy {
      Check.of("Autoscaler.Policy")
          .that(metric != null, "metric", metric, "CPU or CONNECTIONS")
          .that(target > 0 && Double.isFinite(target), "target", target, "a number above 0")
          .that(min >= 1, "min", min, "at least 1")
          .that(max >= min, "max", max, "at least min, which is " + min)
          .that(calm != null && !calm.isNegative(), "calm", calm, "a time of 0 or more")
          .orThrow();
    }

    /** Each task shall keep so many cores busy; with a calm period of five minutes. */
    public static Policy cpu(double cores, int min, int max) {
      return new Policy(Metric.CPU, cores, min, max, CALM);
    }

    /** Each task shall have so many open connections; with a calm period of five minutes. */
    public static Policy connections(double open, int min, int max) {
      return new Policy(Metric.CONNECTIONS, open, min, max, CALM);
    }

    /** The same with another calm period. */
    public Policy withCalm(Duration newCalm) {
      return new Policy(metric, target, min, max, newCalm);
    }
  }

  /**
   * The policies, each under the name of its service. In the swarm that you started, {@code
   * acme/web} names a service of another scope.
   */
  public static Records<Policy> policies(Swarm swarm) {
    return swarm.records("autoscaler", CODEC);
  }

  /** Carries the policies out while this process leads; start it in every manager's process. */
  public static Controller.Registration start(Swarm swarm) {
    Records<Policy> policies = policies(swarm);
    return swarm.control(policies, new ScalingController(swarm, policies));
  }

  private static byte[] encode(Policy policy) {
    String bounds = policy.min() + " " + policy.max();
    return (policy.metric() + " " + policy.target() + " " + bounds + " " + policy.calm())
        .getBytes(UTF_8);
  }

  private static Policy decode(byte[] bytes) {
    String[] words = new String(bytes, UTF_8).split(" ", -1);
    return new Policy(
        Metric.valueOf(words[0]),
        Double.parseDouble(words[1]),
        Integer.parseInt(words[2]),
        Integer.parseInt(words[3]),
        Duration.parse(words[4]));
  }
}
