package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.ChangePolicies;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts a rolling replacement of a service's tasks when one of its secrets or configs gets a new
 * version. This applies only if the service's reference to the secret or config has the change
 * policy {@code RESTART}.
 */
public final class PayloadChanges implements Reconciler {

  @Override
  public void begin(Control control, Transaction tx) {
    // Does nothing, because a new leader has no unfinished work. A new version of a secret or
    // config is committed in the same log entry as the service updates that it causes.
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.before() == null && change.after() instanceof VersionedPayload news) {
        follow(tx.in(change.latest().scope()), news.which());
      }
    }
  }

  private static void follow(Transaction tx, PayloadVersion news) {
    if (news.version() == 1) {
      return;
    }
    for (Service service : tx.services()) {
      if (mayRestart(tx, service) && restarts(tx, service, news)) {
        ServiceWrites.renew(tx, service, service.spec());
      }
    }
  }

  /**
   * Checks whether a new version may replace the tasks of a service. It never repeats or cancels
   * the work of a job, or of a service whose tasks have all completed.
   */
  public static boolean mayRestart(State state, Service service) {
    return !service.isRemoved() && !service.spec().mode().isJob() && !hasCompleted(state, service);
  }

  private static boolean hasCompleted(State state, Service service) {
    List<SlotKey> slots = state.slotsOf(service.id());
    return !slots.isEmpty()
        && service.spec().task().effectiveRestart().condition() != RestartCondition.ANY
        && slots.stream()
            .allMatch(slot ->
                Takeovers.last(state.tasksIn(service.id(), slot)).state() == TaskState.COMPLETE);
  }

  private static boolean restarts(State state, Service service, PayloadVersion news) {
    ContainerSpec current = service.spec().task().container();
    return current.payloads().stream().anyMatch(each -> each.follows(news))
        && Stream.concat(
                Stream.of(service.spec()),
                state.tasksOf(service.id()).stream()
                    .filter(Task::isDesiredAlive)
                    .map(state::specOf))
            .flatMap(spec -> spec.task().container().payloads().stream())
            .anyMatch(each ->
                each.follows(news)
                    && ChangePolicies.effective(each, current) == ChangePolicy.RESTART);
  }

  @Override
  public void end() {
    // Does nothing, because this reconciler has no state.
  }
}
