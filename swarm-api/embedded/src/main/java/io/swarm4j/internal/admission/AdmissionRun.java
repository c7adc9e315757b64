package io.swarm4j.internal.admission;

import io.swarm4j.model.Id;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.Provisional;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.store.internal.queue.CallTickets;
import io.swarm4j.store.internal.queue.RequestTable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to execute a write request under admission control. The attempt uses the decisions
 * that the admission hooks have already made about the request's changes.
 *
 * <p>After the request has run, this class reads its changes from the transaction. API methods
 * therefore cannot bypass admission, and need not invoke it explicitly. If the hooks have not
 * reviewed a change yet, the attempt is aborted with {@link Pending}. {@link AdmissionChain} then
 * has the change reviewed and runs the request again.
 *
 * <p>An instance is confined to the thread that runs the request, and is available to the request
 * through a scoped value.
 */
public final class AdmissionRun {
  private static final ScopedValue<AdmissionRun> CURRENT = ScopedValue.newInstance();

  private final String caller;
  private final boolean reviewsRecords;
  private final Function<Proposal, @Nullable Proposal> verdicts;
  private final Set<Proposal> unreviewed = new LinkedHashSet<>();

  /**
   * The changes that {@link #admitted} has returned to the request, in the form that the admission
   * hooks approved. The request has already written them in that form, so they need no further
   * review.
   */
  private final Set<Proposal> taken = new HashSet<>();

  /**
   * Thrown to abort a request whose changes the admission hooks have not reviewed yet. The
   * request's writes are discarded.
   */
  static final class Pending extends SwarmException implements Provisional {
    private static final long serialVersionUID = 1L;
    final transient List<Proposal> proposals;
    final transient View state;

    Pending(List<Proposal> proposals, View state) {
      super("the request waits for admission");
      this.proposals = proposals;
      this.state = state;
    }
  }

  /**
   * Creates the admission state for one attempt to run a request. A request runs again after the
   * admission hooks have reviewed its changes.
   *
   * @param reviewsRecords whether the hooks must also review changes to the records that users
   *     store in the swarm
   */
  AdmissionRun(
      String caller, Function<Proposal, @Nullable Proposal> verdicts, boolean reviewsRecords) {
    this.reviewsRecords = reviewsRecords;
    this.caller = caller;
    this.verdicts = verdicts;
  }

  /**
   * Returns the service spec including the changes that the admission hooks have made. Returns
   * {@code wanted} if the hooks have not reviewed the spec yet. Admission applies to every request
   * anyway, so a request needs to call this method only if its own logic depends on the final spec.
   */
  static ServiceSpec admitted(State state, @Nullable Service present, ServiceSpec wanted) {
    if (!CURRENT.isBound()) {
      return wanted;
    }
    AdmissionRun review = CURRENT.get();
    Object before = present == null ? null : present.spec();
    Proposal verdict =
        review.verdicts.apply(
            new Proposal(
                review.caller,
                state.confinedTo(),
                Proposal.SERVICE,
                wanted.name(),
                before,
                wanted));
    if (verdict == null || !(verdict.after() instanceof ServiceSpec spec) || spec.equals(wanted)) {
      return wanted;
    }
    review.taken.add(verdict);
    return spec;
  }

  /**
   * Returns whether submitting the spec {@code wanted} would leave an existing network, secret or
   * config unchanged. This is the case if the object already has that spec. It is also the case if
   * the admission hooks would rewrite {@code wanted} to the spec that the object already has.
   */
  public static boolean wouldBecome(Object wanted, StoreObject present) {
    AdmissionRun review = CURRENT.isBound() ? CURRENT.get() : null;
    Proposal stored =
        Proposal.of(review == null ? "" : review.caller, new Change(null, present)).getFirst();
    Proposal asked = stored.with(wanted);
    if (review == null || asked.equals(stored)) {
      return asked.equals(stored);
    }
    Proposal verdict = review.verdicts.apply(asked);
    if (verdict == null) {
      review.unreviewed.add(asked);
      // The admission hooks have not reviewed this spec yet, so the return value does not matter.
      // This execution of the request is discarded, and the request runs again after the review.
      return true;
    }
    return stored.equals(verdict);
  }

  /**
   * Runs a request in a transaction, and applies the decisions of the admission hooks to the
   * objects that the request wrote. If a hook has modified an object, the modified object replaces
   * the original in the transaction.
   *
   * @param recheck validates an object that a hook has modified
   * @throws Pending if the request made a change that the hooks have not reviewed yet
   */
  <T> T run(StoreTransaction tx, Supplier<T> request, BiConsumer<State, Change> recheck) {
    int start = tx.size();
    T result = ScopedValue.where(CURRENT, this).call(request::get);
    List<Change> changed = new ArrayList<>();
    for (Change change : changesSince(tx, start)) {
      if (change.latest() instanceof StoredRecord
          && !reviewsRecords
          && !RequestTable.isRequest(change.latest())) {
        continue;
      }
      for (Proposal proposal : Proposal.of(caller, change)) {
        Proposal verdict = taken.contains(proposal) ? proposal : verdicts.apply(proposal);
        if (verdict == null) {
          unreviewed.add(proposal);
        } else if (!verdict.equals(proposal)) {
          changed.add(new Change(change.before(), tx.put(applyVerdict(verdict, change))));
        } else if (taken.contains(proposal)) {
          changed.add(change);
        }
      }
    }
    if (!unreviewed.isEmpty()) {
      throw new Pending(List.copyOf(unreviewed), tx.result());
    }
    changed.forEach(change -> recheck.accept(tx, change));
    return asStored(result, changed);
  }

  /**
   * Returns the object to store for a change, with the spec that the admission hooks have approved.
   * If the hooks have changed a service's spec back to its existing spec, the existing service is
   * returned, so that no new spec version is created.
   */
  private static StoreObject applyVerdict(Proposal verdict, Change change) {
    return change.before() instanceof Service before
            && change.after() instanceof Service after
            && before.spec().equals(verdict.after())
            && Objects.equals(before.job(), after.job())
        ? before
        : verdict.appliedTo(change.latest());
  }

  @SuppressWarnings("unchecked") // Objects with the same id have the same type.
  private static <T> T asStored(T result, List<Change> changed) {
    for (Change change : changed) {
      if (result instanceof StoreObject object && object.id().equals(change.id())) {
        return (T) change.latest();
      }
    }
    return result;
  }

  /**
   * Returns the changes that the transaction has made, skipping the first {@code start} writes.
   * Several writes of one object are merged into a single change. Changes to tasks are left out.
   */
  static List<Change> changesSince(StoreTransaction tx, int start) {
    Map<Id, Change> net = new LinkedHashMap<>();
    for (Change change : tx.journal().subList(start, tx.size())) {
      if (!(change.latest() instanceof Task)) {
        net.merge(change.id(), change, (first, last) -> new Change(first.before(), last.after()));
        Change run = CallTickets.asRun(tx, change);
        if (run != null) {
          net.putIfAbsent(run.id(), run);
        }
      }
    }
    return net.values().stream()
        .filter(change -> change.before() != null || change.after() != null)
        .toList();
  }

  /**
   * Returns the store's underlying transaction for a transaction that may be confined to a scope.
   */
  static StoreTransaction whole(Transaction tx) {
    return (StoreTransaction) Confinement.whole(tx);
  }
}
