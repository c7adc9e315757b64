package io.swarm4j.model;

import io.swarm4j.model.internal.LabelReader;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The status of a node drain, during which the node's tasks move to other nodes.
 *
 * @param since the time at which the drain began
 * @param until the deadline at which the tasks that are still on the node are stopped
 * @param tasks the number of tasks that the node had when the drain began
 * @since 0.2.0
 */
public record Drain(Instant since, Instant until, int tasks) {
  private static final String PREFIX = "swarm4j.drain.";
  private static final String TIMEOUT = "timeout";
  private static final String VOLUMES = "volumes";
  private static final Duration MAX_DURATION = Duration.ofDays(10_000);

  /** The default time for which tasks may stay on a draining node, which is ten minutes. */
  public static final Duration USUAL_TIMEOUT = Duration.ofMinutes(10);

  /**
   * Returns the time for which tasks may stay on a draining node.
   *
   * @param labels the labels of the node
   * @return the value of the label {@code swarm4j.drain.timeout}, or ten minutes if that label is
   *     absent
   * @throws InvalidSpecException if a label with the prefix {@code swarm4j.drain.} is unknown or
   *     has an invalid value
   */
  public static Duration timeout(Map<String, String> labels) {
    if (!LabelReader.isAny(PREFIX, labels)) {
      return USUAL_TIMEOUT;
    }
    LabelReader reader = new LabelReader("NodeSpec", PREFIX, labels);
    Duration timeout = reader.time(TIMEOUT, USUAL_TIMEOUT);
    reader.choice(VOLUMES, Volumes.class, Volumes.STAY);
    reader.end();
    return timeout;
  }

  /**
   * {@return a copy of a node's labels in which {@code swarm4j.drain.timeout} is set to the given
   * timeout}
   *
   * @param labels the current labels of the node
   * @param timeout the time for which tasks may stay on the draining node. A timeout of more than
   *     one second is truncated to whole seconds. Zero stops all tasks immediately, as in Docker
   * @throws InvalidSpecException if the timeout is negative or longer than 10,000 days
   */
  public static Map<String, String> addedTo(Map<String, String> labels, Duration timeout) {
    Check.of("Drain")
        .that(
            !timeout.isNegative() && timeout.compareTo(MAX_DURATION) <= 0,
            "timeout",
            timeout,
            "a duration from 0 to 10,000 days")
        .orThrow();
    Map<String, String> all = new LinkedHashMap<>(labels);
    all.put(
        PREFIX + TIMEOUT,
        timeout.toSeconds() > 0 ? timeout.toSeconds() + "s" : timeout.toMillis() + "ms");
    return all;
  }

  /** The values of the label {@code swarm4j.drain.volumes}. */
  private enum Volumes {
    STAY,
    MOVE
  }
}
