package io.swarm4j;

import io.swarm4j.model.Notice;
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
 * @param notices the conditions that users should know of, but that are no faults
 */
public record Diagnosis(
    String place,
    long intended,
    long applied,
    List<Difference> differences,
    String failure,
    List<Notice> notices) {

  /**
   * Creates a diagnosis with immutable copies of the differences and the notices.
   *
   * @param place the host name of the node, or the name of the swarm if one data plane carries the
   *     traffic of all nodes
   * @param intended the revision of the swarm's state with which the data plane was compared
   * @param applied the revision that the data plane has reported as applied
   * @param differences the differences that were found, including those that were then repaired
   * @param failure the reason why the data plane could not be checked, or an empty string if it was
   *     checked
   * @param notices the conditions that users should know of, but that are no faults
   * @since 0.11.0
   */
  public Diagnosis {
    differences = List.copyOf(differences);
    notices = List.copyOf(notices);
  }

  /**
   * Creates a diagnosis without notices.
   *
   * @param place the host name of the node, or the name of the swarm if one data plane carries the
   *     traffic of all nodes
   * @param intended the revision of the swarm's state with which the data plane was compared
   * @param applied the revision that the data plane has reported as applied
   * @param differences the differences that were found, including those that were then repaired
   * @param failure the reason why the data plane could not be checked, or an empty string if it was
   *     checked
   */
  public Diagnosis(
      String place, long intended, long applied, List<Difference> differences, String failure) {
    this(place, intended, applied, differences, failure, List.of());
  }

  /**
   * {@return whether the data plane could be checked and no difference was found} Notices do not
   * count.
   */
  public boolean isHealthy() {
    return differences.isEmpty() && failure.isEmpty();
  }
}
