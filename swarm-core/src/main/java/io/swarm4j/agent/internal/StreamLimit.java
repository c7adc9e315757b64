package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.model.TaskId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Limits the streams that callers have open on one node, because a stream takes threads and often a
 * connection to the engine. Each task can have a few streams, so that a log can cover any number of
 * tasks. All further streams count against a limit for the task's scope.
 *
 * <p>This class is confined to the agent's loop.
 */
final class StreamLimit {
  static final int OF_TASK = 4;
  static final int OF_SCOPE = 1024;

  private record Owner(TaskId task, String scope) {}

  private final Map<Long, Owner> streams = new HashMap<>();
  private final Map<Owner, Integer> ofTasks = new HashMap<>();
  private final Map<String, Integer> further = new HashMap<>();

  /** Counts a new stream, or returns false if its scope has reached the limit. */
  boolean tryOpen(long stream, TaskId task, String scope) {
    Owner owner = new Owner(task, scope);
    if (ofTasks.getOrDefault(owner, 0) >= OF_TASK) {
      if (further.getOrDefault(owner.scope, 0) >= OF_SCOPE) {
        return false;
      }
      further.merge(owner.scope, 1, Integer::sum);
    }
    ofTasks.merge(owner, 1, Integer::sum);
    streams.put(stream, owner);
    return true;
  }

  /** Stops counting a stream. Ignores a stream that is not counted. */
  void ended(long stream) {
    Owner owner = streams.remove(stream);
    if (owner != null && decrease(ofTasks, owner) >= OF_TASK) {
      decrease(further, owner.scope);
    }
  }

  private static <K> int decrease(Map<K, Integer> counts, K key) {
    return Objects.requireNonNullElse(
        counts.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1), 0);
  }

  static Outcome refusal() {
    return new Outcome.Failed(
        Cause.REFUSED,
        "the task's scope has reached its limit of "
            + OF_SCOPE
            + " open logs, commands, connections and transfers on this node; close some, and try again");
  }
}
