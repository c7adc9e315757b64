package io.swarm4j.sim;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a rollback returns only to the service's first spec or to a spec that was rolled out
 * completely.
 */
final class RollbacksLeadToWhatWorked implements Invariant {
  private final Map<ServiceId, Set<Object>> worked = new HashMap<>();

  @Override
  public String name() {
    return "a rollback leads to what worked";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    for (Change change : commit.changes()) {
      if (change.latest() instanceof Service service) {
        if (change.after() == null) {
          worked.remove(service.id());
        } else {
          changed((Service) change.before(), service, breach);
        }
      }
    }
  }

  private void changed(@Nullable Service before, Service after, Consumer<String> breach) {
    Set<Object> good =
        worked.computeIfAbsent(after.id(), _ -> new HashSet<>(Set.of(release(after.spec()))));
    if (before == null) {
      return;
    }
    if (!isOpen(before)) {
      good.add(release(before.spec()));
    }
    // An update may be waiting for jobs, canaries or approval. In that case, accepts the spec from
    // before the update as a rollback target, even if its own roll-out had not replaced all tasks.
    if (after.hold() != null) {
      good.add(release(after.stable().spec()));
    }
    if (before.specVersion() != after.specVersion()
        && after.previousVersion() == 0
        // Skip the check if the service was still waiting for jobs before running its first spec.
        // Such a service has no working spec to roll back to.
        && !(before.hold() != null && before.hold().stableVersion() == 0)
        && !good.contains(release(after.spec()))) {
      breach.accept(
          "service "
              + after.name()
              + " was rolled back from version "
              + before.specVersion()
              + " to "
              + after.spec().task().container().image()
              + ", which was never rolled out completely");
    }
  }

  private static Object release(ServiceSpec spec) {
    return List.of(spec.task(), spec.endpoint());
  }

  private static boolean isOpen(Service service) {
    UpdateStatus status = service.updateStatus();
    return status != null
        && (status.state() == UpdateStatus.State.UPDATING
            || status.state() == UpdateStatus.State.PAUSED);
  }

  /**
   * Does nothing. Checking which spec a rollback has restored requires the sequence of changes, not
   * a single state.
   */
  @Override
  public void check(State state, Consumer<String> breach) {}
}
