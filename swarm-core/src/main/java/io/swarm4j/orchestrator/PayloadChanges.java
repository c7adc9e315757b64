package io.swarm4j.orchestrator;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Service;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.util.List;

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
      if (!service.isRemoved()
          && service.spec().task().container().payloads().stream()
              .anyMatch(each -> each.onChange() == ChangePolicy.RESTART && each.follows(news))) {
        ServiceWrites.renew(tx, service, service.spec());
      }
    }
  }

  @Override
  public void end() {
    // Does nothing, because this reconciler has no state.
  }
}
