package io.swarm4j.store.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Id;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The visibility rule that restricts a view or transaction to one scope (tenant).
 *
 * <p>Every scope sees its own objects. The default scope belongs to the operator, and also sees the
 * nodes, the cluster and all scopes in full. A named scope sees its own {@link Scope} object, and
 * reduced copies of the nodes and the cluster that contain only the data needed to explain its
 * tasks.
 *
 * <p>Instances are immutable and can be used on any thread. All scopes share the same tables and
 * are filtered on each read, so confining a state copies nothing.
 *
 * @since 0.3.0
 */
public final class Confinement {
  /** The visibility rule that hides nothing, so that the objects of all scopes are visible. */
  static final Confinement NONE = new Confinement(null, false);

  private static final Confinement DEFAULT = new Confinement(Scope.DEFAULT, false);

  private final @Nullable String scope;

  private final boolean realNodes;

  private Confinement(@Nullable String scope, boolean realNodes) {
    this.realNodes = realNodes;
    this.scope = scope;
  }

  static Confinement to(String scope) {
    return scope.isEmpty() ? DEFAULT : new Confinement(scope, false);
  }

  /**
   * Returns the unconfined state that underlies a view. Callers must not expose objects of other
   * scopes to a tenant.
   */
  public static View whole(View view) {
    return TableView.inside(view).whole();
  }

  /**
   * Returns the unconfined transaction that underlies {@code tx}. Callers must not expose objects
   * of other scopes to a tenant.
   */
  public static Transaction whole(Transaction tx) {
    return tx instanceof ScopedTransaction scoped ? scoped.whole() : tx;
  }

  /**
   * Returns the unconfined state that underlies a view or transaction. Callers must not expose
   * objects of other scopes to a tenant.
   */
  public static State whole(State state) {
    if (state instanceof View view) {
      return whole(view);
    }
    return state instanceof Transaction tx ? whole(tx) : state;
  }

  /**
   * Confines a view to the scope with the given id. If that scope has been deleted, the result
   * contains no scoped objects, even if a new scope has the same name.
   *
   * @param id the id of the scope, or null for the default scope
   */
  public static View of(View whole, @Nullable ScopeId id) {
    if (id == null) {
      return whole.in(Scope.DEFAULT);
    }
    Scope scope = whole.scope(id);
    // If the scope was deleted, confine the view to a made-up name, so that it contains no scoped
    // objects. No real scope name starts with a dot.
    return whole.in(scope == null ? "." + id : scope.name());
  }

  /**
   * Returns a copy of a tenant's view in which the nodes have all their details. A tenant normally
   * sees only an outline of each node, which is not enough to evaluate where tasks may run. Callers
   * must not expose the detailed nodes to a tenant.
   */
  public static View withNodes(View view) {
    return TableView.inside(view).rule().isTenant()
        ? TableView.inside(view).under(new Confinement(view.confinedTo(), true))
        : view;
  }

  /**
   * Returns the services of all tenants that may be using one of the given published ports. The
   * result can include services that do not use these ports, so the caller must check each service.
   */
  public static List<Service> publishers(State state, Collection<Integer> ports) {
    State whole = whole(state);
    if (!(whole instanceof StateReader reader)) {
      return whole.services();
    }
    ScopeTable table = reader.objectTables().scopes();
    Set<Id> ids = new TreeSet<>();
    ports.forEach(port -> table.publishing(port).forEach(ids::add));
    return ids.stream().map(id -> (Service) Objects.requireNonNull(whole.object(id))).toList();
  }

  /**
   * Returns all objects that belong to a tenant's scope, except tasks. Tasks are omitted because
   * they are created and deleted together with their services.
   */
  public static List<StoreObject> members(Transaction tx, String scope) {
    StoreTransaction whole = (StoreTransaction) whole(tx);
    return whole.objectTables().scopes().owned(scope, StoreObject.class, whole::object);
  }

  /**
   * Wraps a listener so that it receives only the changes that are visible to one scope.
   *
   * @param filter selects which of the visible changes are delivered
   * @param id the id of the scope, or null for the default scope
   */
  public static ChangeFeed.Listener of(
      ChangeFeed.Listener listener, Predicate<Change> filter, @Nullable ScopeId id) {
    return new ChangeFeed.Listener() {
      @Override
      public void changed(Commit commit, List<Change> all) {
        Commit seen = of(commit, id);
        List<Change> wanted = seen.changes().stream().filter(filter).toList();
        if (!wanted.isEmpty()) {
          listener.changed(seen, wanted);
        }
      }

      @Override
      public void lost(long revision) {
        listener.lost(revision);
      }
    };
  }

  private static Commit of(Commit commit, @Nullable ScopeId id) {
    if (id == null
        && !TableView.inside(commit.before()).hasScopes()
        && !TableView.inside(commit.after()).hasScopes()) {
      return commit;
    }
    View before = of(commit.before(), id);
    View after = of(commit.after(), id);
    Confinement rule =
        TableView.inside(id == null || after.scope(id) != null ? after : before).rule();
    return new Commit(
        commit.revision(), commit.at(), List.of(), rule.changes(commit.changes()), before, after);
  }

  /** Returns the name of the scope in which object names are resolved. */
  String scope() {
    return scope == null ? Scope.DEFAULT : scope;
  }

  boolean hasSameScopeAs(Confinement other) {
    return Objects.equals(scope, other.scope);
  }

  boolean isNone() {
    return scope == null;
  }

  /**
   * Returns whether access is restricted to a tenant's scope. Returns false if access is restricted
   * to the default scope, or is not restricted at all.
   */
  boolean isTenant() {
    return scope != null && !scope.isEmpty();
  }

  /**
   * Returns the object in the form in which this scope may see it. The result is the object itself,
   * a copy with details removed, or null if the object is hidden from the scope.
   */
  @SuppressWarnings("unchecked") // A reduced copy has the type of the original.
  <T extends StoreObject> @Nullable T visible(@Nullable T object) {
    if (scope == null || object == null || object.scope().equals(scope)) {
      return object;
    } else if (object instanceof Node node) {
      return realNodes ? object : (T) reducedCopy(node);
    } else if (object instanceof Cluster cluster) {
      return (T) reducedCopy(cluster);
    }
    return object instanceof Scope stored && stored.name().equals(scope) ? object : null;
  }

  /**
   * Returns the swarm-wide {@link Cluster} object as this scope may see it. A tenant's scope gets a
   * copy with only the settings that affect the tenant's services.
   */
  Cluster cluster(Cluster cluster) {
    return isTenant() ? reducedCopy(cluster) : cluster;
  }

  /**
   * Returns the objects that the scope of this confinement may see, each in the form that is
   * visible to that scope.
   */
  <T extends StoreObject> List<T> visible(List<T> objects) {
    if (scope == null) {
      return objects;
    }
    List<T> seen = new ArrayList<>(objects.size());
    for (T object : objects) {
      T own = visible(object);
      if (own != null) {
        seen.add(own);
      }
    }
    return seen;
  }

  /**
   * Returns the scopes that are visible from this scope. A tenant's scope sees only itself. The
   * default scope belongs to no tenant and sees all scopes.
   */
  List<Scope> scopes(ScopeTable table) {
    List<Scope> seen = new ArrayList<>();
    if (!isTenant()) {
      table.byId().values().forEach(seen::add);
    } else if (table.byName().containsKey(scope())) {
      seen.add(Objects.requireNonNull(table.byName().get(scope())));
    }
    return seen;
  }

  /**
   * Returns the given changes as this scope sees them, omitting changes that have no visible
   * effect.
   */
  @SuppressWarnings("ReferenceEquality")
  List<Change> changes(List<Change> changes) {
    List<Change> seen = new ArrayList<>();
    for (Change change : changes) {
      StoreObject before = visible(change.before());
      StoreObject after = visible(change.after());
      if (before == change.before() && after == change.after()) {
        seen.add(change);
      } else if (!Objects.equals(before, after)) {
        seen.add(new Change(before, after));
      }
    }
    return seen;
  }

  private static Node reducedCopy(Node node) {
    NodeDescription description = node.description();
    return new Node(
        node.id(),
        Meta.NEW,
        NodeSpec.of(Node.NodeRole.WORKER).withAvailability(node.spec().availability()),
        new NodeDescription(
            description.hostname(),
            description.platform(),
            Resources.NONE,
            "",
            Map.of(),
            List.of()),
        new NodeStatus(node.status().state(), "", "", node.status().since()),
        Node.NodeRole.WORKER,
        null);
  }

  /**
   * Returns a copy of the cluster object with only the settings that affect a tenant's services.
   */
  private static Cluster reducedCopy(Cluster cluster) {
    ClusterSpec spec = cluster.spec();
    ClusterSpec shown =
        ClusterSpec.DEFAULT
            .with()
            .taskHistoryLimit(spec.taskHistoryLimit())
            .specHistoryLimit(spec.specHistoryLimit())
            .replicaLimit(spec.replicaLimit())
            .heartbeatPeriod(spec.heartbeatPeriod())
            .orphanAfter(spec.orphanAfter())
            .historyAge(spec.historyAge())
            .build();
    Duration failover = spec.failover();
    return new Cluster(
        cluster.id(),
        Meta.NEW,
        failover == null ? shown : shown.withFailover(failover),
        null,
        null,
        null,
        List.of(),
        cluster.featureLevel(),
        null,
        null);
  }
}
