package io.swarm4j.store.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds volumes without scanning their scope. The results are in the order of their ids. */
public final class VolumeIndex {
  private VolumeIndex() {}

  /** Returns the copies of a volume on all nodes. */
  public static List<Volume> named(State state, String scope, String name) {
    return volumes(state.in(scope), own -> new VolumeTable.Named(own, name));
  }

  /** Returns the volumes that slots have claimed under the name of a service. */
  public static List<Volume> claimedBy(State state, String scope, String service) {
    return volumes(state.in(scope), own -> new VolumeTable.OfService(own, service, null));
  }

  /** Returns the volumes that one slot has claimed. */
  public static List<Volume> claimedBy(State state, Service service, SlotKey slot) {
    return volumes(
        state.in(service.scope()), own -> new VolumeTable.OfService(own, service.name(), slot));
  }

  /** Returns the services whose current specs mount a name, in which the slot is not expanded. */
  public static List<Service> mounting(State state, String scope, String name) {
    return StateReader.of(state.in(scope)).mounting(name).stream()
        .flatMap(id -> Stream.ofNullable(state.service(id)))
        .filter(service -> !service.isRemoved())
        .toList();
  }

  private static List<Volume> volumes(State state, Function<String, VolumeTable.Key> keyInScope) {
    StateReader reader = StateReader.of(state);
    return reader.volumes(keyInScope.apply(reader.rule().scope()));
  }
}
