package io.swarm4j.scheduler;

import io.swarm4j.model.Node;
import java.util.List;

/** The result of evaluating one node for a task, as part of an {@link Explanation}. */
public sealed interface Verdict {

  /** Returns the node that was evaluated. */
  Node node();

  /**
   * The verdict for a node that passes all filters. The components are the criteria by which such
   * nodes are ranked, in order of precedence.
   *
   * @param recentFailures the number of tasks with the same service and spec version that failed on
   *     the node in the last five minutes
   * @param score the weighted sum of all scores, or 0 if there are no scorers
   * @param tasksOfService the number of the service's tasks on the node that have not been ordered
   *     to stop
   * @param tasks the number of tasks of all services on the node that have not been ordered to stop
   */
  record Suits(Node node, int recentFailures, double score, int tasksOfService, int tasks)
      implements Verdict {}

  /**
   * The verdict for a node that at least one filter rejects.
   *
   * @param refusals all rejections of the node, in the order in which they were checked; summaries
   *     count only the first
   */
  record Refused(Node node, List<Refusal> refusals) implements Verdict {
    public Refused {
      refusals = List.copyOf(refusals);
    }
  }

  /**
   * The rejection of a node by one filter.
   *
   * @param filter the name of the filter
   * @param text the reason for the rejection, for users
   */
  record Refusal(String filter, String text) {}
}
