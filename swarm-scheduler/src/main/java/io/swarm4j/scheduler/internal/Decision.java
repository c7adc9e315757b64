package io.swarm4j.scheduler.internal;

import io.swarm4j.model.GenericResource;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import java.util.List;

/** The result of {@link PlacementEngine#place} for one task. */
public sealed interface Decision {

  /** Returns the task as it was passed to the placement engine. */
  Task task();

  /**
   * The decision to run a task on a node.
   *
   * @param assigned the generic resources that the task receives on that node
   */
  record Placed(Task task, NodeId node, List<GenericResource> assigned) implements Decision {
    public Placed {
      assigned = List.copyOf(assigned);
    }
  }

  /**
   * The result for a task that no node accepts.
   *
   * @param text a summary for users, in the same format as Docker's
   * @param reason the same summary in structured form
   */
  record Refused(Task task, String text, Reason.NoSuitableNode reason) implements Decision {}
}
