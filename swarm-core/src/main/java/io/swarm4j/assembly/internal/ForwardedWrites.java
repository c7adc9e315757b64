package io.swarm4j.assembly.internal;

import io.swarm4j.assembly.internal.LeaderLink.Outcome;
import io.swarm4j.assembly.internal.LeaderLink.Write;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Id;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.orchestrator.ServiceWrites;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.StoreTransaction;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.StoredKind;
import io.swarm4j.store.internal.StoredKind.Conflict;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's optimistic concurrency check for forwarded writes: commits what a request did on a
 * follower if it would do the same here.
 *
 * <p>A request rests on what it read: on the objects that it writes, which must be as they were,
 * and on others. Those are taken to be unchanged if nothing but tasks was created, deleted or
 * re-specified since in its scope ({@link ConflictTracker}): progress of tasks, nodes and roll-outs
 * does not matter. Else a change of one object is judged on the newest state (readmission), so that
 * a client that writes through this manager without pause does not keep others from it. That is so
 * unless something has changed that the request may have left unwritten only because it was stale,
 * such as another service of its stack. With any other request, or if that judgement is no, the
 * other manager catches up and runs the request again.
 *
 * <p>A transaction of a user states what it has read, and just that is checked. So records do not
 * count as specified, and transactions that are independent of each other do not conflict.
 *
 * <p>A request that arrives again, because its answer was lost or late, gets the same answer. On
 * the leader's loop only.
 */
final class ForwardedWrites implements Reconciler {
  /** Changes of what users specify. */
  private final ConflictTracker specified = new ConflictTracker(ForwardedWrites::isSpecified);

  /** Deletions of anything but tasks. */
  private final ConflictTracker deleted = new ConflictTracker(ForwardedWrites::isDeleted);

  private final BiPredicate<State, StoreObject> readmission;

  private final AppliedRequestIds applied;

  /** The numbers of recent requests that were refused, whose senders have gone on without them. */
  private final Set<Long> refused = new LinkedHashSet<>();

  ForwardedWrites(BiPredicate<State, StoreObject> readmission, AppliedRequestIds applied) {
    this.applied = applied;
    this.readmission = readmission;
  }

  /** Puts what a request did into {@code tx}, or refuses all of it. */
  Outcome apply(Transaction tx, Write request) {
    long newest = tx.revision() - 1;
    Long earlier = applied.revisionOf(request.number());
    if (earlier != null) {
      return new Outcome(earlier, earlier);
    }
    List<Premise> premises = request.premises();
    if (refused.contains(request.number())
        || !writesWhatItRead(tx, request)
        || overlooksRuns(tx, request)
        || !(premises == null
            ? applyRequest(tx, request)
            : applyTransaction((StoreTransaction) tx, request, premises))) {
      refused.add(request.number());
      if (refused.size() > AppliedRequestIds.MAX_RECENT) {
        refused.remove(refused.iterator().next());
      }
      return new Outcome(null, newest);
    }
    if (tx instanceof StoreTransaction turn) {
      turn.carries(request.number());
      turn.by(request.changes().authors());
    }
    return new Outcome(tx.revision(), tx.revision());
  }

  private boolean applyRequest(Transaction tx, Write request) {
    if (!scopesAreOpen(tx, request)
        || !(specified.noneSince(request, tx) || isReadmitted(tx, request))) {
      return false;
    }
    request.changes().puts().forEach(tx::put);
    request.changes().deletes().forEach(tx::delete);
    return true;
  }

  /**
   * Its receipt is among its writes, so it cannot be applied twice; its scopes are among its
   * premises.
   */
  private boolean applyTransaction(StoreTransaction tx, Write request, List<Premise> premises) {
    if (!Premise.hold(premises, tx)) {
      return false;
    }
    boolean sameState = request.base() == tx.revision() - 1 && tx.size() == 0;
    boolean ofRecords = request.changes().puts().stream().allMatch(StoredRecord.class::isInstance);
    boolean sameSpecs = !ofRecords && specified.noneSince(request, tx);
    StoreTransaction.Savepoint before = tx.savepoint();
    request.changes().deletes().forEach(tx::delete); // records only
    for (StoreObject made : request.changes().puts()) {
      boolean judged = sameState || (sameSpecs && !(made instanceof StoredRecord));
      if (!judged && !readmission.test(tx, made)) {
        tx.rollback(before);
        return false;
      }
      tx.put(made);
    }
    return true;
  }

  private static boolean overlooksRuns(Transaction tx, Write request) {
    return request.changes().puts().stream()
        .anyMatch(
            put -> put instanceof Service service && ServiceWrites.overlooksRuns(tx, service));
  }

  /** Whether the objects that a request writes are those that it saw. */
  private static boolean writesWhatItRead(Transaction tx, Write request) {
    int index = 0;
    for (StoreObject put : request.changes().puts()) {
      if (version(tx.object(put.id())) != request.expected().get(index++)) {
        return false;
      }
    }
    for (Id id : request.changes().deletes()) {
      if (version(tx.object(id)) != request.expected().get(index++)) {
        return false;
      }
    }
    return request.changes().size() > 0;
  }

  /** Whether the scopes that a request writes to were not removed since, nor created again. */
  private static boolean scopesAreOpen(Transaction tx, Write request) {
    for (StoreObject put : request.changes().puts()) {
      if (!put.scope().isEmpty()) {
        Scope scope = tx.scopeNamed(put.scope());
        if (scope == null || scope.isRemoved() || scope.generation() > request.base()) {
          return false;
        }
      }
    }
    return true;
  }

  /** Whether a request that wrote one object would do the same today. */
  private boolean isReadmitted(Transaction tx, Write request) {
    List<StoreObject> puts = request.changes().puts();
    if (request.changes().size() != 1 || puts.isEmpty()) {
      return false;
    }
    StoreObject made = puts.get(0);
    boolean known = tx.object(made.id()) != null;
    // One that is not there must not have been created and deleted since by the same request.
    return (known || deleted.noneSince(request, tx))
        && specified.noneInGroupSince(made, request, tx)
        && readmission.test(tx, made);
  }

  /** The version of a stored object; 0 for none. */
  static long version(@Nullable StoreObject object) {
    return object == null ? 0 : object.meta().version();
  }

  private static boolean isDeleted(Change change) {
    return change.after() == null && StoredKind.of(change.id()).conflict() != Conflict.NONE;
  }

  private static boolean isSpecified(Change change) {
    StoreObject before = change.before();
    StoreObject after = change.after();
    if (StoredKind.of(change.id()).conflict() != Conflict.SPEC) {
      return isDeleted(change);
    }
    if (before == null || after == null) {
      return true;
    }
    if (before instanceof Node old && after instanceof Node node) {
      return !Objects.equals(old.spec(), node.spec()) || old.role() != node.role();
    }
    if (before instanceof Service old && after instanceof Service service) {
      return !Objects.equals(old.spec(), service.spec()) || old.isRemoved() != service.isRemoved();
    }
    if (before instanceof Cluster old && after instanceof Cluster cluster) {
      return !old.id().equals(cluster.id()) || !old.spec().equals(cluster.spec());
    }
    return true;
  }

  @Override
  public void begin(Control control, Transaction tx) {
    specified.reset(tx.revision() - 1);
    deleted.reset(tx.revision() - 1);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    specified.note(changes, tx.revision());
    deleted.note(changes, tx.revision());
  }

  @Override
  public void end() {
    specified.reset(Long.MAX_VALUE);
    deleted.reset(Long.MAX_VALUE);
  }
}
