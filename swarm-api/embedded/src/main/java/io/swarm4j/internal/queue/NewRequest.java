package io.swarm4j.internal.queue;

import io.swarm4j.internal.admission.RecordLimits;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.store.internal.queue.RequestTable;
import io.swarm4j.time.internal.Times;
import io.swarm4j.write.internal.Premise;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A request that a caller enqueues, from the validation of its input until it is stored. */
public final class NewRequest {

  private final Host host;
  private final String job;
  private final Map<String, String> arguments;
  private final @Nullable Instant due;
  private final String key;
  private final RecordId id;
  private final long sequence;
  private final String trace;

  /** Validates the input, and captures the trace of the calling thread. */
  public NewRequest(
      Host host,
      String job,
      Map<String, String> parameters,
      @Nullable Instant due,
      @Nullable String key) {
    SwarmOptions options = host.options();
    if (options.dataDirectory() == null
        && !options.queueInMemory()
        && Times.isReal(options.time())) {
      throw new SwarmException(
          "no request for job "
              + job
              + " was stored, because a swarm without a data directory would lose it at its next stop. Set Swarm.Builder.dataDirectory or swarm4j.data-directory, or accept that loss with queueInMemory() or swarm4j.queue-in-memory=true");
    }
    Check check = Check.of("Jobs").present(job, "job");
    parameters.forEach((name, value) -> check.present(value, "parameters." + name));
    check.orThrow();
    this.arguments = new TreeMap<>(parameters);
    long bytes = Math.max(bytesOf(arguments.values()), bytesOf(arguments.keySet()));
    check
        .that(
            bytes <= QueuedRequest.MAX_PARAMETER_BYTES,
            "parameters",
            bytes + " bytes",
            "at most "
                + QueuedRequest.MAX_PARAMETER_BYTES
                + " bytes; store more elsewhere, and pass its address")
        .orThrow();
    this.host = host;
    this.job = job;
    this.due = due == null ? null : RequestWrites.checkedDue(due);
    this.key = key == null ? "" : RequestWrites.checkedKey(key);
    this.id = host.requestIds().nextId();
    this.sequence = host.requestIds().nextSequence();
    this.trace = host.callContext().trace(job);
  }

  private static long bytesOf(Collection<String> texts) {
    return texts.stream().mapToLong(text -> Payload.of(text).size()).sum();
  }

  /** Returns the id that users see. */
  public String id() {
    return JobVariables.keyOf(id);
  }

  /** Returns the texts by which a repeated transaction is recognized. */
  public List<String> content() {
    List<String> texts = new ArrayList<>(List.of("enqueue", job, key));
    arguments.forEach((name, value) -> texts.addAll(List.of(name, value)));
    texts.add(String.valueOf(due));
    return texts;
  }

  public int size() {
    return JobRuns.size(arguments) + key.length() + trace.length();
  }

  public boolean hasKey() {
    return !key.isEmpty();
  }

  /**
   * Returns the record that holds the request's key. Without a key, that record never exists, so
   * the request conflicts with no other.
   */
  public Premise.Key target(String scope) {
    return new Premise.Key(
        Premise.Type.RECORD, scope, RequestTable.kindOf(job).name(), QueuedRequest.nameForKey(key));
  }

  /**
   * Checks whether the request's job exists and accepts its parameters, as far as a state knows.
   */
  public boolean fitsItsJob(State state) {
    Service present = state.serviceNamed(job);
    return present != null && CallArguments.faults(state, present, arguments).isEmpty();
  }

  /** Checks whether the request's key is free, or belongs to a request that is blocked. */
  public boolean getsKey(State scope) {
    StoredRecord holder = (StoredRecord) target(scope.confinedTo()).find(scope);
    if (holder == null) {
      return true;
    }
    QueuedRequest other = QueuedRequest.of(holder);
    return other.progress().attempt() == null
        && !QueueReport.whyBlocked(
                scope, scope.serviceNamed(job), List.copyOf(other.arguments().keySet()))
            .isEmpty();
  }

  /**
   * Refuses this request if a running request has its key and other parameters. That run cannot do
   * this request's work, which would be lost.
   */
  public void requireSameIfRunning(State scope) {
    if (target(scope.confinedTo()).find(scope) instanceof StoredRecord holder) {
      QueuedRequest other = QueuedRequest.of(holder);
      if (other.progress().attempt() != null
          && !JobVariables.arguments(other.arguments()).equals(arguments)) {
        throw new ConflictException(
            ConflictException.Kind.EXISTS,
            "no request for job "
                + job
                + " was stored, because its key belongs to a request that is already running with other parameters; enqueue it again when that run has ended, or use another key");
      }
    }
  }

  /**
   * Checks the request against its job, and stores it if it {@linkplain #getsKey gets its key}. A
   * blocked request with that key is kept as failed. The job's service changes with each run, so
   * reading it must not cause a conflict. The leader checks again that the job exists and that the
   * queue has room.
   */
  public void store(Transaction tx, String actor, boolean getsKey) {
    ReadSet.unrecorded(
        tx,
        () -> {
          Service present = acceptingJob(tx);
          if (getsKey && (!hasKey() || getsKey(tx))) {

            RecordLimits.requireRoomForRequest(tx, present.scope(), job);
            if (hasKey() && target(present.scope()).find(tx) instanceof StoredRecord blocked) {
              RequestWrites.displace(tx, blocked, id());
            }
            tx.put(
                toRecord(
                    tx,
                    present.name(),
                    CallArguments.traced(tx, present, arguments, trace),
                    actor));
          }
        });
  }

  /** Stores the request without any check, so that a transaction can read its own keys. */
  public void preview(Transaction tx) {
    tx.put(toRecord(tx, job, arguments, ""));
  }

  private StoredRecord toRecord(
      Transaction tx, String name, Map<String, String> parameters, String actor) {
    return new QueuedRequest(
            id, name, key, parameters, actor, sequence, null, QueuedRequest.Progress.dueAt(due))
        .toRecord(tx.confinedTo());
  }

  private Service acceptingJob(Transaction tx) {
    String pending = CallArguments.pendingDeclaration(host.options(), tx, job, arguments);
    if (!pending.isEmpty()) {
      throw new UnavailableException(
          "no request for job " + job + " was stored, because " + pending);
    }
    Service present = JobRuns.findToCall(host, tx, job);
    if (!present.name().equalsIgnoreCase(job)) {
      throw new NotFoundException(
          "no job has the name " + job + "; a request needs the job's name, not its id");
    }
    CallArguments.check(tx, present, arguments);
    if (WorkerLabels.isWorker(present.spec()) && arguments.containsValue(JobVariables.ABSENT)) {
      refuseAbsentValues(present);
    }
    return present;
  }

  /** Rejects the value that a worker's code takes for an omitted parameter, if that is required. */
  private void refuseAbsentValues(Service worker) {
    Check check = Check.of("Jobs");
    for (String name : worker.spec().effectiveJob().required()) {
      check.that(
          !JobVariables.ABSENT.equals(arguments.get(name)),
          Fault.Code.MISSING,
          "parameters." + name,
          JobVariables.ABSENT,
          "another value for this required parameter, because "
              + JobVariables.ABSENT
              + " stands for an omitted one");
    }
    check.orThrow();
  }
}
