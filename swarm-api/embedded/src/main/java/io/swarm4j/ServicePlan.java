package io.swarm4j;

import io.swarm4j.model.FieldChange;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.internal.RecordText;
import java.time.Duration;
import java.util.List;

/**
 * A prediction of what applying a service spec would do, as {@link Services#plan} returns it. The
 * swarm simulates the change on a copy of the current state, in virtual time, and assumes that
 * nodes respond immediately.
 *
 * <p>The predicted times include the delays and monitoring periods of the update policy. The
 * simulation assumes that programs start and stop instantly and never fail. If the swarm changes
 * before the plan is applied, tasks may run on other nodes than predicted. {@link
 * Services#apply(ServicePlan)} applies the plan only if the service itself has not changed.
 *
 * @param kind whether the service would be created, updated or left unchanged
 * @param version the version that the service had when the plan was created, or 0 for a new service
 * @param spec the spec that would be stored, including the digest of its image if that is known
 * @param changes the fields that differ from the current spec, or an empty list for a new service
 * @param steps the starts and stops of tasks, in chronological order
 * @param fewestRunning the lowest number of tasks that would be running at any time during the
 *     change
 * @param outcome the predicted outcome of the change
 * @param remark the status message of the update, such as why it would wait, or an empty string. It
 *     includes a warning if two tasks would write to the same local volume
 */
public record ServicePlan(
    Kind kind,
    long version,
    ServiceSpec spec,
    List<FieldChange> changes,
    List<Step> steps,
    int fewestRunning,
    Convergence outcome,
    String remark) {

  /**
   * Creates a plan with immutable copies of the lists.
   *
   * @param kind whether the service would be created, updated or left unchanged
   * @param version the version that the service had when the plan was created, or 0 for a new
   *     service
   * @param spec the spec that would be stored, including the digest of its image if that is known
   * @param changes the fields that differ from the current spec, or an empty list for a new service
   * @param steps the starts and stops of tasks, in chronological order
   * @param fewestRunning the lowest number of tasks that would be running at any time during the
   *     change
   * @param outcome the predicted outcome of the change
   * @param remark the status message of the update, such as why it would wait, or an empty string
   */
  public ServicePlan {
    changes = List.copyOf(changes);
    steps = List.copyOf(steps);
  }

  /** The effects that applying a spec can have on a service. */
  public enum Kind {
    /** The service does not exist and would be created. */
    CREATE,
    /** The service exists and would be updated. */
    UPDATE,
    /** The service already has the spec and would not change. */
    NOTHING
  }

  /** The actions that a step of a plan can perform on a task. */
  public enum Action {
    /** The task would be started. */
    START,
    /** The task would be stopped. */
    STOP
  }

  /**
   * The predicted start or stop of one task.
   *
   * @param after the time that has elapsed since the change was stored
   * @param action whether the task starts or stops
   * @param slot the slot of the task
   * @param node the id of the task's node
   * @param hostname the host name of the task's node
   */
  public record Step(Duration after, Action action, SlotKey slot, NodeId node, String hostname) {}

  /**
   * Returns only the starts or only the stops of this plan.
   *
   * @param action the action to select
   * @return the steps that have this action, in chronological order
   */
  public List<Step> steps(Action action) {
    return steps.stream().filter(step -> step.action() == action).toList();
  }

  /** {@return the predicted time until the last task has started or stopped, including delays} */
  public Duration duration() {
    return steps.isEmpty() ? Duration.ZERO : steps.getLast().after();
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
