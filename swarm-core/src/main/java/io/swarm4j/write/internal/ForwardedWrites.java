package io.swarm4j.write.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Id;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.store.internal.StoredKind;
import io.swarm4j.store.internal.StoredKind.Conflict;
import io.swarm4j.write.internal.LeaderLink.Outcome;
import io.swarm4j.write.internal.LeaderLink.Write;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks on the leader whether a write that a follower has forwarded conflicts with other writes.
 * The follower runs a request on its own copy of the state, and sends the resulting changes. The
 * leader commits them only if the request would have made the same changes on the leader's state.
 *
 * <p>{@link WriteCheck} lists the checks. The objects that the request writes must still be as the
 * request saw them, and the queries that the follower's store has recorded must have the same
 * answers (see {@link ValidatedRead}). An application's transaction also declares the reads of its
 * function (see {@link Premise}).
 *
 * <p>For specs, there is a coarser check in addition, because a retried request does not send its
 * reads of specs. Specs count as unchanged if no object in the request's scope has since been
 * created, deleted or given a new spec (see {@link ConflictTracker}). This check ignores records,
 * tasks, and the progress of nodes and roll-outs.
 *
 * <p>If a spec has changed and the request writes a single object or is a transaction, the leader
 * validates the written objects again on the newest state. This step is called readmission. It
 * keeps a client that constantly writes through the leader from starving the clients of followers.
 * Readmission is not used if the request might have written more objects on the newest state, such
 * as another service of the same stack. If a check fails, the follower catches up and runs the
 * request again.
 *
 * <p>A request that arrives again, because its response was lost or late, gets the same response.
 * This class is confined to the leader's loop.
 */
public final class ForwardedWrites implements Reconciler {
  /**
   * Tracks recent changes to data that users set, such as the spec of a service or node. A write
   * that a follower has forwarded is checked for conflicts with these changes.
   */
  private final ConflictTracker specChanges = new ConflictTracker(ForwardedWrites::changesSpec);

  /**
   * Tracks deletions of objects other than tasks, so that a repeated request cannot create an
   * object again after a user has deleted it.
   */
  private final ConflictTracker deletions = new ConflictTracker(ForwardedWrites::isDeleted);

  private final BiPredicate<State, StoreObject> readmission;

  private final AppliedRequestIds applied;

  /**
   * The ids of the forwarded writes that this leader has recently rejected. If a copy of such a
   * write arrives later, it must be rejected too, because the follower already treats the write as
   * not applied.
   */
  private final Set<Long> refused = new LinkedHashSet<>();

  private final Set<WriteCheck> checks;

  public ForwardedWrites(BiPredicate<State, StoreObject> readmission, AppliedRequestIds applied) {
    this(readmission, applied, EnumSet.allOf(WriteCheck.class));
  }

  /**
   * Creates an instance that makes only some checks, so that a test can show what each prevents.
   */
  ForwardedWrites(
      BiPredicate<State, StoreObject> readmission,
      AppliedRequestIds applied,
      Set<WriteCheck> checks) {
    this.applied = applied;
    this.readmission = readmission;
    this.checks = checks;
  }

  /**
   * Applies all writes of a forwarded request to {@code tx}, or rejects the request and writes
   * nothing.
   */
  public Outcome apply(Transaction tx, Write received) {
    Write request = BusyJob.rebase(Overwrites.rebase(received, tx), tx);
    long newest = tx.revision() - 1;
    StoredRecord receipt =
        request.hasReceipt() ? null : RequestReceipts.of(Scope.DEFAULT, request.number());
    Long earlier = committedRevision(tx, request, receipt);
    if (earlier != null) {
      return new Outcome(earlier, earlier);
    }
    WriteCheck failed = firstFailedCheck((StoreTransaction) tx, request);
    if (failed == null && !write((StoreTransaction) tx, request)) {
      failed = WriteCheck.SPEC_CHANGED;
    }
    if (failed != null) {
      refused.add(request.number());
      if (refused.size() > AppliedRequestIds.MAX_RECENT) {
        refused.remove(refused.iterator().next());
      }
      return new Outcome(null, newest, refusal(failed, tx, request));
    }
    if (receipt != null) {
      tx.put(receipt);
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

  private @Nullable WriteCheck firstFailedCheck(StoreTransaction tx, Write request) {
    for (WriteCheck check : checks) {
      if (fails(check, tx, request)) {
        return check;
      }
    }
    return null;
  }

  private boolean fails(WriteCheck check, StoreTransaction tx, Write request) {
    List<Premise> premises = request.premises();
    return switch (check) {
      case ALREADY_REFUSED -> refused.contains(request.number());
      case BELOW_HORIZON -> RequestReceipts.mayBeDeleted(tx, request.base());
      case WRITTEN_OBJECT_CHANGED ->
          request.changes().size() == 0 || firstChangedObject(tx, request) != null;
      case READ_CHANGED -> !ValidatedRead.hold(request.reads(), tx);
      case JOB_RUN_STARTED -> overlooksRuns(tx, request);
      case TRANSACTION_READ_CHANGED ->
          premises != null && Premise.firstChanged(premises, tx) != null;
      // The premises of a transaction include its scopes.
      case SCOPE_REMOVED -> premises == null && !scopesAreOpen(tx, request);
      // A transaction is readmitted while it is written, because its objects may refer to each
      // other.
      case SPEC_CHANGED ->
          premises == null && !specChanges.noneSince(request, tx) && !isReadmitted(tx, request);
    };
  }

  private static WriteRefusal refusal(WriteCheck check, Transaction tx, Write request) {
    if (check == WriteCheck.TRANSACTION_READ_CHANGED) {
      List<Premise> premises = Objects.requireNonNull(request.premises());
      return WriteRefusal.of(Objects.requireNonNull(Premise.firstChanged(premises, tx)));
    }
    Id changed =
        check == WriteCheck.WRITTEN_OBJECT_CHANGED ? firstChangedObject(tx, request) : null;
    String subject =
        Stream.concat(
                request.changes().puts().stream(),
                request.changes().deletes().stream().map(tx::object).filter(Objects::nonNull))
            .filter(each ->
                changed == null ? !RequestReceipts.isReceipt(each) : each.id().equals(changed))
            .map(WriteRefusal::describe)
            .findFirst()
            .orElse("an object that the request deletes");
    return new WriteRefusal(check.label(), subject);
  }

  /** Writes the changes of a request. Returns false if a transaction was not readmitted. */
  private boolean write(StoreTransaction tx, Write request) {
    if (request.premises() != null) {
      return writeTransaction(tx, request);
    }
    request.changes().puts().forEach(tx::put);
    request.changes().deletes().forEach(tx::delete);
    return true;
  }

  /**
   * Writes the changes of an application's transaction, and returns true. If one of its objects is
   * not valid in the newest state, writes nothing and returns false.
   */
  private boolean writeTransaction(StoreTransaction tx, Write request) {
    boolean sameState = request.base() == tx.revision() - 1 && tx.size() == 0;
    boolean ofRecords = request.changes().puts().stream().allMatch(StoredRecord.class::isInstance);
    boolean sameSpecs = !ofRecords && specChanges.noneSince(request, tx);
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
   * Returns the id of the first written or deleted object that no longer has the version that the
   * request saw, or null if there is none.
   */
  private static @Nullable Id firstChangedObject(Transaction tx, Write request) {
    int index = 0;
    for (StoreObject put : request.changes().puts()) {
      if (version(tx.object(put.id())) != request.expected().get(index++)) {
        return put.id();
      }
    }
    for (Id id : request.changes().deletes()) {
      if (version(tx.object(id)) != request.expected().get(index++)) {
        return id;
      }
    }
    return null;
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
    StoreObject made = puts.getFirst();
    boolean known = tx.object(made.id()) != null;
    // If the object does not exist, accept the request only if nothing has been deleted since the
    // follower ran it. The request may be a retry whose first attempt already created the object.
    // If a user has deleted the object since, the retry must not create it again.
    return (known || deletions.noneSince(request, tx))
        && specChanges.noneInGroupSince(made, request, tx)
        && readmission.test(tx, made);
  }

  /** Returns the version of a stored object, or 0 if the object is null. */
  static long version(@Nullable StoreObject object) {
    return object == null ? 0 : object.meta().version();
  }

  private static boolean isDeleted(Change change) {
    return change.after() == null && StoredKind.of(change.id()).conflict() != Conflict.NONE;
  }

  private static boolean changesSpec(Change change) {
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
    specChanges.reset(tx.revision() - 1);
    deletions.reset(tx.revision() - 1);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    specChanges.note(changes, tx.revision());
    deletions.note(changes, tx.revision());
  }

  @Override
  public void end() {
    specChanges.reset(Long.MAX_VALUE);
    deletions.reset(Long.MAX_VALUE);
  }
}
