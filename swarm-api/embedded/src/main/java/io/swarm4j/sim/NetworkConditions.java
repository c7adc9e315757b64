package io.swarm4j.sim;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.Check;
import java.time.Duration;

/**
 * The latency and the error rates of a simulated network. The latency of each message is drawn at
 * random between the two bounds.
 *
 * @param leastLatency the minimum latency of a message
 * @param mostLatency the maximum latency of a message, which must not be less than the minimum
 * @param loss the probability that a message is lost, from 0 to 1
 * @param duplication the probability that a message arrives twice, from 0 to 1
 * @param reordering the probability that a message may arrive out of order, from 0 to 1
 */
@RecordBuilder
public record NetworkConditions(
    Duration leastLatency, Duration mostLatency, double loss, double duplication, double reordering)
    implements NetworkConditionsBuilder.With {

  /**
   * A local network with a latency of 0.2 to 1 ms that never loses, duplicates or reorders
   * messages. This is the default.
   */
  public static final NetworkConditions LAN =
      new NetworkConditions(Duration.ofNanos(200_000), Duration.ofMillis(1), 0, 0, 0);

  /** A poor network with a latency of 20 to 200 ms, 5% loss, 2% duplication and 5% reordering. */
  public static final NetworkConditions POOR =
      new NetworkConditions(Duration.ofMillis(20), Duration.ofMillis(200), 0.05, 0.02, 0.05);

  public NetworkConditions {
    Check.of("NetworkConditions")
        .duration(leastLatency, "leastLatency")
        .duration(mostLatency, "mostLatency")
        .that(
            mostLatency.compareTo(leastLatency) >= 0,
            "mostLatency",
            mostLatency,
            "a duration no shorter than leastLatency")
        .that(loss >= 0 && loss <= 1, "loss", loss, "0 to 1")
        .that(duplication >= 0 && duplication <= 1, "duplication", duplication, "0 to 1")
        .that(reordering >= 0 && reordering <= 1, "reordering", reordering, "0 to 1")
        .orThrow();
  }

  /** Returns conditions with a constant latency and no loss, duplication or reordering. */
  public static NetworkConditions steady(Duration latency) {
    return new NetworkConditions(latency, latency, 0, 0, 0);
  }
}
