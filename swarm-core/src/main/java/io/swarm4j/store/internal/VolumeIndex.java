package io.swarm4j.store.internal;

import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import java.util.List;

/** Finds volumes without scanning their scope. The results are in the order of their ids. */
public final class VolumeIndex {
  private VolumeIndex() {}

  /** Returns the copies of a volume on all nodes. */
  public static List<Volume> named(State state, String scope, String name) {
    return ReadSet.access().volumesNamed(state.in(scope), name);
  }

  /** Returns the volumes that slots have claimed under the name of a service. */
  public static List<Volume> claimedBy(State state, String scope, String service) {
    return ReadSet.access().volumesOf(state.in(scope), service);
  }
}
