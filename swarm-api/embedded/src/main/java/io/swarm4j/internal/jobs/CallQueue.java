package io.swarm4j.internal.jobs;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.orchestrator.JobWrites;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.StoreTransaction;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reconciler that starts a job run for each queued call of a job, in the order in which the calls
 * reached the leader.
 *
 * <p>A queued call is stored as a <em>ticket</em>. A ticket is an internal record in the job's
 * scope that holds the call's parameters. Writing a ticket does not modify the job itself. A call
 * through a follower therefore does not conflict with runs that are started on the leader at the
 * same time.
 *
 * <p>When the job may start another run, this reconciler deletes the oldest ticket and starts its
 * run in one commit. A ticket is dropped if it has expired or if the job no longer accepts the
 * call. If the caller is still waiting, it then submits the call again, and that attempt fails with
 * the reason.
 *
 * <p>A new leader restores the order of the queue from the revisions at which the tickets were
 * written. An instance is confined to the leader's control loop.
 */
public final class CallQueue implements Reconciler {
  /**
   * The maximum number of requests to run one job that may be queued in the swarm's state. Further
   * callers wait in their own process until the queue has room.
   */
  static final int MAX_WAITING = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(CallQueue.class);
  private static final RecordKind<Ticket> TICKETS =
      RecordKind.of(
          StoredRecord.RESERVED + "call.", RecordFormat.of(Ticket::encode, Ticket::decode));

  private final Map<ServiceId, Set<RecordId>> queues = new LinkedHashMap<>();

  /** The jobs whose oldest call waits until an enqueued run frees a place in the scope's quota. */
  private final Set<ServiceId> overQuota = new LinkedHashSet<>();

  private final Eligibility eligibility;

  public CallQueue(Eligibility eligibility) {
    this.eligibility = eligibility;
  }

  /**
   * A request to run a job, which is stored in the job's queue until the run can start.
   *
   * @param deadline when the caller stops waiting, by the swarm's clock
   * @param actor the user on whose behalf the run is started
   * @param parameters the parameters of the run, which include the id of the request
   */
  record Ticket(Instant deadline, String actor, Map<String, String> parameters) {
    private Payload encode() {
      List<byte[]> texts = new ArrayList<>(List.of(actor.getBytes(StandardCharsets.UTF_8)));
      parameters.forEach((name, value) -> {
        texts.add(name.getBytes(StandardCharsets.UTF_8));
        texts.add(value.getBytes(StandardCharsets.UTF_8));
      });
      ByteBuffer out =
          ByteBuffer.allocate(
              Long.BYTES + texts.stream().mapToInt(text -> Integer.BYTES + text.length).sum());
      out.putLong(deadline.toEpochMilli());
      texts.forEach(text -> out.putInt(text.length).put(text));
      return new Payload(out.array());
    }

    private static Ticket decode(StoredRecord stored) {
      ByteBuffer in = ByteBuffer.wrap(stored.value().bytes());
      Instant deadline = Instant.ofEpochMilli(in.getLong());
      String actor = readText(in);
      Map<String, String> parameters = new TreeMap<>();
      while (in.hasRemaining()) {
        parameters.put(readText(in), readText(in));
      }
      return new Ticket(deadline, actor, parameters);
    }

    private static String readText(ByteBuffer in) {
      byte[] bytes = new byte[in.getInt()];
      in.get(bytes);
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }

  /** Returns one stored record for each queued request to run the job, in no particular order. */
  public static List<StoredRecord> tickets(State state, Service job) {
    return ticketsOf(job).all(state.in(job.scope()));
  }

  /** Returns the number of queued calls whose timeouts have not expired. */
  public static int waiting(State state, Service job, Instant now) {
    return (int)
        tickets(state, job).stream()
            .filter(each -> now.isBefore(TICKETS.read(each).deadline()))
            .count();
  }

  private static RecordKind<Ticket> ticketsOf(Service job) {
    return TICKETS.with(job.id()).in(job.scope());
  }

  static RecordId ticketId(Service job, String call) {
    return ticketsOf(job).id(call);
  }

  static void add(Transaction tx, Service job, String call, Ticket ticket) {
    tx.put(ticketsOf(job).record(call, ticket));
  }

  /**
   * Converts a queued request to run a job into the change that the job will undergo when that run
   * starts. Admission hooks and storage limits evaluate this change instead of the queued request.
   * Returns null if {@code change} does not queue such a request.
   */
  public static @Nullable Change asRun(Transaction tx, Change change) {
    ServiceId id = change.before() == null ? jobOf(change.latest()) : null;
    if (id == null) {
      return null;
    }
    Service job = ReadSet.unrecorded(tx, () -> Optional.ofNullable(tx.service(id))).orElse(null);
    return job == null
        ? null
        : addingRun(job, tx.now(), TICKETS.read((StoredRecord) change.latest()).parameters());
  }

  /** Returns the change by which quotas and hooks judge a further run of a job. */
  public static Change addingRun(Service job, Instant now, Map<String, String> parameters) {
    JobStatus status =
        Objects.requireNonNullElse(job.job(), new JobStatus(0, now, 0, null, List.of(), List.of()));
    JobRun run =
        new JobRun(
            status.iteration() + 1,
            job.specVersion(),
            0,
            null,
            now,
            null,
            JobRun.State.RUNNING,
            "running",
            parameters,
            false);
    return new Change(job, job.withJob(status.adding(run)));
  }

  /**
   * Checks whether a change {@linkplain #asRun stands for} a call of a job that has enqueued runs.
   * Such a call adds nothing to a full quota, because it waits for the place of one of those runs.
   */
  public static boolean awaitsPlaceOfRequest(Change change) {
    return change.before() instanceof Service before
        && change.after() instanceof Service after
        && before.specVersion() == after.specVersion()
        && before.job() != null
        && after.job() != null
        && after.job().iteration() == before.job().iteration() + 1
        && JobVariables.isCall(after.job().runs().getFirst().parameters())
        && hasEnqueuedRuns(before);
  }

  static boolean hasEnqueuedRuns(Service job) {
    return job.job() != null && job.job().active().stream().anyMatch(JobVariables::isEnqueued);
  }

  private static @Nullable ServiceId jobOf(StoreObject object) {
    return object instanceof StoredRecord record && TICKETS.includes(record)
        ? ServiceId.parse(TICKETS.suffixOf(record))
        : null;
  }

  @Override
  public void begin(Control control, Transaction tx) {
    for (Service service : tx.services()) {
      if (service.spec().mode().isJob()) {
        tickets(tx, service).stream()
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
      ServiceId job = jobOf(change.latest());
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
      Ticket ticket = TICKETS.read(stored);
      if (job != null && accepts(tx, job, ticket)) {
        if (!JobWrites.mayStart(job)) {
          return;
        } else if (hasEnqueuedRuns(job)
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
