package io.swarm4j.network.dns;

import io.swarm4j.model.Check;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import java.util.Map;

/**
 * When a task is found by the names that stand for tasks, such as {@code tasks.database}.
 *
 * <p>A cluster whose members find each other by name, and are healthy only once they have done so,
 * says in the label {@value #LABEL} of its service that they are to be found as soon as they have
 * started.
 */
public enum MemberNames {
  /** Once it can take clients. */
  READY,
  /** From its start on, healthy or not. */
  STARTED;

  private static final String LABEL = "swarm4j.dns.members";

  /**
   * What the labels of a service say.
   *
   * @throws InvalidSpecException if the label has a value that it cannot have
   */
  public static MemberNames of(Map<String, String> labels) {
    String text = labels.getOrDefault(LABEL, "ready");
    Check.of("ServiceSpec")
        .that(
            text.equals("ready") || text.equals("started"),
            "labels." + LABEL,
            text,
            "ready or started")
        .orThrow();
    return orReady(labels);
  }

  /** As {@link #of}, but what cannot be read counts as {@link #READY}. */
  static MemberNames orReady(Map<String, String> labels) {
    return "started".equals(labels.get(LABEL)) ? STARTED : READY;
  }

  /** Whether a task is found; not that of a client's container while that is stopped. */
  boolean include(Task task) {
    ContainerStatus container = task.status().container();
    return task.isDesiredAlive()
        && (container == null || container.exitCode() == null)
        && (this == READY
            ? task.status().isReady()
            : (task.state() == TaskState.STARTING || task.state() == TaskState.RUNNING)
                && !(task.status().reason() instanceof Reason.NodeLost));
  }
}
