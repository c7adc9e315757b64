package io.swarm4j.model.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;

/**
 * The label of services that were read with the meaning that Docker Compose gives a file, for what
 * a spec has no field for: such a task is not ended for being unhealthy, need not open all its
 * ports, and shares volumes and names as the containers of one machine do.
 */
public final class ComposeProject {
  /** Has one of the values below. */
  public static final String LABEL = "io.swarm4j.compose";

  /** The file says when the service restarts. */
  public static final String RESTART_GIVEN = "restart-given";

  /** The file does not say so, hence it does not restart. */
  public static final String RESTART_UNSET = "restart-unset";

  /** The same in a test, where a task that a fault kills is replaced. */
  public static final String RESTART_KILLED = "restart-killed";

  private static final int KILLED = 137;

  private ComposeProject() {}

  /** Whether a service has Compose's meaning. */
  public static boolean includes(ServiceSpec service) {
    return service.labels().containsKey(LABEL);
  }

  /** Whether a task that has ended is replaced although its policy says otherwise. */
  public static boolean replaces(ServiceSpec service, Task ended) {
    TaskStatus.ContainerStatus container = ended.status().container();
    return RESTART_KILLED.equals(service.labels().get(LABEL))
        && container != null
        && Integer.valueOf(KILLED).equals(container.exitCode())
        && !(ended.status().reason() instanceof Reason.Unhealthy);
  }
}
