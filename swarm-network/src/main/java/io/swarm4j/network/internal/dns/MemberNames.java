package io.swarm4j.network.internal.dns;

import io.swarm4j.model.Check;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import java.util.Map;

/**
 * Determines from which point in its lifecycle a task appears under task-level DNS names such as
 * {@code tasks.database}.
 *
 * <p>Some clustered applications become healthy only after their members have found each other by
 * name. Such a service sets the label {@value #LABEL} to {@code started}, so that its tasks resolve
 * as soon as they have started.
 */
public enum MemberNames {
  /** A task resolves once it is ready to serve clients. This is the default. */
  READY,
  /** A task appears in DNS answers as soon as it starts, whether or not it is healthy. */
  STARTED;

  private static final String LABEL = "swarm4j.dns.members";

  /**
   * Returns the setting from a service's labels, or {@link #READY} if the label is absent.
   *
   * @throws InvalidSpecException if the label's value is neither {@code ready} nor {@code started}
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

  /**
   * Reads the service label that determines from which point a task can be resolved in DNS. Unlike
   * {@link #of}, this method returns {@link #READY} for an invalid label as well as for an absent
   * one.
   */
  static MemberNames orReady(Map<String, String> labels) {
    return "started".equals(labels.get(LABEL)) ? STARTED : READY;
  }

  /**
   * Returns whether DNS answers include the task, which is once it is ready for {@link #READY} and
   * once it is starting for {@link #STARTED}. A task that represents a standalone container is
   * omitted while that container is stopped.
   */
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
