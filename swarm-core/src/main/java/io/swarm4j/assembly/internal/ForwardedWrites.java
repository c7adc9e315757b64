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
 * Checks on the leader whether a write that a follower has forwarded conflicts with other writes.
 * The follower runs a request on its own copy of the state, and sends the resulting changes. The
 * leader commits them only if the request would have made the same changes on the leader's state.
 *
 * <p>The objects that the request writes must still be as the request saw them. For the objects
 * that it has only read, the check is coarser. They count as unchanged if no object in the
 * request's scope has since been created, deleted or given a new spec (see {@link
 * ConflictTracker}). This check ignores tasks, and the progress of nodes and roll-outs.
 *
 * <p>If the check fails and the request writes a single object, the leader validates that object
 * again on the newest state. This step is called readmission. It keeps a client that constantly
 * writes through the leader from starving the clients of followers. Readmission is not used if the
 * request might have written more objects on the newest state, such as another service of the same
 * stack. If readmission is not possible or fails, the follower catches up and runs the request
 * again.
 *
 * <p>An application's transaction declares what it has read, and only those reads are checked.
 * Writes of application-defined records therefore do not count as changes of specs, and independent
 * transactions do not conflict.
 *
 * <p>The follower's store also records every query that a request makes. The write carries these
 * queries as {@link ValidatedRead}s, and is refused if any of them has a different answer on the
 * leader. This covers reads that no API method declares, such as the owner of an object and the
 * dependents of a removed record.
 *
 * <p>A request that arrives again, because its response was lost or late, gets the same response.
 * This class is confined to the leader's loop.
 */
final class ForwardedWrites implements Reconciler {
  /**
   * Tracks recent changes to data that users set, such as the spec of a service or node. A write
   * that a follower has forwarded is checked for conflicts with these changes.
   */
  private final ConflictTracker specified = new ConflictTracker(ForwardedWrites::isSpecified);

  /**
   * Tracks deletions of objects other than tasks, so that a repeated request cannot create an
   * object again after a user has deleted it.
   */
  private final ConflictTracker deleted = new ConflictTracker(ForwardedWrites::isDeleted);

  private final BiPredicate<State, StoreObject> readmission;

  private final AppliedRequestIds applied;

  /**
   * The ids of the forwarded writes that this leader has recently rejected. If a copy of such a
   * write arrives later, it must be rejected too, because the follower already treats the write as
   * not applied.
   */
  private final Set<Long> refused = new LinkedHashSet<>();

  ForwardedWrites(BiPredicate<State, StoreObject> readmission, AppliedRequestIds applied) {
    this.applied = applied;
    this.readmission = readmission;
  }

  /**
   * Applies all writes of a forwarded request to {@code tx}, or rejects the request and writes
   * nothing.
   */
  Outcome apply(Transaction tx, Write request) {
    long newest = tx.revision() - 1;
    StoredRecord receipt =
        request.hasReceipt() ? null : RequestReceipts.of(Scope.DEFAULT, request.number());
    Long earlier = committedRevision(tx, request, receipt);
    if (earlier != null) {
      return new Outcome(earlier, earlier);
    }
    List<Premise> premises = request.premises();
    if (refused.contains(request.number())
        // Applied writes are remembered for a limited time, to detect duplicates. Refuse a write
        // that is too old for this check, because it may have been applied already.
        || RequestReceipts.horizon(tx) > request.base()
        || !hasExpectedVersions(tx, request)
        || !ValidatedRead.hold(request.reads(), (StoreTransaction) tx)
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
    if (receipt != null) {
      RequestReceipts.store(tx, receipt);
    }
    if (tx instanceof StoreTransaction turn) {
      turn.carries(request.number());
      turn.by(request.changes().authors());
    }
    return new Outcome(tx.revision(), tx.revision());
  }

  /**
   * Detects a write that a follower has sent again although it was already committed. Returns the
   * revision of that commit, or null if none is known.
   *
   * <p>The method first looks for the write's receipt, which is the stored record that the write
   * was applied. It then searches the ids of recently applied requests. A swarm that stores no
   * receipts has only those ids.
   *
   * <p>Some writes contain their own receipt, and are safe even if this method returns null. The
   * receipt that is already stored makes the leader reject the duplicate as a conflict. The
   * follower then runs the request again and finds the receipt. For such writes, the recent ids
   * only save that extra round trip.
   */
  private @Nullable Long committedRevision(
      Transaction tx, Write request, @Nullable StoredRecord receipt) {
    StoredRecord stored = receipt == null ? null : tx.record(receipt.id());
    return stored == null
        ? applied.revisionOf(request.number())
        : Long.valueOf(stored.meta().version());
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
   * Applies an application's transaction if everything that the transaction has read is unchanged,
   * and returns whether it was applied. Each element of {@code premises} describes one of these
   * reads.
   *
   * <p>The transaction cannot be applied twice, because it also stores a record of its request id.
   * The scopes that it uses need no separate check, because they are included in {@code premises}.
   */
  private boolean applyTransaction(StoreTransaction tx, Write request, List<Premise> premises) {
    if (!Premise.hold(premises, tx)) {
      return false;
    }
    boolean sameState = request.base() == tx.revision() - 1 && tx.size() == 0;
    boolean ofRecords = request.changes().puts().stream().allMatch(StoredRecord.class::isInstance);
    boolean sameSpecs = !ofRecords && specified.noneSince(request, tx);
    StoreTransaction.Savepoint before = tx.savepoint();
    // Applies the deletions without admission checks, because an application's transaction can
    // delete only records, and no other objects of the swarm.
    request.changes().deletes().forEach(tx::delete);
    for (StoreObject made : request.changes().puts()) {
      if (made instanceof StoredRecord && isCreatedAgain(tx.object(made.id()), made)) {
        // The request has removed this record and created a new record with the same name. Deletes
        // the old record first, because the new record would otherwise inherit the old record's
        // owner.
        tx.delete(made.id());
      }
      boolean judged = sameState || (sameSpecs && !(made instanceof StoredRecord));
      if (!judged && !readmission.test(tx, made)) {
        tx.rollback(before);
        return false;
      }
      tx.put(made);
    }
    return true;
  }

  /**
   * Returns whether {@code made} is a new record rather than an update of the stored record {@code
   * present}. This is the case if the forwarded transaction deleted the record and then created
   * another record with the same name.
   */
  private static boolean isCreatedAgain(@Nullable StoreObject present, StoreObject made) {
    return present != null
        && (!present.meta().createdAt().equals(made.meta().createdAt())
            || (present.meta().owner() != null && made.meta().owner() == null));
  }

  private static boolean overlooksRuns(Transaction tx, Write request) {
    return request.changes().puts().stream()
        .anyMatch(
            put -> put instanceof Service service && ServiceWrites.overlooksRuns(tx, service));
  }

  /**
   * Checks that every object that a request writes or deletes still has the version that the
   * request saw. Returns false for a request without writes.
   */
  private static boolean hasExpectedVersions(Transaction tx, Write request) {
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

  /**
   * Checks that every scope to which a request writes still exists. Also returns false if such a
   * scope was removed and created again after the follower ran the request.
   */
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

  /**
   * Revalidates a write that a follower computed before users made further changes, such as
   * updating a spec. Returns true if the write is still valid in the current state. Only a write of
   * a single object can pass this check.
   */
  private boolean isReadmitted(Transaction tx, Write request) {
    List<StoreObject> puts =
        request.changes().puts().stream().filter(put -> !RequestReceipts.isReceipt(put)).toList();
    if (puts.size() != 1 || !request.changes().deletes().isEmpty()) {
      return false;
    }
    StoreObject made = puts.get(0);
    boolean known = tx.object(made.id()) != null;
    // If the object does not exist, accept the request only if nothing has been deleted since the
    // follower ran it. The request may be a retry whose first attempt already created the object.
    // If a user has deleted the object since, the retry must not create it again.
    return (known || deleted.noneSince(request, tx))
        && specified.noneInGroupSince(made, request, tx)
        && readmission.test(tx, made);
  }

  /** Returns the version of a stored object, or 0 if the object is null. */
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
