package io.swarm4j.store.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import io.swarm4j.store.internal.collections.PersistentMap;
import io.swarm4j.store.internal.collections.PersistentSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable table of the scopes at one revision, with an index of the objects in each scope. A
 * scope is the part of the swarm that belongs to one tenant. The objects of the default scope are
 * not indexed. Neither are tasks, which are found through their services.
 *
 * @param members the ids of each scope's objects, keyed first by scope name and then by the simple
 *     class name of the object
 * @param publishers the ids of the services that publish each port number, in their current or an
 *     earlier spec. This index covers all scopes, because published ports are the only namespace
 *     that scopes share
 */
record ScopeTable(
    PersistentMap<ScopeId, Scope> byId,
    PersistentMap<String, Scope> byName,
    PersistentMap<String, PersistentMap<String, PersistentSet<Id>>> members,
    PersistentMap<Integer, PersistentSet<Id>> publishers) {
  static final ScopeTable EMPTY =
      new ScopeTable(
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty());

  /**
   * Returns whether there are no named scopes, so that every object belongs to the default scope.
   */
  boolean isEmpty() {
    return byId.isEmpty() && members.isEmpty();
  }

  /** Returns the table that results from a change of an object of any kind. */
  ScopeTable after(Change change) {
    StoreObject object = change.latest();
    return switch (object) {
      case Task _ -> this;
      case Scope scope ->
          change.after() == null
              ? new ScopeTable(
                  byId.remove(scope.id()), byName.remove(scope.name()), members, publishers)
              : new ScopeTable(
                  byId.put(scope.id(), scope),
                  byName.put(scope.name(), scope),
                  members,
                  publishers);
      case Service _ -> withMember(change).withPorts(change);
      case Cluster _,
          Config _,
          Network _,
          Node _,
          Secret _,
          StoredRecord _,
          UsageAccount _,
          Volume _ ->
          withMember(change);
    };
  }

  private ScopeTable withMember(Change change) {
    StoreObject object = change.latest();
    if (object.scope().isEmpty() || (change.before() != null && change.after() != null)) {
      return this;
    }
    String scope = object.scope();
    String kind = object.getClass().getSimpleName();
    PersistentSet<Id> ids = ids(scope, kind);
    ids = change.after() == null ? ids.remove(object.id()) : ids.add(object.id());
    var kinds = ids.isEmpty() ? kinds(scope).remove(kind) : kinds(scope).put(kind, ids);
    return new ScopeTable(
        byId,
        byName,
        kinds.isEmpty() ? members.remove(scope) : members.put(scope, kinds),
        publishers);
  }

  private ScopeTable withPorts(Change change) {
    Set<Integer> before = ports(change.before());
    Set<Integer> after = ports(change.after());
    if (before.equals(after)) {
      return this;
    }
    PersistentMap<Integer, PersistentSet<Id>> index = publishers;
    for (int port : before) {
      PersistentSet<Id> others = publishing(port).remove(change.id());
      if (!after.contains(port)) {
        index = others.isEmpty() ? index.remove(port) : index.put(port, others);
      }
    }
    for (int port : after) {
      index = index.put(port, publishing(port).add(change.id()));
    }
    return new ScopeTable(byId, byName, members, index);
  }

  PersistentSet<Id> publishing(int port) {
    return Objects.requireNonNullElse(publishers.get(port), PersistentSet.empty());
  }

  private static Set<Integer> ports(@Nullable StoreObject object) {
    Set<Integer> ports = new HashSet<>();
    if (object instanceof Service service) {
      Consumer<PortSpec> add = port -> ports.add(port.published());
      service.endpoint().ports().forEach(add);
      service.spec().endpoint().ports().forEach(add);
      service.history().forEach(earlier -> earlier.spec().endpoint().ports().forEach(add));
      ports.remove(0);
    }
    return ports;
  }

  /**
   * Returns the objects of the given type that belong to a tenant's scope. For the type {@link
   * StoreObject}, returns all objects of the scope except tasks.
   *
   * @param find looks up an object by id. It may return null when it reads a past state that was
   *     rebuilt from the history, and the object is then skipped
   */
  <T> List<T> owned(String scope, Class<T> type, Function<Id, @Nullable StoreObject> find) {
    List<T> found = new ArrayList<>();
    Iterable<PersistentSet<Id>> sets =
        type == StoreObject.class ? kinds(scope).values() : List.of(ids(scope, type));
    for (PersistentSet<Id> ids : sets) {
      for (Id id : ids) {
        StoreObject object = find.apply(id);
        if (object != null) {
          found.add(type.cast(object));
        }
      }
    }
    return found;
  }

  /** Returns the ids of the objects of one class that belong to a tenant's scope. */
  PersistentSet<Id> ids(String scope, Class<?> type) {
    return ids(scope, type.getSimpleName());
  }

  private PersistentMap<String, PersistentSet<Id>> kinds(String scope) {
    return Objects.requireNonNullElse(members.get(scope), PersistentMap.empty());
  }

  private PersistentSet<Id> ids(String scope, String kind) {
    return Objects.requireNonNullElse(kinds(scope).get(kind), PersistentSet.empty());
  }
}
