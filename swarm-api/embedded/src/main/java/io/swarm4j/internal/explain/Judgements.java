package io.swarm4j.internal.explain;

import io.swarm4j.Convergence.Problem;
import io.swarm4j.NodeAccount;
import io.swarm4j.PortProblem;
import io.swarm4j.ServiceAccount;
import io.swarm4j.ServiceAccount.Standing;
import io.swarm4j.ServiceHealth;
import io.swarm4j.model.Hold;
import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.orchestrator.internal.OutdatedTasks;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Judges the services, tasks and nodes of one state at one point in time, which may be in the past.
 * The live page takes all its judgements from here, so that it agrees with {@code await}, {@code
 * health} and {@code explain}. The record can be used on any thread.
 *
 * @param view the state
 * @param now the time at which the swarm had that state
 * @param placement explains why tasks cannot be scheduled
 * @param ports the published ports that could not be opened
 * @param portsOf returns the ports that could not be opened and that a service needs
 */
public record Judgements(
    View view,
    Instant now,
    PlacementModels placement,
    List<PortProblem> ports,
    Function<Service, List<PortProblem>> portsOf) {

  /** Says whether a service needs the attention of a user. */
  public enum Condition {
    /** The service matches its spec. */
    GOOD,
    /** The service is changing as planned, or is waiting for its promotion. */
    BUSY,
    /** Something has failed, or keeps the service from matching its spec. */
    BAD
  }

  /**
   * The judgement of a service.
   *
   * @param ready the number of ready tasks of any spec, without those in a crash loop
   * @param current the number of replicas that a roll-out of the newest spec need not replace
   * @param looping the newest task of each slot that is in a crash loop
   */
  public record OfService(
      ServiceAccount account, Condition condition, int ready, int current, List<Task> looping) {}

  /** Returns the judgement of a service. */
  public OfService of(Service service) {
    Convergences rules =
        new Convergences(
            view, portsOf.apply(service), placement, now, TaskTally.DEFAULT_STEADY_TIME);
    ServiceAccount account = rules.explanation(service);
    ServiceHealth health = rules.health(service);
    ServiceHealth released = service.hold() == null ? health : rules.health(service.withoutHold());
    List<Task> looping =
        view.tasksOf(service.id()).stream()
            .filter(Task::isDesiredAlive)
            .filter(task -> TaskTally.isInCrashLoop(view, service, task.slot(), now))
            .sorted(Comparator.comparing(Task::slot))
            .toList();
    return new OfService(
        account,
        looping.isEmpty() ? condition(account) : Condition.BAD,
        health.ready(),
        released.ready() - released.outdated() + account.completed(),
        looping);
  }

  /** Returns the explanation of a task, with the verdict of each node on its placement. */
  public Explanation of(Task task) {
    return PlacementModels.shown(placement.explain(task, view, now), view)
        .withAccount(new TaskExplainer(view, placement, now).account(task));
  }

  /** Returns the explanation of a node. */
  public NodeAccount of(Node node) {
    return new NodeExplainer(view, ports, placement, now).account(node);
  }

  /**
   * Checks whether a roll-out of the service's newest spec replaces the task, even if that roll-out
   * is still held.
   */
  public boolean isOld(Service service, Task task) {
    return OutdatedTasks.isOutdated(
        view, service.hold() == null ? service : service.withoutHold(), task);
  }

  private Condition condition(ServiceAccount account) {
    if (account.standing() == Standing.REACHED) {
      return Condition.GOOD;
    } else if (account.problems().stream().anyMatch(this::isFault)) {
      return Condition.BAD;
    } else if (account.standing() == Standing.STOPPED) {
      Hold hold = account.service().hold();
      return hold != null && hold.stage() == Hold.Stage.READY ? Condition.BUSY : Condition.BAD;
    }
    return account.standing() == Standing.ROLLED_BACK
            && account.running() + account.completed() >= account.wanted()
        ? Condition.GOOD
        : Condition.BUSY;
  }

  /** Checks whether a problem is more than a usual step of starting or replacing a task. */
  private boolean isFault(Problem problem) {
    Task task = problem.task() == null ? null : view.task(problem.task());
    return problem.reason() instanceof Reason.NoSuitableNode
        || problem.reason() instanceof Reason.Allocation
        || problem.reason() instanceof Reason.Quota
        || problem.reason() instanceof Reason.CrashLoop
        || problem.reason() instanceof Reason.Unhealthy
        || (task != null && TaskEnds.isOwnFailure(task))
        || (task != null
            && task.status().isServing()
            && task.isDesiredAlive()
            && !TaskTally.serves(view, task));
  }
}
