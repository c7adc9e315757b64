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

/** An update that fails is taken back to a release that was rolled out to its end. */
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
        worked.computeIfAbsent(after.id(), id -> new HashSet<>(Set.of(release(after.spec()))));
    if (before == null) {
      return;
    }
    if (!isOpen(before)) {
      good.add(release(before.spec()));
    }
    if (after.hold() != null) { // also one that is promoted, runs, and has tasks left to replace
      good.add(release(after.stable().spec()));
    }
    if (before.specVersion() != after.specVersion()
        && after.previousVersion() == 0
        && !(before.hold() != null && before.hold().stableVersion() == 0) // nothing has run yet
        && !good.contains(release(after.spec()))) {
      breach.accept(
          "service "
              + after.name()
              + " went back from version "
              + before.specVersion()
              + " to "
              + after.spec().task().container().image()
              + ", which never worked");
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

  /** Where a rollback leads can not be told from one state. */
  @Override
  public void check(State state, Consumer<String> breach) {}
}
