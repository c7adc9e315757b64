package io.swarm4j.store.internal;

import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.store.internal.ObjectTables.Name;
import io.swarm4j.store.internal.collections.PersistentMap;
import io.swarm4j.store.internal.collections.PersistentSet;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The immutable indexes of the services in one version of the swarm's state.
 *
 * @param demand the sum of the demands of all services
 * @param payloadBytes the size of all secrets and configs, which compete with tasks for the heap
 * @param users the ids of the services for each name or id by which a kept spec refers to a
 *     network, a secret or a config. Removed services are included
 */
record ServiceTable(
    Demand demand, long payloadBytes, PersistentMap<Name, PersistentSet<ServiceId>> users) {
  static final ServiceTable EMPTY = new ServiceTable(Demand.NONE, 0, PersistentMap.empty());

  /** Returns the table after an object of any kind has been created, changed or deleted. */
  ServiceTable after(@Nullable StoreObject before, @Nullable StoreObject after) {
    return switch (after == null ? before : after) {
      case Service service -> after(service.id(), (Service) before, (Service) after);
      case VersionedPayload _ ->
          new ServiceTable(demand, payloadBytes + size(after) - size(before), users);
      case null, default -> this;
    };
  }

  @SuppressWarnings("ReferenceEquality") // Most changes of a service keep its specs.
  private ServiceTable after(ServiceId id, @Nullable Service before, @Nullable Service after) {
    Demand total = demand.plus(1, Demand.of(after)).plus(-1, Demand.of(before));
    PersistentMap<Name, PersistentSet<ServiceId>> index = users;
    if (before == null
        || after == null
        || before.spec() != after.spec()
        || before.history() != after.history()) {
      Set<Name> former = names(before);
      for (Name name : names(after)) {
        index = former.remove(name) ? index : index.put(name, ids(index, name).add(id));
      }
      for (Name name : former) {
        PersistentSet<ServiceId> others = ids(index, name).remove(id);
        index = others.isEmpty() ? index.remove(name) : index.put(name, others);
      }
    }
    return new ServiceTable(total, payloadBytes, index);
  }

  PersistentSet<ServiceId> usersOf(String scope, StoredKind kind, String reference) {
    return ids(users, Name.of(scope, kind, reference));
  }

  private static PersistentSet<ServiceId> ids(
      PersistentMap<Name, PersistentSet<ServiceId>> index, Name name) {
    return Objects.requireNonNullElse(index.get(name), PersistentSet.empty());
  }

  private static Set<Name> names(@Nullable Service service) {
    Set<Name> names = new HashSet<>();
    if (service != null) {
      addNames(service.scope(), service.spec().task(), names);
      service.history().forEach(earlier -> addNames(service.scope(), earlier.spec().task(), names));
    }
    return names;
  }

  private static void addNames(String scope, TaskSpec task, Set<Name> names) {
    task.networks().forEach(wish -> names.add(Name.of(scope, StoredKind.NETWORK, wish.network())));
    for (PayloadReference reference : task.container().payloads()) {
      StoredKind kind = reference.isSecret() ? StoredKind.SECRET : StoredKind.CONFIG;
      names.add(Name.of(scope, kind, reference.target()));
    }
  }

  private static long size(@Nullable StoreObject object) {
    return object instanceof VersionedPayload payload ? payload.data().size() : 0;
  }
}
