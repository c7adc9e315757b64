package io.swarm4j.internal.services;

import io.swarm4j.Convergence;
import io.swarm4j.internal.explain.Convergences;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Waits until each of several services has converged or failed, as seen in a single revision of the
 * state.
 *
 * <p>The services are evaluated after every relevant change, and on a timer when the passing of
 * time alone can decide the outcome. Before an outcome is reported, the wait lets the data plane
 * apply that revision and then evaluates the services again. This adds a short delay, but a
 * converged service is then reachable.
 *
 * <p>With {@code docker()}, converged services are then held back until the {@link PortWait} has
 * reached their containers. From then on, the wait can no longer end with a timeout.
 *
 * <p>The timers and the watch of a wait are confined to the watch loop.
 */
public final class OutcomeWait {
  /**
   * The polling interval while the outcome depends on something that produces no state change, such
   * as an unopened port or a missing leader.
   */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /**
   * The pause after an evaluation before a change causes the next one, as a multiple of the time
   * that the evaluation has taken. A large stack would otherwise be evaluated for each of its many
   * commits.
   */
  private static final int PAUSE_FACTOR = 8;

  private static final Duration SHORT_EVALUATION = Duration.ofMillis(1);

  private final Host host;
  private final Loop loop;
  private final SequencedSet<ServiceId> services;
  private final Set<ServiceId> toComplete;
  private final Duration timeout;
  private final Duration steady;
  private final CompletableFuture<Map<ServiceId, Convergence>> result = new CompletableFuture<>();
  private final @Nullable StuckStackDetector deadEnd;
  private final MonotonicTime start;
  private AutoCloseable watch = () -> {};
  private Timer next = Timer.NONE;
  private MonotonicTime pausedUntil;
  private boolean checkPlanned;
  private boolean confirming;
  private boolean late;
  private final @Nullable PortWait ports;

  /** The latest successful outcomes that were held back for {@link #ports}, or an empty map. */
  private Map<ServiceId, Convergence> heldBack = Map.of();

  private Timer heldBackLimit = Timer.NONE;

  /**
   * Whether any awaited service depends on other services. If so, every change to the state
   * triggers a new evaluation.
   */
  private volatile boolean dependent;

  private OutcomeWait(
      Host host,
      List<ServiceId> services,
      Set<ServiceId> toComplete,
      Duration timeout,
      Duration steady,
      @Nullable StuckStackDetector deadEnd) {
    this.host = host;
    this.loop = host.watches().loop();
    this.services = new LinkedHashSet<>(services);
    this.toComplete = toComplete;
    this.deadEnd = deadEnd;
    this.start = MonotonicTime.now(loop);
    this.pausedUntil = start;
    this.timeout = Objects.requireNonNull(timeout, "timeout");
    this.steady = Objects.requireNonNull(steady, "steady");
    this.ports =
        host.options().usesDocker() && steady.compareTo(Duration.ZERO) > 0
            ? new PortWait(host, services, this::check)
            : null;
  }

  /**
   * Starts waiting until the services converge, which means that their tasks match their specs and
   * are ready.
   *
   * @param toComplete the services that have converged only when their tasks have exited
   * @param steady how long a task must have been running before it counts as running
   * @param deadEnd a detector that ends the wait early if the services cannot converge, or null to
   *     wait until the timeout
   * @return a stage with the result for each service, in the order of {@code services}. The stage
   *     fails if the swarm is closed
   */
  public static CompletionStage<Map<ServiceId, Convergence>> begin(
      Host host,
      List<ServiceId> services,
      Set<ServiceId> toComplete,
      Duration timeout,
      Duration steady,
      @Nullable StuckStackDetector deadEnd) {
    OutcomeWait wait = new OutcomeWait(host, services, toComplete, timeout, steady, deadEnd);
    host.watches().untilClosed(wait.result);
    wait.loop.execute(wait::begin);
    return wait.result;
  }

  private void begin() {
    Timer limit = loop.schedule(timeout, this::onTimeout);
    Callbacks.whenComplete(
        result,
        (_, _) -> {
          limit.cancel();
          loop.execute(this::end);
        });
    follow();
  }

  private void end() {
    next.cancel();
    heldBackLimit.cancel();
    Closeables.quietly(watch);
  }

  private void follow() {
    View first = host.known();
    check();
    if (!result.isDone()) {
      watch = host.watches().watch(first.revision(), this::matters, new Follower());
    }
  }

  private boolean matters(Change change) {
    return dependent
        || change.latest() instanceof Node
        || isOfAwaitedTask(change)
        || (change.latest() instanceof Service service && services.contains(service.id()));
  }

  private boolean isOfAwaitedTask(Change change) {
    return change.latest() instanceof Task task && services.contains(task.serviceId());
  }

  private final class Follower implements ChangeFeed.Listener {
    @Override
    public void changed(Commit commit, List<Change> changes) {
      host.firstFailures()
          .note(
              commit.after(), changes.stream().filter(OutcomeWait.this::isOfAwaitedTask).toList());
      checkAfterPause();
    }

    @Override
    public void lost(long revision) {
      follow();
    }
  }

  private Convergences convergenceOf(View view, ServiceId id) {
    return host.convergenceOf(view, view.service(id), steady);
  }

  /**
   * Captures the state, the time and the port problems of each service. One evaluation must use a
   * single snapshot. Otherwise a service could be too young to have converged, and then be too old
   * to need a timer.
   */
  private Map<ServiceId, Convergences> snapshot(View view) {
    Map<ServiceId, Convergences> snapshot = new LinkedHashMap<>();
    services.forEach(id -> snapshot.put(id, convergenceOf(view, id)));
    return snapshot;
  }

  private @Nullable Convergence judge(Convergences present, ServiceId id) {
    Convergence outcome = judgeInStack(present, id);
    return hasYetToComplete(outcome) ? null : outcome;
  }

  /** Judges a service. In the wait for a stack, a tolerated failure counts as convergence. */
  private @Nullable Convergence judgeInStack(Convergences present, ServiceId id) {
    Convergence outcome = present.judge(id);
    if (outcome != null && host.deployments().holds(id)) {
      return null;
    } else if (outcome instanceof Convergence.Converged converged
        && EndedServices.includes(host, converged.service().spec())) {
      outcome = EndedServices.judge(present.view(), converged);
    }
    if (outcome instanceof Convergence.Converged converged && !toComplete.contains(id)) {
      outcome = EndedServices.requireServing(present.view(), converged);
    }
    Service service = present.view().service(id);
    return deadEnd != null
            && service != null
            && !ToleratedFailures.warning(present.view(), service, outcome).isEmpty()
        ? new Convergence.Converged(service, 0)
        : outcome;
  }

  private void reportToleratedFailures(View view) {
    for (ServiceId id : services) {
      Service service = view.service(id);
      if (deadEnd != null && service != null && ComposeProject.includes(service.spec())) {
        String warning =
            ToleratedFailures.warning(view, service, convergenceOf(view, id).judge(id));
        if (!warning.isEmpty()) {
          ToleratedFailures.report(service, warning);
        }
      }
    }
  }

  private boolean hasYetToComplete(@Nullable Convergence outcome) {
    return outcome instanceof Convergence.Converged converged
        && toComplete.contains(converged.service().id())
        && !converged.service().spec().mode().isJob()
        && converged.tasks() > 0;
  }

  private void checkAfterPause() {
    MonotonicTime now = MonotonicTime.now(loop);
    if (!pausedUntil.isAfter(now)) {
      check();
      MonotonicTime end = MonotonicTime.now(loop);
      Duration took = now.until(end).minus(SHORT_EVALUATION);
      pausedUntil =
          end.plus(Collections.min(List.of(took.multipliedBy(PAUSE_FACTOR), POLL_INTERVAL)));
    } else if (!checkPlanned) {
      checkPlanned = true;
      loop.schedule(
          now.until(pausedUntil),
          () -> {
            checkPlanned = false;
            checkAfterPause();
          });
    }
  }

  private void check() {
    if (confirming || result.isDone()) {
      return;
    }
    View view = host.known();
    dependent =
        services.stream()
            .map(view::service)
            .anyMatch(service -> service != null && !service.spec().task().dependsOn().isEmpty());
    boolean isLed = host.state().isLed();
    Map<ServiceId, Convergences> snapshot = snapshot(view);
    if (isLed && outcomes(snapshot) != null) {
      confirming = true;
      host.network()
          .inForce(host.known().revision())
          .whenComplete((_, _) -> loop.execute(this::confirm));
      return;
    }
    next.cancel();
    MonotonicTime now = MonotonicTime.now(loop);
    if (deadEnd != null
        && isLed
        && deadEnd.isReached(view, id -> judge(convergenceOf(view, id), id), now)) {
      giveUp(start.until(now));
      return;
    }
    boolean soon =
        !isLed
            || services.stream().anyMatch(host.deployments()::holds)
            || (deadEnd != null && deadEnd.isGracePeriodRunning());
    Duration wait = soon ? POLL_INTERVAL : untilNext(snapshot);
    next = wait == null ? Timer.NONE : loop.schedule(wait, this::check);
  }

  /**
   * Completes the wait if every awaited service still has a final result, such as converged or
   * failed. This second evaluation runs after the data plane has applied the state in which the
   * results were first found.
   */
  private void confirm() {
    confirming = false;
    Map<ServiceId, Convergence> outcomes =
        host.state().isLed() ? outcomes(snapshot(host.known())) : null;
    if (outcomes != null && awaitsPorts(outcomes)) {
      holdBack(outcomes);
    } else if (outcomes != null) {
      reportToleratedFailures(host.known());
      result.complete(outcomes);
    } else if (late) {
      onTimeout();
    } else {
      check();
    }
  }

  private boolean awaitsPorts(Map<ServiceId, Convergence> outcomes) {
    return ports != null
        && !late
        && !result.isDone()
        && outcomes.values().stream().allMatch(Convergence::isConverged)
        && ports.probe(host.known());
  }

  /** Keeps a success for later. The limit ends the wait even if containers keep being replaced. */
  private void holdBack(Map<ServiceId, Convergence> outcomes) {
    if (heldBack.isEmpty()) {
      heldBackLimit = loop.schedule(PortWait.LIMIT, this::onTimeout);
    }
    heldBack = outcomes;
  }

  private @Nullable Map<ServiceId, Convergence> outcomes(Map<ServiceId, Convergences> snapshot) {
    Map<ServiceId, Convergence> outcomes = new LinkedHashMap<>();
    for (ServiceId id : services) {
      Convergence outcome = judge(Objects.requireNonNull(snapshot.get(id)), id);
      if (outcome == null || outcome instanceof Convergence.TimedOut) {
        // Keeps waiting, because the service is still changing or waits for a paused node, which
        // may be reactivated before the timeout.
        return null;
      }
      outcomes.put(id, outcome);
    }
    return outcomes;
  }

  /**
   * Returns how long to wait before evaluating the services again if the state does not change, or
   * null if only a state change can produce an outcome.
   */
  private @Nullable Duration untilNext(Map<ServiceId, Convergences> snapshot) {
    List<Duration> waits = new ArrayList<>();
    for (ServiceId id : services) {
      Convergences present = Objects.requireNonNull(snapshot.get(id));
      Instant due = present.next(id);
      if (due.isBefore(Instant.MAX)) {
        waits.add(Duration.between(present.now(), due));
      } else if (!present.ports().isEmpty()) {
        waits.add(POLL_INTERVAL);
      }
    }
    return waits.stream().min(Duration::compareTo).orElse(null);
  }

  private void onTimeout() {
    late = true;
    if (confirming || result.isDone()) {
      return;
    }
    giveUp(timeout);
  }

  private void giveUp(Duration waited) {
    View view = host.known();
    Map<ServiceId, Convergence> outcomes = new LinkedHashMap<>();
    for (ServiceId id : services) {
      Convergences present = convergenceOf(view, id);
      Convergence outcome =
          host.state().isLed()
              ? judgeInStack(present, id)
              : present.leaderless(id, waited, host.state().logFailures());
      if (hasYetToComplete(outcome) && outcome instanceof Convergence.Converged running) {
        String text = "it still runs, but is expected to complete; check its log, or wait longer";
        Convergence.Problem problem =
            new Convergence.Problem(null, running.service().name(), TaskState.RUNNING, null, text);
        outcome =
            new Convergence.TimedOut(waited, running.tasks(), running.tasks(), List.of(problem));
      } else if (outcome instanceof Convergence.TimedOut blocked) {
        outcome =
            new Convergence.TimedOut(
                waited, blocked.running(), blocked.wanted(), blocked.problems());
      }
      if (outcome == null || outcome instanceof Convergence.TimedOut) {
        outcome = heldBack.getOrDefault(id, outcome);
      }
      outcomes.put(id, outcome == null ? present.timedOut(id, waited) : outcome);
    }
    result.complete(outcomes);
  }
}
