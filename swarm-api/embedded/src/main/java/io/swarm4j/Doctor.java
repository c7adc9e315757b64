package io.swarm4j;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Finds and repairs errors in the network configuration of a swarm. Obtain an instance from {@link
 * Swarm#doctor()}.
 *
 * <p>A data plane is the component that carries the traffic of tasks. The doctor compares the
 * actual configuration of every data plane with the configuration that the swarm's state requires,
 * and reports each difference. The comparison covers listeners, endpoints, maps, devices and name
 * servers. The doctor also tests the connections to other machines, and compares the containers on
 * the engines of this process with the swarm. It adds a diagnosis for each node on which these
 * checks find a problem. Implementations are thread-safe.
 *
 * <p>A diagnosis can also have {@linkplain Diagnosis#notices notices}, which leave it healthy. The
 * problems of the whole swarm, such as a task that waits for its data, are part of the first
 * diagnosis. The command {@code swarm4j doctor} reports the same.
 *
 * <p>See {@code docs/troubleshooting.md} in the manual.
 */
public interface Doctor {

  /**
   * Checks every data plane without changing anything.
   *
   * @return one diagnosis for each data plane
   */
  List<Diagnosis> check();

  /**
   * Checks every data plane asynchronously. See {@link #check} for the details and the possible
   * failures.
   *
   * @return a stage that completes with one diagnosis for each data plane
   */
  CompletionStage<List<Diagnosis>> checkAsync();

  /**
   * Checks every data plane, and repairs missing or wrong configuration. A resource that another
   * program holds, such as a port, cannot be repaired and is reported again by the next check.
   *
   * @return the differences that existed before the repair, as one diagnosis for each data plane
   */
  List<Diagnosis> repair();

  /**
   * Checks and repairs every data plane asynchronously. See {@link #repair} for the details and the
   * possible failures.
   *
   * @return a stage that completes with the differences that existed before the repair, as one
   *     diagnosis for each data plane
   */
  CompletionStage<List<Diagnosis>> repairAsync();
}
