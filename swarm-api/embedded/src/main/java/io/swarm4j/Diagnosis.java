package io.swarm4j;

import io.swarm4j.network.dataplane.Difference;
import java.util.List;

/**
 * The differences that the {@link Doctor} has found between the intended and the actual
 * configuration of one data plane. A data plane is the component that carries the network traffic
 * of tasks.
 *
 * @param place the host name of the node, or the name of the swarm if one data plane carries the
 *     traffic of all nodes
 * @param intended the revision of the swarm's state with which the data plane was compared
 * @param applied the revision that the data plane has reported as applied
 * @param differences the differences that were found, including those that were then repaired
 * @param failure the reason why the data plane could not be checked, or an empty string if it was
 *     checked
 */
public record Diagnosis(
    String place, long intended, long applied, List<Difference> differences, String failure) {

  /**
   * Creates a diagnosis with an immutable copy of the differences.
   *
   * @param place the host name of the node, or the name of the swarm if one data plane carries the
   *     traffic of all nodes
   * @param intended the revision of the swarm's state with which the data plane was compared
   * @param applied the revision that the data plane has reported as applied
   * @param differences the differences that were found, including those that were then repaired
   * @param failure the reason why the data plane could not be checked, or an empty string if it was
   *     checked
   */
  public Diagnosis {
    differences = List.copyOf(differences);
  }

  /** {@return whether the data plane could be checked and no difference was found} */
  public boolean isHealthy() {
    return differences.isEmpty() && failure.isEmpty();
  }
}
