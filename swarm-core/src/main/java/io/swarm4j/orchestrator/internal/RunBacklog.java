package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobSchedule.Concurrency;
import io.swarm4j.model.JobSchedule.MissedRuns;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Queues the due times that a job must make up, however many there are. The first 100 are in {@link
 * JobStatus#waiting}. The others are stored as periods in a record, from which that list is
 * refilled when it runs empty.
 *
 * <p>The methods return the job's new status, which the caller must store in the same transaction.
 */
public record RunBacklog(JobCalendar calendar) {
  private static final int WINDOW = 100;

  /**
   * Each line of a record is one period. The record has the id of the job's service as its name.
   */
  private static final RecordKind<String> PERIODS =
      RecordKind.of(StoredRecord.RESERVED + "backlog", RecordFormat.TEXT).fromAnyScope();

  /** The due times of a schedule after one time, up to and including another. */
  private record Period(Instant after, Instant upTo, String zone, String cron) {
    static Period parse(String line) {
      String[] fields = line.split(" ", 4);
      return new Period(Instant.parse(fields[0]), Instant.parse(fields[1]), fields[2], fields[3]);
    }

    String line() {
      return after + " " + upTo + " " + zone + " " + cron;
    }
  }

  /** Queues the due times after {@code after}, up to and including {@code upTo}. */
  public JobStatus add(Transaction tx, Service job, JobStatus status, Instant after, Instant upTo) {
    JobSchedule schedule = Objects.requireNonNull(job.spec().effectiveJob().schedule());
    String cron = schedule.cron().strip().replaceAll("\\s+", " ");
    Deque<Period> periods = periods(tx, job);
    Period last = periods.peekLast();
    Period added = new Period(after, upTo, schedule.zone(), cron);
    if (last == null) {
      periods.add(added);
      return fill(tx, job, status, periods);
    }
    boolean continues =
        last.upTo.equals(after) && last.zone.equals(added.zone) && last.cron.equals(cron);
    periods.add(continues ? new Period(periods.removeLast().after, upTo, added.zone, cron) : added);
    store(tx, job, periods);
    return status;
  }

  /** Removes the first waiting due time. */
  JobStatus removeFirst(Transaction tx, Service job, JobStatus status) {
    List<Instant> rest = status.waiting().subList(1, status.waiting().size());
    return refill(tx, job, status.withSchedule(status.scheduledUpTo(), rest));
  }

  /** Refills the list of waiting runs if it is empty, as a leader of 0.12.0 may have left it. */
  JobStatus refill(Transaction tx, Service job, JobStatus status) {
    return status.waiting().isEmpty() ? fill(tx, job, status, periods(tx, job)) : status;
  }

  /** Drops the due times that are not in the list of waiting runs. */
  static void dropPeriods(Transaction tx, Service job) {
    if (PERIODS.find(tx, job.id()) != null) {
      PERIODS.delete(tx, job.id());
    }
  }

  private JobStatus fill(Transaction tx, Service job, JobStatus status, Deque<Period> periods) {
    List<Instant> waiting = new ArrayList<>(status.waiting());
    while (!periods.isEmpty()) {
      Period first = periods.removeFirst();
      JobSchedule schedule =
          new JobSchedule(first.cron, first.zone, MissedRuns.RUN_ALL, Concurrency.QUEUE);
      Instant due = calendar.next(schedule, first.after);
      if (due == null || due.isAfter(first.upTo)) {
        continue;
      } else if (waiting.size() >= WINDOW) {
        periods.addFirst(first);
        break;
      }
      periods.addFirst(new Period(due, first.upTo, first.zone, first.cron));
      if (!isKnown(status, due)) {
        waiting.add(due);
      }
    }
    store(tx, job, periods);
    return status.withSchedule(status.scheduledUpTo(), waiting);
  }

  /**
   * Checks whether a due time waits or has had its run, as it may after the clock has gone back.
   */
  static boolean isKnown(JobStatus status, Instant due) {
    return status.waiting().contains(due)
        || status.runs().stream().anyMatch(run -> due.equals(run.due()));
  }

  private static Deque<Period> periods(State state, Service job) {
    return PERIODS
        .get(state, job.id(), "")
        .lines()
        .map(Period::parse)
        .collect(Collectors.toCollection(ArrayDeque::new));
  }

  private static void store(Transaction tx, Service job, Deque<Period> periods) {
    if (periods.isEmpty()) {
      dropPeriods(tx, job);
    } else {
      PERIODS.put(
          tx, job.id(), periods.stream().map(Period::line).collect(Collectors.joining("\n")));
    }
  }
}
