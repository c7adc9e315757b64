package io.swarm4j.internal.queue;

import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.JobWrites;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.store.internal.queue.CallTickets;
import io.swarm4j.store.internal.queue.CallTickets.Ticket;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reconciler that starts a job run for each queued call of a job, in the order in which the calls
 * reached the leader.
 *
 * <p>When the job may start another run, this reconciler deletes the oldest {@linkplain CallTickets
 * ticket} and starts its run in one commit. A ticket is dropped if it has expired or if the job no
 * longer accepts the call. If the caller is still waiting, it then submits the call again, and that
 * attempt fails with the reason.
 *
 * <p>A new leader restores the order of the queue from the revisions at which the tickets were
 * written. An instance is confined to the leader's control loop.
 */
public final class CallQueue implements Reconciler {

  private static final Logger LOG = LoggerFactory.getLogger(CallQueue.class);

  private final Map<ServiceId, Set<RecordId>> queues = new LinkedHashMap<>();

  /** The jobs whose oldest call waits until an enqueued run frees a place in the scope's quota. */
  private final Set<ServiceId> overQuota = new LinkedHashSet<>();

  private final Eligibility eligibility;

  public CallQueue(Eligibility eligibility) {
    this.eligibility = eligibility;
  }

  @Override
  public void begin(Control control, Transaction tx) {
    for (Service service : tx.services()) {
      if (service.spec().mode().isJob()) {
        CallTickets.tickets(tx, service).stream()
            .sorted(Comparator.comparingLong(ticket -> ticket.meta().version()))
            .forEach(ticket -> queueOf(service.id()).add(ticket.id()));
      }
    }
    List.copyOf(queues.keySet()).forEach(job -> serve(tx, job));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    Set<ServiceId> changed = new LinkedHashSet<>();
    for (Change change : changes) {
      ServiceId job = CallTickets.jobOf(change.latest());
      if (job != null) {
        if (change.after() == null) {
          queueOf(job).remove(change.id());
        } else {
          queueOf(job).add((RecordId) change.id());
        }
        changed.add(job);
      } else if (change.latest() instanceof Service service && queues.containsKey(service.id())) {
        changed.add(service.id());
      }
      if (!overQuota.isEmpty() && mayFreeQuota(change.latest())) {
        changed.addAll(overQuota);
        overQuota.clear();
      }
    }
    changed.forEach(job -> serve(tx, job));
  }

  private static boolean mayFreeQuota(StoreObject changed) {
    return changed instanceof Service
        || changed instanceof Scope
        || (changed instanceof Task task && !task.isDesiredAlive());
  }

  private Set<RecordId> queueOf(ServiceId job) {
    return queues.computeIfAbsent(job, _ -> new LinkedHashSet<>());
  }

  private void serve(Transaction tx, ServiceId id) {
    for (Iterator<RecordId> oldest = queueOf(id).iterator(); oldest.hasNext(); oldest.remove()) {
      StoredRecord stored = tx.record(oldest.next());
      if (stored == null) {
        continue;
      }
      Service job = tx.service(id);
      Ticket ticket = CallTickets.read(stored);
      if (job != null && accepts(tx, job, ticket)) {
        if (!JobWrites.mayStart(job)) {
          return;
        } else if (CallTickets.hasEnqueuedRuns(job)
            && !QueueReport.whyOverQuota(tx, job, eligibility).isEmpty()) {
          overQuota.add(id);
          return;
        }
        start((StoreTransaction) tx, job, ticket);
      }
      tx.delete(stored.id());
    }
    queues.remove(id);
  }

  private static boolean accepts(Transaction tx, Service job, Ticket ticket) {
    return !job.isRemoved()
        && job.spec().mode().isJob()
        && tx.now().isBefore(ticket.deadline())
        && CallArguments.faults(tx, job, JobVariables.arguments(ticket.parameters())).isEmpty();
  }

  /** Starts a run for a call or a request that has waited, on behalf of the user who made it. */
  public static Service startAs(
      StoreTransaction tx, String actor, Service job, Map<String, String> parameters) {
    StoreTransaction.Savepoint before = actor.isEmpty() ? null : tx.savepoint();
    Service started = JobWrites.start(tx, job, null, parameters);
    if (before != null) {
      tx.by(actor, before);
    }
    return started;
  }

  private static void start(StoreTransaction tx, Service job, Ticket ticket) {
    StoreTransaction.Savepoint before = tx.savepoint();
    try {
      startAs(tx, ticket.actor(), job, ticket.parameters());
    } catch (SwarmException tooLarge) {
      // Undoes only the failed start of this job run. Letting the exception escape would discard
      // all writes of the current pass of the leader's control loop.
      tx.rollback(before);
      LOG.warn("job={}: a waiting call cannot start: {}", job.name(), tooLarge.getMessage());
    }
  }

  @Override
  public void end() {
    queues.clear();
    overQuota.clear();
  }
}
