package io.swarm4j.internal.admission;

import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.store.internal.queue.RequestTable;

/**
 * Limits the number and total size of the stored records of one scope. Fixed limits apply in
 * addition to the scope's quota, because every manager keeps all records in memory.
 */
public final class RecordLimits {
  private static final int MAX_RECORDS = 100_000;
  private static final long MAX_BYTES = 64L << 20;

  private static final int MAX_REQUESTS = 100_000;

  private RecordLimits() {}

  /** Rejects a further enqueued request if the scope holds as many as it may. */
  public static void requireRoomForRequest(State state, String scope, String job) {
    if (RequestTable.of(state, scope).count() >= MAX_REQUESTS) {
      throw new ConflictException(
          "the request for job "
              + job
              + " is refused, because the queues of "
              + (scope.isEmpty() ? "the default scope" : "scope " + scope)
              + " are full with "
              + MAX_REQUESTS
              + " requests; wait until some have run, or cancel or discard some");
    }
  }

  /**
   * Rejects a record if storing it would exceed the record limits of its scope, or if it enqueues a
   * request for a job that has been removed.
   */
  public static void check(State any, StoredRecord record) {
    if (RequestTable.isRequest(record) && QueuedRequest.isNew(record)) {
      String job = RequestTable.jobOf(record);
      if (any.in(record.scope()).serviceNamed(job) == null) {
        throw NotFoundException.of("service", job);
      }
      requireRoomForRequest(any, record.scope(), job);
    }
    if (record.isReserved()) {
      return;
    }
    State state = any.in(record.scope());
    StoredRecord before = state.record(record.id());
    long bytes =
        state.recordBytes() + record.value().size() - (before == null ? 0 : before.value().size());
    Scope scope = state.scopeNamed(record.scope());
    long quota =
        scope == null
            ? MAX_RECORDS
            : scope.quota().limit(ScopeQuota.Resource.RECORDS).orElse(MAX_RECORDS);
    QuotaFaults.orThrow(
        Check.of("quota")
            .that(
                before != null || quota >= MAX_RECORDS || state.recordCount() < quota,
                "records",
                (state.recordCount() + 1) + " records",
                "at most "
                    + quota
                    + ", the quota of scope "
                    + record.scope()
                    + "; remove some first"));
    String named = record.kind() + " " + record.name();
    Check.of("Record")
        .that(
            before != null || state.recordCount() < MAX_RECORDS,
            "name",
            named,
            "at most " + MAX_RECORDS + " records in a scope; remove some first")
        .that(
            bytes <= MAX_BYTES,
            "value",
            record.value().size() + " bytes for " + named,
            "at most " + MAX_BYTES + " bytes in all records of a scope; remove some first")
        .orThrow();
  }
}
