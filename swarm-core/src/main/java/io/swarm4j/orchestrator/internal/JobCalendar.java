package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.JobSchedule;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Computes the times at which a job schedule is due. Implementations must be thread-safe and
 * deterministic.
 */
public interface JobCalendar {

  /** Returns the first due time after {@code instant}, or null if there is none. */
  @Nullable Instant next(JobSchedule schedule, Instant instant);

  /** Returns the last due time at or before {@code instant}, or null if there is none. */
  @Nullable Instant last(JobSchedule schedule, Instant instant);
}
