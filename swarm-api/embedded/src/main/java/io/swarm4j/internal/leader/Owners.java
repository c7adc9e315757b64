package io.swarm4j.internal.leader;

import io.swarm4j.internal.queue.RequestWrites;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.Volume;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.StoreTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Removes the objects that a record owns when the record is removed.
 *
 * <p>Owned records, services and scopes are removed in the same request as their owner. Owned
 * networks, secrets and configs are deleted once no service uses them, including removed services
 * whose tasks are still stopping.
 */
public final class Owners implements Reconciler {
  /**
   * The networks, secrets and configs whose owner has been removed and that await deletion, keyed
   * by scope.
   */
  private final Map<String, Set<Id>> waiting = new LinkedHashMap<>();

  /**
   * Makes a record the owner of an object. For a secret or config, the record becomes the owner of
   * all versions.
   *
   * @throws ConflictException if another record owns the object
   */
  public static void adopt(Transaction tx, StoreObject object, StoredRecord owner, String named) {
    RecordId present = object.meta().owner();
    if (owner.id().equals(present)) {
      return;
    }
    StoredRecord other = present == null ? null : Confinement.whole(tx).record(present);
    if (other != null) {
      throw new ConflictException(
          ConflictException.Kind.IN_USE,
          named
              + " is owned by "
              + (tx.record(other.id()) == null
                  ? "a record of the operator"
                  : other.kind() + " " + other.name())
              + ", so "
              + owner.kind()
              + " "
              + owner.name()
              + " cannot own it; choose another name");
    }
    for (StoreObject each : versions(tx.in(object.scope()), object)) {
      tx.put(each.withMeta(each.meta().ownedBy(owner.id())));
    }
  }

  private static List<StoreObject> versions(State state, StoreObject object) {
    if (!(object instanceof VersionedPayload payload) || payload.which().version() == 1) {
      return List.of(object);
    }
    List<StoreObject> all =
        new ArrayList<>(payload.which().secret() ? state.secrets() : state.configs());
    all.removeIf(
        each -> !((VersionedPayload) each).which().name().equalsIgnoreCase(payload.which().name()));
    return all;
  }

  /** Deletes a record, and recursively removes the records, services and scopes that it owns. */
  public static void remove(Transaction any, RecordId record) {
    StoreTransaction tx = (StoreTransaction) Confinement.whole(any);
    Deque<RecordId> gone = new ArrayDeque<>(List.of(record));
    tx.delete(record);
    while (!gone.isEmpty()) {
      for (Id id : tx.ownedBy(gone.remove())) {
        StoreObject object = tx.object(id);
        switch (object) {
          case StoredRecord child -> {
            tx.delete(id);
            gone.add(child.id());
          }
          case Service service when !service.isRemoved() ->
              RequestWrites.removeWithRequests(tx, service);
          case Scope scope when !scope.isRemoved() -> tx.put(scope.withRemoved(tx.now()));
          case Cluster _,
              Config _,
              Network _,
              Node _,
              Scope _,
              Secret _,
              Service _,
              Task _,
              UsageAccount _,
              Volume _ -> {}
          case null -> {}
        }
      }
    }
  }

  @Override
  public void begin(Control control, Transaction tx) {
    Set<String> scopes = new LinkedHashSet<>();
    ((StoreTransaction) tx).owners().forEach(owner -> collect(tx, owner, scopes));
    scopes.forEach(scope -> deleteUnused(tx, scope));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    Set<String> scopes = new LinkedHashSet<>();
    for (Change change : changes) {
      StoreObject object = change.latest();
      RecordId owner = object.meta().owner();
      if (owner != null && change.after() != null) {
        // Removes the object if the record that owns it no longer exists. A follower may have set
        // the owner while another request was removing that record.
        collect(tx, owner, scopes);
      }
      if (object instanceof StoredRecord record && change.after() == null) {
        collect(tx, record.id(), scopes);
      } else if (object instanceof Service) {
        scopes.add(object.scope());
      }
    }
    scopes.forEach(scope -> deleteUnused(tx, scope));
  }

  /**
   * Removes the objects that were owned by a user's record, after that record was deleted.
   * Networks, secrets and configs are only queued for deletion.
   *
   * <p>The manager that deleted the record may have been a lagging follower. This method also
   * removes the objects that the follower did not know about.
   */
  private void collect(Transaction tx, RecordId owner, Set<String> scopes) {
    if (tx.record(owner) != null || ((StoreTransaction) tx).ownedBy(owner).isEmpty()) {
      return;
    }
    remove(tx, owner);
    for (Id id : ((StoreTransaction) tx).ownedBy(owner)) {
      StoreObject object = tx.object(id);
      if (object != null && !(object instanceof Service) && !(object instanceof Scope)) {
        waiting.computeIfAbsent(object.scope(), _ -> new LinkedHashSet<>()).add(id);
        scopes.add(object.scope());
      }
    }
  }

  private void deleteUnused(Transaction tx, String scope) {
    Set<Id> ids = waiting.remove(scope);
    if (ids == null) {
      return;
    }
    State state = tx.in(scope);
    Set<Id> used = StackRemoval.users(state, state.services()).keySet();
    for (Id id : ids) {
      StoreObject object = tx.object(id);
      RecordId owner = object == null ? null : object.meta().owner();
      if (owner == null || tx.record(owner) != null) {
        // Skips this object, because it has already been deleted or its owner is no longer a
        // removed record.
        continue;
      }
      if (used.contains(id)) {
        waiting.computeIfAbsent(scope, _ -> new LinkedHashSet<>()).add(id);
      } else {
        tx.delete(id);
      }
    }
  }

  @Override
  public void end() {
    waiting.clear();
  }
}
