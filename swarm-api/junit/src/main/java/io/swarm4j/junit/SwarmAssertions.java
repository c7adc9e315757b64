package io.swarm4j.junit;

import io.swarm4j.Convergence;
import io.swarm4j.Swarm;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.sim.Invariants;
import java.time.Duration;
import java.util.List;

/**
 * Assertions for tests of simulated and real swarms. In a simulated swarm, virtual time advances
 * while an assertion waits.
 *
 * <pre>{@code
 * SwarmAssertions.assertConverges(swarm, "web", Duration.ofSeconds(30));
 * SwarmAssertions.assertSound(swarm);
 * }</pre>
 *
 * <p>See {@code docs/simulation.md} in the manual.
 */
public final class SwarmAssertions {
  private SwarmAssertions() {}

  /**
   * Asserts that a service matches its spec within a time limit.
   *
   * @param swarm the swarm under test
   * @param service the id, name or unique id prefix of the service
   * @param limit how long to wait
   * @throws AssertionError if the service does not converge in time; the message explains why
   */
  public static void assertConverges(Swarm swarm, String service, Duration limit) {
    Convergence outcome = swarm.services().await(service, limit);
    if (!outcome.isConverged()) {
      throw new AssertionError(
          "service " + service + " did not converge within " + limit + ": " + outcome);
    }
  }

  /**
   * Asserts that a service has exactly the given number of running tasks within a time limit. Tasks
   * that have been told to stop do not count.
   *
   * @param swarm the swarm under test
   * @param service the id, name or unique id prefix of the service
   * @param tasks the expected number of running tasks
   * @param limit how long to wait
   * @throws AssertionError if the service does not reach that number in time
   */
  public static void assertRunning(Swarm swarm, String service, int tasks, Duration limit) {
    if (!swarm.await(_ -> running(swarm, service).size() == tasks, limit)) {
      throw new AssertionError(
          "service "
              + service
              + " has "
              + running(swarm, service).size()
              + " running tasks after "
              + limit
              + ", not "
              + tasks
              + ": "
              + swarm.services().explain(service));
    }
  }

  private static List<Task> running(Swarm swarm, String service) {
    return swarm.services().tasks(service).stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .toList();
  }

  /**
   * Asserts that a node reaches a state within a time limit.
   *
   * @param swarm the swarm under test
   * @param node the id, host name or unique id prefix of the node
   * @param state the expected state
   * @param limit how long to wait
   * @throws AssertionError if the node does not reach the state in time
   */
  public static void assertNode(Swarm swarm, String node, NodeState state, Duration limit) {
    if (!swarm.await(_ -> swarm.nodes().get(node).status().state() == state, limit)) {
      throw new AssertionError(
          "node "
              + node
              + " is "
              + swarm.nodes().get(node).status()
              + " after "
              + limit
              + ", not "
              + state);
    }
  }

  /**
   * Asserts that the current state of a swarm satisfies all of the orchestrator's consistency rules
   * (its invariants).
   *
   * @param swarm the swarm under test
   * @throws AssertionError if an invariant is violated
   */
  public static void assertSound(Swarm swarm) {
    List<String> breaches = Invariants.check(Invariants.ofCore(), swarm.view());
    if (!breaches.isEmpty()) {
      throw new AssertionError("the swarm violates its invariants: " + breaches);
    }
  }

  /**
   * Starts checking the orchestrator's consistency rules (its invariants) after each change to a
   * swarm.
   *
   * @param swarm the swarm under test
   * @return a watch whose {@code close} method throws an {@link AssertionError} if an invariant was
   *     violated
   */
  public static SoundnessWatch watchSoundness(Swarm swarm) {
    return new SoundnessWatch(swarm);
  }
}
