package io.swarm4j.docker.internal.server;

import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.model.ServiceId;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects an engine that answers requests but cannot start any container, for example because its
 * OCI runtime or log driver is broken. At least two services must be affected, because a single
 * service may fail through its own fault. This class is thread-safe.
 */
public final class StartFailures {
  private static final int MIN_FAILURES = 3;

  private final Set<ServiceId> services = new HashSet<>();
  private int count;

  /**
   * Records that a container could not be created or started. Only internal errors of the engine
   * are counted.
   */
  public synchronized void failed(ServiceId service, Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (EngineFailures.isServerError(cause)) {
        count++;
        services.add(service);
        return;
      }
    }
  }

  /**
   * Clears the recorded failures. This is called when a container has started or the engine has
   * reconnected.
   */
  public synchronized void reset() {
    count = 0;
    services.clear();
  }

  /**
   * Returns a message for the node's status if the engine seems unable to start containers, or an
   * empty string otherwise. The message does not quote the errors, because they may contain
   * secrets.
   */
  public synchronized String trouble() {
    return count < MIN_FAILURES || services.size() < 2
        ? ""
        : "the container engine fails to start the tasks of several services, and no task has"
            + " started since the first failure; check the tasks' errors (docker node ps) and the"
            + " engine's log";
  }
}
