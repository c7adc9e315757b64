package io.swarm4j.node.internal.relay;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.network.NetworkLookup;
import io.swarm4j.network.dataplane.AddressPlan;
import io.swarm4j.network.ipam.Holdings;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.Reachable;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes to one worker the state that its data plane needs: the addresses of nodes, the services
 * with published ports, routers, and the members of its own tasks' networks. A worker with a router
 * gets the services of all scopes.
 *
 * <p>Belongs to the manager's loop.
 */
public final class NetworkStatePublisher {
  /** Objects in one message: far less than a message may hold. */
  private static final int PART = 2000;

  private final NodeId node;
  private final Consumer<Reachable> worker;
  private Set<NetworkId> networks = Set.of();
  private List<Subnet> hostSubnets = List.of();
  private boolean encrypted;
  private boolean routes;
  private boolean begun;

  /**
   * Says nothing before {@link #begin}.
   *
   * @param worker gets what is said
   */
  public NetworkStatePublisher(NodeId node, Consumer<Reachable> worker) {
    this.node = node;
    this.worker = worker;
  }

  /** Tells everything anew, if the worker has any use for it. */
  public void begin(View view, NetworkStateProjection projection) {
    begun = isWanted(view);
    if (!begun) {
      return;
    }
    networks = networks(view);
    hostSubnets = Objects.requireNonNull(view.node(node)).description().hostSubnets();
    encrypted = isEncrypted(view);
    routes = hasRouter(view);
    List<StoreObject> all = new ArrayList<>();
    all.add(NetworkStateProjection.cluster(view.cluster(), encrypted));
    view.nodes().forEach(each -> all.add(projection.of(each)));
    view.networks().stream().filter(this::concerns).map(projection::of).forEach(all::add);
    for (Service service : view.services()) {
      if (concerns(service, view)) {
        all.add(projection.of(service));
        view.tasksOf(service.id()).stream()
            .filter(NetworkStatePublisher::hasAddress)
            .map(projection::of)
            .forEach(all::add);
      }
    }
    for (int from = 0; from < all.size(); from += PART) {
      int to = Math.min(all.size(), from + PART);
      List<StoreObject> part = List.copyOf(all.subList(from, to));
      worker.accept(new Reachable(view.revision(), true, to < all.size(), part, List.of()));
    }
  }

  /**
   * Whether the worker has a data plane of its own. In user space that takes a machine which others
   * reach: to tell each of thousands of nodes of one machine about all others would keep a leader
   * busy.
   */
  private boolean isWanted(State state) {
    Node own = state.node(node);
    return own != null
        && (own.description().relay() != null || AddressPlan.overlays(state).isEmpty());
  }

  /** Tells what a commit has changed, if that is of importance to the worker. */
  public void follow(Commit commit, NetworkStateProjection projection) {
    if (!begun || isElsewhere(commit)) {
      begin(commit.after(), projection);
      return;
    }
    List<StoreObject> puts = new ArrayList<>();
    List<Id> deletes = new ArrayList<>();
    for (Change change : commit.changes()) {
      StoreObject before = told(change.before(), commit.before(), projection);
      StoreObject after = told(change.after(), commit.after(), projection);
      if (after != null && !after.equals(before)) {
        puts.add(after);
      } else if (after == null && before != null) {
        deletes.add(before.id());
      }
    }
    if (!puts.isEmpty() || !deletes.isEmpty()) {
      worker.accept(new Reachable(commit.revision(), false, false, puts, deletes));
    }
  }

  /** Whether other services concern the worker from now on than did until now. */
  private boolean isElsewhere(Commit commit) {
    boolean own = false;
    for (Change change : commit.changes()) {
      if (change.latest() instanceof Task task) {
        own |= node.equals(task.nodeId());
      } else if (change.after() instanceof Node self && self.id().equals(node)) {
        if (!self.description().hostSubnets().equals(hostSubnets)) {
          return true;
        }
      } else if (change.before() instanceof Service before
          && change.after() instanceof Service after
          && (concerns(before, commit.before()) != concerns(after, commit.after())
              || NetworkLookup.isRouter(before) != NetworkLookup.isRouter(after))) {
        return true;
      }
    }
    return own
        && (!networks(commit.after()).equals(networks) || hasRouter(commit.after()) != routes);
  }

  private boolean hasRouter(State state) {
    return state.tasksOn(node).stream()
        .filter(NetworkStatePublisher::hasAddress)
        .map(task -> state.service(task.serviceId()))
        .anyMatch(service -> service != null && NetworkLookup.isRouter(service));
  }

  private Set<NetworkId> networks(State state) {
    Set<NetworkId> found = new TreeSet<>();
    for (Task task : state.tasksOn(node)) {
      if (hasAddress(task)) {
        task.attachments().stream().map(Attachment::network).forEach(found::add);
      }
    }
    Network ingress = NetworkLookup.ingress(state);
    if (ingress != null) {
      found.add(ingress.id());
    }
    return found;
  }

  private boolean isEncrypted(State state) {
    return networks.stream()
        .map(state::network)
        .anyMatch(network -> network != null && network.spec().encrypted());
  }

  /** What the worker knows of an object; null if nothing. */
  private @Nullable StoreObject told(
      @Nullable StoreObject object, State state, NetworkStateProjection projection) {
    if (object instanceof Cluster cluster) {
      return NetworkStateProjection.cluster(cluster, encrypted);
    }
    boolean known =
        object instanceof Node
            || (object instanceof Network network && concerns(network))
            || (object instanceof Service service && concerns(service, state))
            || (object instanceof Task task && hasAddress(task) && concerns(task, state));
    return known ? projection.of(Objects.requireNonNull(object)) : null;
  }

  /** Also one that is in conflict with the worker's host, which the worker then reports. */
  private boolean concerns(Network network) {
    return network.spec().ingress()
        || networks.contains(network.id())
        || Stream.concat(network.pools().stream(), network.spec().pools().stream())
            .anyMatch(pool -> hostSubnets.stream().anyMatch(pool.subnet()::overlaps));
  }

  private boolean concerns(Task task, State state) {
    Service service = state.service(task.serviceId());
    return service != null && concerns(service, state);
  }

  private boolean concerns(Service service, State state) {
    if (!service.endpoint().ports().isEmpty() || NetworkLookup.isRouter(service)) {
      return true;
    }
    State scope = state.in(service.scope());
    return (!service.scope().isEmpty() && (routes || hasDefaultNetwork(scope)))
        || isOnOwn(service.spec(), scope)
        || service.history().stream()
            .map(SpecRevision::spec)
            .anyMatch(earlier -> isOnOwn(earlier, scope));
  }

  /** Whether the worker has the network of a scope that tasks are on without naming it. */
  private boolean hasDefaultNetwork(State scope) {
    Network network = scope.networkNamed(NetworkLookup.DEFAULT_OF_SCOPE);
    return network != null && networks.contains(network.id());
  }

  private boolean isOnOwn(ServiceSpec spec, State state) {
    for (NetworkAttachmentSpec wish : spec.task().networks()) {
      Network network = NetworkLookup.find(state, wish.network());
      if (network != null && networks.contains(network.id())) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasAddress(Task task) {
    return task.nodeId() != null && !task.attachments().isEmpty() && Holdings.isHolder(task);
  }
}
