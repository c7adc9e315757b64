package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.Check;
import java.time.Duration;

/**
 * Scales replicated services according to their load. The autoscaler does nothing until you
 * {@linkplain #start start} it.
 *
 * <pre>{@code
 * Autoscaler.start(swarm);
 * Autoscaler.policies(swarm).put("web", Autoscaler.Policy.cpu(0.5, 2, 10));
 * }</pre>
 *
 * <p>Every five seconds, the autoscaler divides the total load of a service by the target load per
 * task to obtain the number of replicas. It adds tasks immediately, but removes tasks only when
 * they have not been needed for the policy's calm period. The {@link History} shows the reason for
 * each change in its actor field.
 *
 * <p>The autoscaler is an ordinary {@link Controller} that uses only the public API. See {@code
 * docs/usage.md} in the manual.
 *
 * @since 0.3.0
 */
public final class Autoscaler {
  private static final Records.Codec<Policy> CODEC =
      Records.Codec.of(Autoscaler::encode, Autoscaler::decode);

  private Autoscaler() {}

  /** The kind of load by which a service is scaled. */
  public enum Metric {
    /** The number of CPU cores that the tasks keep busy. */
    CPU,
    /** The number of open connections to the tasks. */
    CONNECTIONS
  }

  /**
   * The rules by which the autoscaler scales one service.
   *
   * @param metric the kind of load to measure
   * @param target the load that each task should have, which must be greater than 0
   * @param min the minimum number of replicas, which must be at least 1 because load cannot be
   *     measured without a task
   * @param max the maximum number of replicas, which must be at least {@code min}
   * @param calm how long fewer tasks must have been sufficient before the service is scaled down
   */
  public record Policy(Metric metric, double target, int min, int max, Duration calm) {
    private static final Duration CALM = Duration.ofMinutes(5);

    /**
     * Creates a policy and validates its components.
     *
     * @param metric the kind of load to measure
     * @param target the load that each task should have, which must be greater than 0
     * @param min the minimum number of replicas, which must be at least 1 because load cannot be
     *     measured without a task
     * @param max the maximum number of replicas, which must be at least {@code min}
     * @param calm how long fewer tasks must have been sufficient before the service is scaled down
     * @throws io.swarm4j.model.InvalidSpecException if a component is invalid; the message names
     *     each invalid component
     */
    public Policy {
      Check.of("Autoscaler.Policy")
          .that(metric != null, "metric", metric, "CPU or CONNECTIONS")
          .that(target > 0 && Double.isFinite(target), "target", target, "a number above 0")
          .that(min >= 1, "min", min, "at least 1")
          .that(max >= min, "max", max, "at least min, which is " + min)
          .that(calm != null && !calm.isNegative(), "calm", calm, "a duration of 0 or more")
          .orThrow();
    }

    /**
     * Returns a policy that scales by CPU usage. It scales down only after fewer tasks have been
     * sufficient for five minutes.
     *
     * @param cores the number of cores that each task should keep busy, such as 0.5
     * @param min the minimum number of replicas, at least 1
     * @param max the maximum number of replicas
     * @return the policy
     * @throws io.swarm4j.model.InvalidSpecException if {@code cores} is not positive, {@code min}
     *     is less than 1, or {@code max} is less than {@code min}
     */
    public static Policy cpu(double cores, int min, int max) {
      return new Policy(Metric.CPU, cores, min, max, CALM);
    }

    /**
     * Returns a policy that scales by the number of open connections. It scales down only after
     * fewer tasks have been sufficient for five minutes.
     *
     * @param open the number of open connections that each task should have
     * @param min the minimum number of replicas, at least 1
     * @param max the maximum number of replicas
     * @return the policy
     * @throws io.swarm4j.model.InvalidSpecException if {@code open} is not positive, {@code min} is
     *     less than 1, or {@code max} is less than {@code min}
     */
    public static Policy connections(double open, int min, int max) {
      return new Policy(Metric.CONNECTIONS, open, min, max, CALM);
    }

    /**
     * Returns a copy of this policy with a different calm period.
     *
     * @param newCalm how long fewer tasks must have been sufficient before the service is scaled
     *     down
     * @return the modified copy
     * @throws io.swarm4j.model.InvalidSpecException if the duration is negative
     */
    public Policy withCalm(Duration newCalm) {
      return new Policy(metric, target, min, max, newCalm);
    }
  }

  /**
   * Returns the stored scaling policies. Put a policy under the name of a service to have that
   * service scaled, and remove the policy to stop the scaling. On the operator's swarm, a name such
   * as {@code acme/web} refers to a service in another scope.
   *
   * @param swarm the swarm or scope that stores the policies
   * @return the policies, as records that are named after their services
   */
  public static Records<Policy> policies(Swarm swarm) {
    return swarm.records("autoscaler", CODEC);
  }

  /**
   * Starts the autoscaler in this process. It applies the policies only while the manager of this
   * process is the leader, so call this method in the process of every manager.
   *
   * @param swarm the swarm or scope whose policies are applied
   * @return a registration that stops the autoscaler when it is closed
   * @throws io.swarm4j.model.UnavailableException if the swarm is closed
   */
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
