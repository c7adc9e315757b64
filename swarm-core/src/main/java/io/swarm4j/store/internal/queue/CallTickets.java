package io.swarm4j.store.internal.queue;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the queued calls of jobs.
 *
 * <p>A queued call is stored as a <em>ticket</em>. A ticket is an internal record in the job's
 * scope that holds the call's parameters. Writing a ticket does not modify the job itself. A call
 * through a follower therefore does not conflict with runs that are started on the leader at the
 * same time.
 */
public final class CallTickets {
  /**
   * The maximum number of requests to run one job that may be queued in the swarm's state. Further
   * callers wait in their own process until the queue has room.
   */
  public static final int MAX_WAITING = 1_000;

  private static final RecordKind<Ticket> TICKETS =
      RecordKind.of(
          StoredRecord.RESERVED + "call.", RecordFormat.of(Ticket::encode, Ticket::decode));

  private CallTickets() {}

  /**
   * A request to run a job, which is stored in the job's queue until the run can start.
   *
   * @param deadline when the caller stops waiting, by the swarm's clock
   * @param actor the user on whose behalf the run is started
   * @param parameters the parameters of the run, which include the id of the request
   */
  public record Ticket(Instant deadline, String actor, Map<String, String> parameters) {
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

  public static RecordId ticketId(Service job, String call) {
    return ticketsOf(job).id(call);
  }

  public static void add(Transaction tx, Service job, String call, Ticket ticket) {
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

  public static boolean hasEnqueuedRuns(Service job) {
    return job.job() != null && job.job().active().stream().anyMatch(JobVariables::isEnqueued);
  }

  public static @Nullable ServiceId jobOf(StoreObject object) {
    return object instanceof StoredRecord record && TICKETS.includes(record)
        ? ServiceId.parse(TICKETS.suffixOf(record))
        : null;
  }

  public static Ticket read(StoredRecord stored) {
    return TICKETS.read(stored);
  }
}
