package io.swarm4j.store.internal;

import io.swarm4j.model.Network;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Answers questions about the services of all scopes without scanning them. */
public final class ServiceIndex {
  /**
   * The network that the tasks of a named scope join in the kernel data plane if their spec lists
   * no network.
   */
  public static final String DEFAULT_NETWORK = "default";

  private ServiceIndex() {}

  /** Returns the sum of the demands of all services. */
  public static Demand demand(State state) {
    return StateReader.of(state).serviceTable().demand();
  }

  /** Returns the size of all secrets and configs, and of the records of the state's scope. */
  public static long dataBytes(State state) {
    return StateReader.of(state).serviceTable().payloadBytes() + state.recordBytes();
  }

  /** Returns the number of objects of a kind other than tasks, in all scopes. */
  public static int count(State state, StoredKind kind) {
    return StateReader.of(state).objectTables().table(kind).size();
  }

  /**
   * Returns the services that may use a network, including removed ones. Tasks also join the
   * ingress network and the default network of a scope without naming them.
   */
  public static List<Service> mayUse(State state, Network network) {
    if (network.spec().ingress()) {
      return state.services();
    } else if (!network.scope().isEmpty() && network.name().equalsIgnoreCase(DEFAULT_NETWORK)) {
      return state.in(network.scope()).services();
    }
    return users(state, network, StoredKind.NETWORK, network.name());
  }

  /**
   * Returns the services that may use a version of a secret or a config, including removed ones.
   */
  public static <T extends StoreObject & VersionedPayload> List<Service> mayUsePayload(
      State state, T payload) {
    PayloadVersion which = payload.which();
    StoredKind kind = which.secret() ? StoredKind.SECRET : StoredKind.CONFIG;
    return users(state, payload, kind, which.name(), which.name() + "@" + which.version());
  }

  private static List<Service> users(
      State state, StoreObject used, StoredKind kind, String... names) {
    Set<ServiceId> ids = new TreeSet<>();
    Stream.concat(Stream.of(names), Stream.of(used.id().toString()))
        .forEach(name ->
            StateReader.of(state)
                .serviceTable()
                .usersOf(used.scope(), kind, name)
                .forEach(ids::add));
    return ids.stream().flatMap(id -> Stream.ofNullable(state.service(id))).toList();
  }
}
