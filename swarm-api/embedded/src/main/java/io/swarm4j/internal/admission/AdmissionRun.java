package io.swarm4j.internal.admission;

import io.swarm4j.model.Id;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.State;
import io.swarm4j.store.StoreTransaction;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Provisional;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a request under the verdicts that the links have given so far. It reads what the
 * request did from the transaction's journal, so no entrance has to call it.
 */
public final class AdmissionRun {
  private static final ThreadLocal<AdmissionRun> CURRENT = new ThreadLocal<>();

  private final String caller;
  private final boolean ofRecords;
  private final Map<Proposal, Proposal> verdicts;
  private final Set<Proposal> open = new LinkedHashSet<>();

  /** Verdicts that the request has asked for, and written itself. */
  private final Set<Proposal> taken = new HashSet<>();

  /** Ends a run that has proposals without a verdict; the transaction drops what it wrote. */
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
   * @param ofRecords whether any link looks at records
   */
  AdmissionRun(String caller, Map<Proposal, Proposal> verdicts, boolean ofRecords) {
    this.ofRecords = ofRecords;
    this.caller = caller;
    this.verdicts = verdicts;
  }

  /**
   * The spec that the links make of the one that the running request asks for; that one while they
   * have not seen it. Only a request that decides something by the spec needs this.
   */
  static ServiceSpec admitted(State state, @Nullable Service present, ServiceSpec wanted) {
    AdmissionRun review = CURRENT.get();
    if (review == null) {
      return wanted;
    }
    Object before = present == null ? null : present.spec();
    Proposal verdict =
        review.verdicts.get(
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
   * Whether a network, secret or config is what a request for it would store: that has its spec, or
   * the links would make that spec of it.
   */
  public static boolean wouldBecome(Object wanted, StoreObject present) {
    AdmissionRun review = CURRENT.get();
    Proposal stored =
        Proposal.of(review == null ? "" : review.caller, new Change(null, present)).get(0);
    Proposal asked = stored.with(wanted);
    if (review == null || asked.equals(stored)) {
      return asked.equals(stored);
    }
    Proposal verdict = review.verdicts.get(asked);
    if (verdict == null) {
      review.open.add(asked);
      return true; // for this run, which is dropped
    }
    return stored.equals(verdict);
  }

  /**
   * Runs a request, and has its writes follow the verdicts.
   *
   * @param recheck checks an object that a link has changed
   * @throws Pending if the links have not seen all that it did
   */
  <T> T run(StoreTransaction tx, Supplier<T> request, BiConsumer<State, Change> recheck) {
    int start = tx.size();
    T result;
    CURRENT.set(this);
    try {
      result = request.get();
    } finally {
      CURRENT.remove();
    }
    List<Change> changed = new ArrayList<>();
    for (Change change : changesSince(tx, start)) {
      if (change.latest() instanceof StoredRecord && !ofRecords) {
        continue;
      }
      for (Proposal proposal : Proposal.of(caller, change)) {
        Proposal verdict = taken.contains(proposal) ? proposal : verdicts.get(proposal);
        if (verdict == null) {
          open.add(proposal);
        } else if (!verdict.equals(proposal)) {
          changed.add(new Change(change.before(), tx.put(following(verdict, change))));
        } else if (taken.contains(proposal)) {
          changed.add(change);
        }
      }
    }
    if (!open.isEmpty()) {
      throw new Pending(List.copyOf(open), tx.result());
    }
    changed.forEach(change -> recheck.accept(tx, change));
    return asStored(result, changed);
  }

  /** A service that keeps its spec after all gets no new version of it. */
  private static StoreObject following(Proposal verdict, Change change) {
    return change.before() instanceof Service before
            && change.after() instanceof Service after
            && before.spec().equals(verdict.after())
            && Objects.equals(before.job(), after.job())
        ? before
        : verdict.appliedTo(change.latest());
  }

  @SuppressWarnings("unchecked") // the same id leads to an object of the same type
  private static <T> T asStored(T result, List<Change> changed) {
    for (Change change : changed) {
      if (result instanceof StoreObject object && object.id().equals(change.id())) {
        return (T) change.latest();
      }
    }
    return result;
  }

  /** One change for each object but tasks that was written since the journal had a length. */
  static List<Change> changesSince(StoreTransaction tx, int start) {
    Map<Id, Change> net = new LinkedHashMap<>();
    for (Change change : tx.journal().subList(start, tx.size())) {
      if (!(change.latest() instanceof Task)) {
        net.merge(change.id(), change, (first, last) -> new Change(first.before(), last.after()));
      }
    }
    return net.values().stream()
        .filter(change -> change.before() != null || change.after() != null)
        .toList();
  }

  /** The transaction of the store behind the one that a request gets. */
  static StoreTransaction whole(Transaction tx) {
    return (StoreTransaction) Confinement.whole(tx);
  }
}
