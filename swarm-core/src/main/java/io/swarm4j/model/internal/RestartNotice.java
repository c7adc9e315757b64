package io.swarm4j.model.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's announcement that its process is about to be replaced while its tasks keep running.
 *
 * <p>The notice is an engine label in the node's description, whose value is the number of seconds
 * for which the managers should wait. It is thus stored, and outlasts a change of leader. The next
 * process of the node withdraws it by registering with a description of its own.
 */
public final class RestartNotice {
  /** The longest time for which managers wait for a restarting node. */
  public static final Duration MAX_WAIT = Duration.ofHours(1);

  private static final String LABEL = "swarm4j.restart-wait";

  private RestartNotice() {}

  /** Returns the description with a notice that asks the managers to wait for the given time. */
  public static NodeDescription add(NodeDescription description, Duration wait) {
    Map<String, String> labels = new TreeMap<>(description.engineLabels());
    labels.put(LABEL, Long.toString(wait.plusNanos(999_999_999).toSeconds()));
    return description.withEngineLabels(labels);
  }

  /** Returns for how long the managers should wait, if the description has a notice. */
  public static Optional<Duration> of(NodeDescription description) {
    return Optional.ofNullable(description.engineLabels().get(LABEL))
        .filter(seconds -> seconds.matches("[0-9]{1,9}"))
        .map(
            seconds -> Duration.ofSeconds(Math.min(Long.parseLong(seconds), MAX_WAIT.toSeconds())));
  }

  /**
   * Checks whether a node is away for a restart in place. That lasts from its notice until its next
   * process registers, or until the leader stops waiting and marks the node as down. The node's
   * tasks keep running meanwhile, but the node follows no orders.
   */
  public static boolean isAway(@Nullable Node node) {
    return node != null
        && node.status().state() != Node.NodeState.DOWN
        && of(node.description()).isPresent();
  }
}
