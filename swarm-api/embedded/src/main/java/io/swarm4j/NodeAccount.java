package io.swarm4j;

import io.swarm4j.Convergence.Problem;
import io.swarm4j.ServiceAccount.Standing;
import io.swarm4j.internal.explain.Sentences;
import io.swarm4j.model.Account;
import io.swarm4j.model.Node;
import java.time.Instant;
import java.util.List;

/**
 * A status report of a node, as {@link Nodes#explain(String)} returns it. The report gives the
 * node's desired state, its actual state, why they differ, and what the swarm is doing about the
 * difference.
 *
 * @param node the node
 * @param standing whether the node has reached the state that its spec describes
 * @param wanted a description of the desired state
 * @param running the number of tasks that run on the node
 * @param doing what the swarm is doing about the difference, or why it is doing nothing
 * @param since the time since which the node has been in this condition
 * @param problems the reasons why the node does not match its spec, and any other problems of the
 *     node
 * @since 0.2.0
 */
public record NodeAccount(
    Node node,
    Standing standing,
    String wanted,
    int running,
    String doing,
    Instant since,
    List<Problem> problems) {

  /**
   * Creates a report with an immutable copy of the problems.
   *
   * @param node the node
   * @param standing whether the node has reached the state that its spec describes
   * @param wanted a description of the desired state
   * @param running the number of tasks that run on the node
   * @param doing what the swarm is doing about the difference, or why it is doing nothing
   * @param since the time since which the node has been in this condition
   * @param problems the reasons why the node does not match its spec, and any other problems of the
   *     node
   */
  public NodeAccount {
    problems = List.copyOf(problems);
  }

  /** {@return this report with each part formatted as text for users} */
  public Account inWords() {
    return new Account(
        node.hostname(),
        wanted,
        Sentences.tasks(running) + " running",
        doing,
        since,
        ProblemText.problems(problems));
  }

  /** Returns this report as a sentence for users. */
  @Override
  public String toString() {
    return inWords().toString();
  }
}
