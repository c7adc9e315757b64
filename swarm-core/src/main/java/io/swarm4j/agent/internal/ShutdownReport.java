package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToManager.TaskReport;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FormerTexts;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports to the leader the tasks that a node has stopped during its shutdown. This class is
 * confined to the agent's loop.
 *
 * <p>The node has already closed its session, so that it gets no new tasks. Each batch of statuses
 * is therefore sent over a new connection, one batch at a time. If a batch is lost, the leader
 * still detects the shutdown from the missing heartbeats.
 */
final class ShutdownReport {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownReport.class);

  /** How long a node's shutdown waits for the leader to acknowledge its stopped tasks. */
  static final Duration LIMIT = Duration.ofSeconds(2);

  private static final Duration RETRY = Duration.ofMillis(50);

  /**
   * The number of consecutive failures after which the node stops trying to report its stopped
   * tasks to the leader. Several attempts are needed, because the manager that the node reaches may
   * just redirect it to the leader.
   */
  private static final int MAX_FAILURES = 4;

  private final NodeId node;
  private final Loop loop;
  private final Managers managers;
  private final NodeMeter meter;
  private final BiConsumer<TaskId, TaskStatus> onAcknowledged;
  private final List<TaskReport> unacknowledged = new ArrayList<>();
  private Managers.@Nullable Link link;
  private long attempt;
  private boolean busy;
  private int failures;
  private @Nullable CompletableFuture<Void> finished;

  /**
   * Creates an empty report.
   *
   * @param reports whether to send anything
   */
  ShutdownReport(
      NodeId node,
      Loop loop,
      Managers managers,
      NodeMeter meter,
      boolean reports,
      BiConsumer<TaskId, TaskStatus> onAcknowledged) {
    this.meter = meter;
    this.onAcknowledged = onAcknowledged;
    this.node = node;
    this.loop = loop;
    this.managers = managers;
    this.failures = reports ? 0 : MAX_FAILURES;
  }

  /** Queues a task's status for sending. The status is ignored unless it is final. */
  void add(TaskId task, TaskStatus status) {
    if (status.state().isTerminal()) {
      unacknowledged.add(new TaskReport(task, status));
      if (!busy) {
        busy = true;
        loop.execute(this::send);
      }
    }
  }

  /**
   * Signals that no more task statuses will be added to this report. Completes {@code done} when
   * the leader has acknowledged all statuses, when sending has been given up after repeated
   * failures, or when {@link #LIMIT} has passed.
   */
  void finish(CompletableFuture<Void> done) {
    finished = done;
    if (!busy) {
      done.complete(null);
      return;
    }
    Timer limit =
        loop.schedule(
            LIMIT,
            () -> {
              closeLink();
              failures = MAX_FAILURES;
              done.complete(null);
            });
    Callbacks.thenRun(done, limit::cancel);
  }

  private void send() {
    if (unacknowledged.isEmpty() || failures >= MAX_FAILURES) {
      busy = false;
      if (finished != null) {
        finished.complete(null);
      }
      return;
    }
    long mine = attempt;
    int count = unacknowledged.size();
    try {
      link =
          managers.connect(
              answer -> loop.execute(() -> answered(mine, isConfirmation(answer) ? count : 0)),
              () -> loop.execute(() -> answered(mine, 0)));
      List<Sample> usage = new ArrayList<>(meter.ofWithdrawn());
      unacknowledged.forEach(ended -> usage.addAll(meter.ofEnded(ended.task())));
      link.send(new ToManager.Unfit(node, FormerTexts.SHUT_DOWN, unacknowledged, usage, true));
    } catch (RuntimeException unreachable) {
      LOG.debug(
          "node {} cannot reach a manager to report the tasks that it has stopped",
          node,
          unreachable);
      answered(mine, 0);
    }
  }

  private static boolean isConfirmation(ToNode answer) {
    return answer instanceof ToNode.Refused refused && refused.closed();
  }

  private void answered(long which, int heard) {
    if (which == attempt) {
      closeLink();
      List<TaskReport> acknowledged = unacknowledged.subList(0, heard);
      acknowledged.forEach(each -> onAcknowledged.accept(each.task(), each.status()));
      acknowledged.clear();
      failures = heard > 0 ? 0 : failures + 1;
      loop.schedule(heard > 0 ? Duration.ZERO : RETRY, this::send);
    }
  }

  private void closeLink() {
    attempt++;
    if (link != null) {
      link.close();
      link = null;
    }
  }
}
