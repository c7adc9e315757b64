package io.swarm4j.model;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The drain of a node that is under way.
 *
 * @param since when it began
 * @param until when the tasks end that have not left the node by then
 * @param tasks how many tasks the node had when it began
 */
public record Drain(Instant since, Instant until, int tasks) {
  private static final String PREFIX = "swarm4j.drain.";
  private static final String TIMEOUT = "timeout";
  private static final Duration MAX_DURATION = Duration.ofDays(10_000);

  /** How long tasks may stay on a drained node whose labels say nothing. */
  public static final Duration USUAL_TIMEOUT = Duration.ofMinutes(10);

  /**
   * How long tasks may stay on a node that is drained: its label {@code swarm4j.drain.timeout}, or
   * ten minutes.
   *
   * @throws InvalidSpecException with every label that begins with {@code swarm4j.drain.} and is
   *     not known, or has a value that it cannot have
   */
  public static Duration timeout(Map<String, String> labels) {
    if (!LabelReader.isAny(PREFIX, labels)) {
      return USUAL_TIMEOUT;
    }
    LabelReader reader = new LabelReader("NodeSpec", PREFIX, labels);
    Duration timeout = reader.time(TIMEOUT, USUAL_TIMEOUT);
    reader.end();
    return timeout;
  }

  /**
   * Labels of a node with the time that tasks may stay when it is drained, added to others.
   *
   * @param timeout in whole seconds if it is longer than one; zero ends all tasks at once, as in
   *     Docker
   */
  public static Map<String, String> addedTo(Map<String, String> labels, Duration timeout) {
    Check.of("Drain")
        .that(
            !timeout.isNegative() && timeout.compareTo(MAX_DURATION) <= 0,
            "timeout",
            timeout,
            "a time from 0 to 10,000 days")
        .orThrow();
    Map<String, String> all = new LinkedHashMap<>(labels);
    all.put(
        PREFIX + TIMEOUT,
        timeout.toSeconds() > 0 ? timeout.toSeconds() + "s" : timeout.toMillis() + "ms");
    return all;
  }
}
