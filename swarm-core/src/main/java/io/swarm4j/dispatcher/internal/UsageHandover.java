package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.Sample;
import io.swarm4j.agent.internal.UsageRequest;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.orchestrator.internal.ControlLoop;
import io.swarm4j.store.State;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Passes the tasks' resource usage totals from one leader to the next before they have been written
 * to the log. This keeps the reported totals from decreasing after a change of leader.
 *
 * <p>A leader reports a total only after a majority of the managers has it in memory. When the
 * agent of a manager registers with a new leader, it sends the totals that it has in memory. The
 * new leader therefore reports usage only after a majority of the managers has registered.
 *
 * <p>An instance lasts for one term of leadership and is confined to the manager's loop.
 */
final class UsageHandover {
  private static final Duration CONFIRMATION = Duration.ofMillis(500);
  private static final Duration REGISTRATION = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Loop loop;
  private final ControlLoop writes;
  private final NodeStreams streams;
  private final UsageLedger ledger;
  private final MonotonicTime ledSince;
  private boolean received;

  UsageHandover(Loop loop, ControlLoop writes, NodeStreams streams, UsageLedger ledger) {
    this.loop = loop;
    this.writes = writes;
    this.streams = streams;
    this.ledger = ledger;
    this.ledSince = MonotonicTime.now(loop);
  }

  MonotonicTime ledSince() {
    return ledSince;
  }

  /**
   * Returns a stage that completes once this leader has the resource usage totals of the earlier
   * leaders. The managers keep these totals in memory, and send them when they register with a new
   * leader. The stage fails if too few managers register within five seconds.
   */
  CompletionStage<Void> received() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    check(done, MonotonicTime.now(loop).plus(REGISTRATION));
    return done;
  }

  private void check(CompletableFuture<Void> done, MonotonicTime end) {
    if (received) {
      done.complete(null);
      return;
    }
    writes
        .submit(UsageHandover::haveRegistered)
        .whenComplete((have, failure) -> {
          if (failure != null) {
            done.completeExceptionally(failure);
          } else if (have) {
            received = true;
            done.complete(null);
          } else if (MonotonicTime.now(loop).isBefore(end)) {
            loop.schedule(POLL_INTERVAL, () -> check(done, end));
          } else {
            done.completeExceptionally(
                new UnavailableException(
                    "usage cannot be reported until a majority of the managers has registered"
                        + " with the new leader; try again"));
          }
        });
  }

  /**
   * Checks whether the new leader can stop waiting for the managers to register and hand over their
   * resource usage totals. This is the case if a majority of the managers has registered, or if no
   * manager is still in the state {@code UNKNOWN}.
   */
  private static boolean haveRegistered(State state) {
    List<NodeState> states = managers(state).stream().map(node -> node.status().state()).toList();
    return !states.contains(NodeState.UNKNOWN)
        || 2 * states.stream().filter(NodeState.READY::equals).count() > states.size();
  }

  /**
   * Sends resource usage totals to all managers, which keep them in memory. Totals that are not in
   * the log yet thus survive a change of leader. The returned stage completes once a majority of
   * the managers has confirmed the totals. If that takes too long, the totals are written to the
   * log instead, and the stage completes when they are committed.
   */
  CompletionStage<Void> share(State state, List<Sample> totals) {
    if (totals.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<Node> managers = managers(state);
    CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    AtomicInteger lacking = new AtomicInteger(managers.size() / 2 + 1);
    TaskRequest remember = new TaskRequest.Meter(new UsageRequest.Remember(totals));
    for (Node node : managers) {

      streams.open(
          node.id(),
          remember,
          0,
          part -> {
            if (part.equals(new FromTask.End(new FromTask.Outcome.Done()))
                && lacking.decrementAndGet() == 0) {
              confirmed.complete(true);
            }
          });
    }
    Timer limit = loop.schedule(CONFIRMATION, () -> confirmed.complete(false));
    return confirmed.thenComposeAsync(
        remembered -> {
          limit.cancel();
          return remembered
              ? CompletableFuture.completedFuture(null)
              : writes.offer(ledger::checkpoint);
        },
        loop);
  }

  private static List<Node> managers(State state) {
    return state.nodes().stream().filter(node -> node.role() == NodeRole.MANAGER).toList();
  }
}
