package io.swarm4j.store;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Id;
import io.swarm4j.model.Internal;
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
 * What a scope sees of the state. Each sees its own objects. The default scope, which is the
 * operator's, also sees nodes, cluster and scopes as they are; a named scope sees its own {@link
 * Scope}, and of nodes and cluster only what explains its tasks.
 */
@Internal
public final class Confinement {
  /** Hides nothing. */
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

  /** The whole state behind a view. What it shows of other scopes must not reach a tenant. */
  public static View whole(View view) {
    return view.whole();
  }

  /** The same for a transaction. */
  public static Transaction whole(Transaction tx) {
    return tx instanceof ScopedTransaction scoped ? scoped.whole() : tx;
  }

  /** The same for either. */
  public static State whole(State state) {
    if (state instanceof View view) {
      return whole(view);
    }
    return state instanceof Transaction tx ? whole(tx) : state;
  }

  /**
   * What one scope sees of a state: no object if that scope is gone, also where another has its
   * name now.
   *
   * @param id null for the default scope
   */
  public static View of(View whole, @Nullable ScopeId id) {
    if (id == null) {
      return whole.in(Scope.DEFAULT);
    }
    Scope scope = whole.scope(id);
    return whole.in(scope == null ? "." + id : scope.name()); // no name begins with a dot
  }

  /**
   * A view with the objects of its scope, and the nodes as they are: to judge where tasks may run.
   * Those nodes must not reach a tenant.
   */
  public static View withNodes(View view) {
    return view.rule().isTenant() ? view.under(new Confinement(view.confinedTo(), true)) : view;
  }

  /** The services of all scopes that may hold one of some published ports. */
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

  /** Everything that a named scope has but its tasks, which follow their services. */
  public static List<StoreObject> members(Transaction tx, String scope) {
    StoreTransaction whole = (StoreTransaction) whole(tx);
    return whole.objectTables().scopes().owned(scope, StoreObject.class, whole::object);
  }

  /**
   * A listener to all changes that passes on what one scope sees of them.
   *
   * @param filter which of those are wanted
   * @param id null for the default scope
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
    if (id == null && !commit.before().hasScopes() && !commit.after().hasScopes()) {
      return commit;
    }
    View before = of(commit.before(), id);
    View after = of(commit.after(), id);
    Confinement rule = (id == null || after.scope(id) != null ? after : before).rule();
    return new Commit(
        commit.revision(), commit.at(), List.of(), rule.changes(commit.changes()), before, after);
  }

  /** The scope in which names are resolved. */
  String scope() {
    return scope == null ? Scope.DEFAULT : scope;
  }

  boolean hidesAs(Confinement other) {
    return Objects.equals(scope, other.scope);
  }

  boolean isNone() {
    return scope == null;
  }

  /** Whether it confines to a named scope. */
  boolean isTenant() {
    return scope != null && !scope.isEmpty();
  }

  /** An object as it is seen; null if it is hidden. */
  @SuppressWarnings("unchecked") // a node stays a node, and the cluster a cluster
  <T extends StoreObject> @Nullable T own(@Nullable T object) {
    if (scope == null || object == null || object.scope().equals(scope)) {
      return object;
    } else if (object instanceof Node node) {
      return realNodes ? object : (T) outline(node);
    } else if (object instanceof Cluster cluster) {
      return (T) outline(cluster);
    }
    return object instanceof Scope stored && stored.name().equals(scope) ? object : null;
  }

  /** The cluster as it is seen. */
  Cluster cluster(Cluster cluster) {
    return isTenant() ? outline(cluster) : cluster;
  }

  /** Those of some objects that are seen. */
  <T extends StoreObject> List<T> own(List<T> objects) {
    if (scope == null) {
      return objects;
    }
    List<T> seen = new ArrayList<>(objects.size());
    for (T object : objects) {
      T own = own(object);
      if (own != null) {
        seen.add(own);
      }
    }
    return seen;
  }

  /** The scopes that are seen. */
  List<Scope> scopes(ScopeTable table) {
    List<Scope> seen = new ArrayList<>();
    if (!isTenant()) {
      table.byId().values().forEach(seen::add);
    } else if (table.byName().containsKey(scope())) {
      seen.add(Objects.requireNonNull(table.byName().get(scope())));
    }
    return seen;
  }

  /** Those of some changes that make a difference to what is seen. */
  List<Change> changes(List<Change> changes) {
    List<Change> seen = new ArrayList<>();
    for (Change change : changes) {
      StoreObject before = own(change.before());
      StoreObject after = own(change.after());
      if (before == change.before() && after == change.after()) {
        seen.add(change);
      } else if (!Objects.equals(before, after)) {
        seen.add(new Change(before, after));
      }
    }
    return seen;
  }

  private static Node outline(Node node) {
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

  /** Only the settings that govern the services of a tenant. */
  private static Cluster outline(Cluster cluster) {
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
        cluster.featureLevel());
  }
}
