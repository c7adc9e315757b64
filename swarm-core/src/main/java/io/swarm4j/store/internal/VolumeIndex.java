package io.swarm4j.store.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import java.util.List;
import java.util.stream.Stream;

/** Finds volumes without scanning their scope. The results are in the order of their ids. */
public final class VolumeIndex {
  private VolumeIndex() {}

  /** Returns the copies of a volume on all nodes. */
  public static List<Volume> named(State state, String scope, String name) {
    return ReadSet.access().volumesNamed(state.in(scope), name);
  }

  /** Returns the volumes that slots have claimed under the name of a service. */
  public static List<Volume> claimedBy(State state, String scope, String service) {
    return ReadSet.access().volumesOf(state.in(scope), service, null);
  }

  /** Returns the volumes that one slot has claimed. */
  public static List<Volume> claimedBy(State state, Service service, SlotKey slot) {
    return ReadSet.access().volumesOf(state.in(service.scope()), service.name(), slot);
  }

  /** Returns the services whose current specs mount a name, in which the slot is not expanded. */
  public static List<Service> mounting(State state, String scope, String name) {
    return ReadSet.access().mounting(state.in(scope), name).stream()
        .flatMap(id -> Stream.ofNullable(state.service(id)))
        .filter(service -> !service.isRemoved())
        .toList();
  }
}
