package io.swarm4j.model.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.EndCause;
import io.swarm4j.model.TaskStatus.Mark;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads how a task has ended. Restart policies, updates, runs, queues and convergence all ask this
 * class, and the agent's {@code FinalStatus} decides what it reads.
 *
 * <p>A task either <em>keeps its result</em>, so that its exit code counts, or it is treated as if
 * the swarm had stopped it or its node were lost. The state and the reason express that difference.
 */
public final class TaskEnds {

  /** The reason for the exit of a task that an injected outage has killed. */
  public static final Reason OUTAGE = new Reason.Stopped("stopped by an injected outage");

  /**
   * The reason of a task that an injected fault has killed, if its compose file has no restart
   * policy.
   */
  public static final Reason KILLED = new Reason.Stopped(FormerTexts.KILLED_BY_FAULT);

  /**
   * The reason for the exit of a task with a restart policy that an injected fault has killed. The
   * agent stores the exit code and {@link Mark#KILLED_UNDER_POLICY} instead.
   */
  public static final Reason KILLED_UNDER_POLICY =
      new Reason.Stopped("killed by an injected fault, under a restart policy");

  private TaskEnds() {}

  /** Returns the cause of a task's end, or null if the task has not ended. */
  public static @Nullable EndCause cause(Task task) {
    TaskStatus status = task.status();
    if (!task.state().isTerminal() || status.endCause() != null) {
      return status.endCause();
    } else if (keepsResult(task)) {
      return EndCause.ITSELF;
    }
    return endedWithNode(task) || task.state() == TaskState.ORPHANED
        ? EndCause.SHUTDOWN
        : EndCause.SWARM;
  }

  /**
   * Returns whether an injected fault has killed the task, so that its end says nothing about its
   * program.
   */
  public static boolean wasKilledByFault(Task task) {
    Set<Mark> marks = task.status().marks();
    return marks.contains(Mark.KILLED_BY_FAULT) || marks.contains(Mark.KILLED_UNDER_POLICY);
  }

  /**
   * Returns whether the task was rejected, or failed for a reason other than the loss of its node.
   */
  public static boolean isOwnFailure(Task task) {
    return (task.state() == TaskState.REJECTED && !isStartedAgain(task.status()))
        || (task.state() == TaskState.FAILED && !endedWithNode(task));
  }

  /**
   * Returns whether the task completed, failed or was rejected, as opposed to being stopped by the
   * swarm or lost with its node.
   */
  public static boolean keepsResult(Task task) {
    return task.state() == TaskState.COMPLETE || isOwnFailure(task);
  }

  /** Returns whether the task failed before its program ran, for example without its image. */
  public static boolean hasNeverStarted(Task task) {
    TaskStatus status = task.status();
    return task.state() == TaskState.REJECTED
        || (isOwnFailure(task)
            && status.container() == null
            && !(status.reason() instanceof Reason.Exited));
  }

  /**
   * Returns whether the task ended because its node was lost, for example when the node restarted
   * or left the swarm. The task's state may be {@code SHUTDOWN} or {@code FAILED}.
   */
  public static boolean endedWithNode(Task task) {
    return (task.state() == TaskState.SHUTDOWN || task.state() == TaskState.FAILED)
        && task.status().reason() instanceof Reason.NodeLost;
  }

  /**
   * Returns whether an ended task is to be replaced because an operator has started its container
   * again, or has deployed its compose file again.
   */
  public static boolean isStartedAgain(TaskStatus status) {
    return status.state().isTerminal()
        && status.reason() instanceof Reason.NodeLost
        && (status.marks().contains(Mark.STARTED_AGAIN)
            || FormerTexts.isStartedAgain(status.err()));
  }

  /** Returns an ended task's status without its result, so that the orchestrator replaces it. */
  public static TaskStatus withoutResult(TaskStatus ended, NodeId node, String why) {
    TaskState state = ended.state() == TaskState.COMPLETE ? TaskState.SHUTDOWN : ended.state();
    return marked(
        ended.withState(state).because(new Reason.NodeLost(node, why), ended.err()),
        Mark.STARTED_AGAIN);
  }

  /** Returns a copy of the status with one more mark. */
  public static TaskStatus marked(TaskStatus status, Mark mark) {
    Set<Mark> marks = EnumSet.of(mark);
    marks.addAll(status.marks());
    return status.withMarks(marks);
  }
}
