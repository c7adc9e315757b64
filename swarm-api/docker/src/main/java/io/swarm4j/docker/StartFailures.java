package io.swarm4j.docker;

import io.swarm4j.model.ServiceId;
import java.util.HashSet;
import java.util.Set;

/**
 * Notices an engine that answers but starts nothing, as when its runtime or its log driver is
 * broken. The failures of one service may be that service's own. Thread-safe.
 */
final class StartFailures {
  private static final int MIN_FAILURES = 3;

  private final Set<ServiceId> services = new HashSet<>();
  private int count;

  /** A container was not created or not started. Only what the engine blames on itself counts. */
  synchronized void failed(ServiceId service, Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (EngineFailures.isEnginesOwn(cause)) {
        count++;
        services.add(service);
        return;
      }
    }
  }

  /** A container has started, or the engine has restarted. */
  synchronized void reset() {
    count = 0;
    services.clear();
  }

  /** For the node's state; empty if all is well. An error is not quoted: it may hold a secret. */
  synchronized String trouble() {
    return count < MIN_FAILURES || services.size() < 2
        ? ""
        : "the engine fails to start the tasks of several services, and has started none since:"
            + " see their errors (docker node ps) and the engine's log";
  }
}
