package io.swarm4j.agent;

import io.swarm4j.model.NodeId;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Self-fencing: stops the tasks of a node that must not keep running while it has no contact with a
 * manager.
 *
 * <p>What counts is when the node last asked something that was answered, so that no manager has
 * heard of the node later than that without the node knowing. A limit below two heartbeats counts
 * as two, since a node in contact may be silent for one; managers call it down only after three.
 */
final class SelfFencing {
  private final NodeId node;
  private final Loop loop;
  private final Set<TaskRun> runs = new LinkedHashSet<>(); // that mind, or did
  private Instant heard;
  private Duration shortest = Duration.ZERO;
  private Timer timer = Timer.NONE;

  SelfFencing(NodeId node, Loop loop) {
    this.node = node;
    this.loop = loop;
    this.heard = loop.now();
  }

  /** A manager has answered what was asked at {@code asked}. */
  void answered(Instant asked) {
    if (asked.isAfter(heard)) {
      heard = asked;
    }
  }

  /** The node asks again after {@code heartbeat}. */
  void asksAfter(Duration heartbeat) {
    shortest = heartbeat.multipliedBy(2);
  }

  /** A task has heard what is wanted of it. */
  void assigned(TaskRun run) {
    if (run.isolationLimit() != null || run.isFenced()) {
      runs.add(run);
    }
  }

  /** A task is gone from the node. */
  void removed(TaskRun run) {
    runs.remove(run);
  }

  /** The node's lease has expired: its fenced tasks end within {@code grace}. */
  void loseLease(Duration grace) {
    List.copyOf(runs).stream()
        .filter(TaskRun::isFenced)
        .forEach(run -> run.stop(StopCause.leaseExpired(run.graceWithin(grace), node)));
  }

  /** Starts the fenced tasks that have waited for a lease. */
  void resume() {
    List.copyOf(runs).stream().filter(TaskRun::isFenced).forEach(TaskRun::advance);
  }

  /** Watches over the tasks, if any of them minds. */
  void watch() {
    timer.cancel();
    plan();
  }

  private void plan() {
    Duration first = null;
    for (TaskRun run : runs) {
      Duration limit = limit(run);
      if (limit != null && (first == null || limit.compareTo(first) < 0)) {
        first = limit;
      }
    }
    if (first != null) {
      Duration left = Duration.between(loop.now(), heard.plus(first));
      timer = loop.schedule(left.isNegative() ? Duration.ZERO : left, this::look);
    }
  }

  private @Nullable Duration limit(TaskRun run) {
    Duration limit = run.isolationLimit();
    return limit == null || limit.compareTo(shortest) >= 0 ? limit : shortest;
  }

  private void look() {
    for (TaskRun run : List.copyOf(runs)) {
      Duration limit = limit(run);
      if (limit != null && !loop.now().isBefore(heard.plus(limit))) {
        run.stop(StopCause.isolated(run.grace(), node, limit));
      }
    }
    plan();
  }

  void close() {
    timer.cancel();
  }
}
