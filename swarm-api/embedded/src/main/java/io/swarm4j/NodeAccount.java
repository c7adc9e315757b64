package io.swarm4j;

import io.swarm4j.Convergence.Problem;
import io.swarm4j.ServiceAccount.Standing;
import io.swarm4j.internal.explain.Sentences;
import io.swarm4j.model.Account;
import io.swarm4j.model.Node;
import java.time.Instant;
import java.util.List;

/**
 * What a node should do, what it does, why the two differ, and what the swarm does about it.
 *
 * @param node the node
 * @param standing how far it is from what its spec says
 * @param wanted what its spec says, in words
 * @param running number of tasks that run on it
 * @param doing what the swarm does about the difference, or why it does nothing
 * @param since since when
 * @param problems what keeps it from being what its spec says, and what else troubles it
 */
public record NodeAccount(
    Node node,
    Standing standing,
    String wanted,
    int running,
    String doing,
    Instant since,
    List<Problem> problems) {

  public NodeAccount {
    problems = List.copyOf(problems);
  }

  /** The same in words. */
  public Account inWords() {
    return new Account(
        node.hostname(),
        wanted,
        Sentences.tasks(running) + " running",
        doing,
        since,
        ProblemText.problems(problems));
  }

  /** A sentence for users. */
  @Override
  public String toString() {
    return inWords().toString();
  }
}
