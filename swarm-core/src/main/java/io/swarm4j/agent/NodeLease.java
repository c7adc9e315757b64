package io.swarm4j.agent;

import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's permission to run fenced tasks, in a swarm with a failover time. Each answer of the
 * leader renews it. For use on the agent's loop only.
 */
final class NodeLease {
  private final Loop loop;
  private final Consumer<FailoverTiming> expired;
  private final Map<TaskRun, Container> fenced = new ConcurrentHashMap<>();
  private @Nullable Loop watchdog;
  private @Nullable FailoverTiming timing;
  private Instant end = Instant.MIN;
  private Timer timer = Timer.NONE;

  /** Tells {@code expired} when the fenced tasks have to end. */
  NodeLease(Loop loop, Consumer<FailoverTiming> expired) {
    this.loop = loop;
    this.expired = expired;
  }

  /**
   * Has another loop count the lease, and stop the containers even while the agent's is blocked.
   */
  void watchOn(Loop newWatchdog) {
    watchdog = newWatchdog;
  }

  /** A task has heard what is wanted of it. */
  void assigned(TaskRun run) {
    Container container = run.container();
    if (run.isFenced() && container != null) {
      fenced.put(run, container);
    } else {
      removed(run);
    }
  }

  void removed(TaskRun run) {
    fenced.remove(run);
  }

  /** The swarm's timing as the leader last told it; null if it has no leases. */
  @Nullable FailoverTiming timing() {
    return timing;
  }

  /**
   * The leader has answered.
   *
   * @param failover null if the swarm has no leases
   * @param unconfirmed for how long it may have been replaced without knowing
   * @param sent when this node sent what was answered
   */
  void renew(@Nullable Duration failover, @Nullable Duration unconfirmed, Instant sent) {
    FailoverTiming told = FailoverTiming.ofNullable(failover);
    Instant now = loop.now();
    if (told != null && timing != null && sent.isAfter(now)) {
      return; // the clock was set back, so the age of the answer is unknown
    }
    timing = told;
    if (watchdog == null) {
      timer.cancel();
    } else {
      // There a timer that is due comes first. After a pause of the process an answer can be here
      // before the watchdog has woken, and successors of the fenced tasks may run by then.
      watchdog.execute(timer::cancel);
    }
    if (told != null) {
      end = sent.plus(told.lease()).minus(unconfirmed == null ? Duration.ZERO : unconfirmed);
      Duration left = end.isAfter(now) ? Duration.between(now, end) : Duration.ZERO;
      timer =
          watchdog == null
              ? loop.schedule(left, () -> expire(told))
              : watchdog.schedule(left, () -> interrupt(told));
    }
  }

  /** On the watchdog. */
  private void interrupt(FailoverTiming told) {
    fenced.forEach(
        (run, container) -> {
          run.stoppedByWatchdog();
          container.stop(told.stopGrace());
        });
    loop.execute(() -> expire(told));
  }

  private void expire(FailoverTiming told) {
    end = Instant.MIN;
    expired.accept(told);
  }

  /** Whether no fenced task may start now. */
  boolean isExpired() {
    return timing != null && !loop.now().isBefore(end);
  }

  void close() {
    timer.cancel();
  }
}
