package io.swarm4j.agent;

import io.swarm4j.agent.internal.Sample;
import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToManager.TaskReport;
import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the leader which tasks a node has ended while it shuts down.
 *
 * <p>The node's session is over by then, so that it gets no new task. Each batch therefore goes
 * over a connection of its own, one at a time. What does not arrive is found out by the missing
 * heartbeats. For use on the agent's loop only.
 */
final class ShutdownReport {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownReport.class);

  static final String WHY = "the node was shut down";

  /** How long the end of a node waits for the leader's answer. */
  static final Duration LIMIT = Duration.ofSeconds(2);

  private static final Duration RETRY = Duration.ofMillis(50);

  /** Failures in a row after which no manager is asked any more; one may only name the leader. */
  private static final int MAX_FAILURES = 4;

  private final NodeId node;
  private final Loop loop;
  private final Managers managers;
  private final NodeMeter meter;
  private final List<TaskReport> unheard = new ArrayList<>();
  private Managers.@Nullable Link link;
  private long attempt;
  private boolean busy;
  private int failures;
  private @Nullable CompletableFuture<Void> finished;

  /**
   * An empty report.
   *
   * @param connected whether the node had a session until now; otherwise nothing is sent
   */
  ShutdownReport(NodeId node, Loop loop, Managers managers, NodeMeter meter, boolean connected) {
    this.meter = meter;
    this.node = node;
    this.loop = loop;
    this.managers = managers;
    this.failures = connected ? 0 : MAX_FAILURES;
  }

  /** Adds the status of a task, if it has ended. */
  void add(TaskId task, TaskStatus status) {
    if (status.state().isTerminal()) {
      unheard.add(new TaskReport(task, status));
      if (!busy) {
        busy = true;
        loop.execute(this::send);
      }
    }
  }

  /** No more tasks end; completes {@code done} once all is heard, or the time for that is over. */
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
              hangUp();
              failures = MAX_FAILURES;
              done.complete(null);
            });
    var unused = done.thenRun(limit::cancel);
  }

  private void send() {
    if (unheard.isEmpty() || failures >= MAX_FAILURES) {
      busy = false;
      if (finished != null) {
        finished.complete(null);
      }
      return;
    }
    long mine = attempt;
    int count = unheard.size();
    try {
      link =
          managers.connect(
              answer -> loop.execute(() -> answered(mine, isConfirmation(answer) ? count : 0)),
              () -> loop.execute(() -> answered(mine, 0)));
      List<Sample> usage = new ArrayList<>(meter.ofWithdrawn());
      unheard.forEach(ended -> usage.addAll(meter.ofEnded(ended.task())));
      link.send(new ToManager.Unfit(node, WHY, unheard, usage));
    } catch (RuntimeException unreachable) {
      LOG.debug("node {}: no manager hears which tasks have ended", node, unreachable);
      answered(mine, 0);
    }
  }

  private static boolean isConfirmation(ToNode answer) {
    return answer instanceof ToNode.Refused refused && refused.why().equals(WHY);
  }

  private void answered(long which, int heard) {
    if (which == attempt) {
      hangUp();
      unheard.subList(0, heard).clear();
      failures = heard > 0 ? 0 : failures + 1;
      loop.schedule(heard > 0 ? Duration.ZERO : RETRY, this::send);
    }
  }

  private void hangUp() {
    attempt++;
    if (link != null) {
      link.close();
      link = null;
    }
  }
}
