package io.swarm4j.network.internal.dataplane;

import io.swarm4j.network.dataplane.Difference;
import java.util.List;

/**
 * The result of comparing a data plane with its desired state.
 *
 * @param intended the revision of the state that the data plane was compared with
 * @param applied the revision that the data plane had applied
 * @param differences the differences that were found; empty if the data plane is as desired
 * @since 0.2.0
 */
public record Inspection(long intended, long applied, List<Difference> differences) {

  /** Creates an instance with an immutable copy of the list. */
  public Inspection {
    differences = List.copyOf(differences);
  }
}
