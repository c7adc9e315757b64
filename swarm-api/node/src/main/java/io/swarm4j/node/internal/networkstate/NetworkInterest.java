package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.ScopePolicies;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Selects the part of the state that one worker's data plane needs: the addresses of nodes, the
 * services with published ports, router services, and the members of the networks of the worker's
 * own tasks. A worker that runs a router also gets the services of all scopes.
 *
 * <p>The selection works by topics. Each object has a set of topics, and is sent only to workers
 * that subscribe to one of them. A topic is a network id, {@link #EVERYONE} or {@link #ROUTERS}.
 *
 * @param topics the topics that the worker subscribes to
 * @param hostSubnets the subnets of the worker's host; the worker also gets the networks that
 *     overlap these subnets, so that it can report the conflict
 * @param encrypted whether the worker is attached to an encrypted overlay network, and therefore
 *     gets the overlay keys
 */
record NetworkInterest(Set<NetworkId> topics, List<Subnet> hostSubnets, boolean encrypted) {
  private static final NetworkId EVERYONE = new NetworkId(0, 1);
  private static final NetworkId ROUTERS = new NetworkId(0, 2);

  /**
   * The selection for a worker node that has no data plane of its own, and therefore needs no
   * network state.
   */
  static final NetworkInterest NONE = new NetworkInterest(Set.of(), List.of(), false);

  /**
   * Returns the part of the network state that every worker node with a data plane needs, whichever
   * tasks it runs.
   */
  static NetworkInterest common(State state) {
    Network ingress = NetworkLookup.ingress(state);
    return new NetworkInterest(
        ingress == null ? Set.of(EVERYONE) : Set.of(EVERYONE, ingress.id()), List.of(), false);
  }

  static NetworkInterest of(NodeId worker, State state) {
    Node node = state.node(worker);
    if (node == null || !hasDataPlane(node, state)) {
      return NONE;
    }
    Set<NetworkId> topics = new HashSet<>(common(state).topics);
    for (Task task : state.tasksOn(worker)) {
      if (hasAddress(task)) {
        task.attachments().forEach(attachment -> topics.add(attachment.network()));
        Service service = state.service(task.serviceId());
        if (service != null && NetworkLookup.isRouter(service)) {
          topics.add(ROUTERS);
        }
      }
    }
    boolean encrypted =
        topics.stream()
            .map(state::network)
            .anyMatch(network -> network != null && network.spec().encrypted());
    return new NetworkInterest(topics, node.description().hostSubnets(), encrypted);
  }

  /**
   * Returns whether the node runs its own data plane. If all nodes are processes on one machine and
   * use the user-space data plane, they do not. The leader's process then carries the traffic of
   * all nodes.
   */
  private static boolean hasDataPlane(Node node, State state) {
    return node.description().relay() != null || AddressPlan.overlays(state).isEmpty();
  }

  /**
   * Returns whether the task is assigned to a node and holds a network address. Only such tasks are
   * sent to the data planes of worker nodes. A worker node receives a task if it receives the
   * task's service.
   */
  static boolean hasAddress(Task task) {
    return task.nodeId() != null && !task.attachments().isEmpty() && Holdings.isHolder(task);
  }

  /**
   * Returns the topics under which an object other than a task is published to worker nodes. A
   * worker node receives the object if it subscribes to one of these topics. A topic is usually a
   * network id. The set is empty if no node's data plane needs the object.
   */
  static Set<NetworkId> topicsOf(StoreObject object, State state) {
    return switch (object) {
      case Service service -> topicsOfService(service, state.in(service.scope()));
      case Network network -> Set.of(EVERYONE, network.id());
      case Node node when hasRegistered(node) ->
          Stream.concat(Stream.of(EVERYONE), node.attachments().stream().map(Attachment::network))
              .collect(Collectors.toUnmodifiableSet());
      case Scope scope when ScopePolicies.onlyPrefixes(scope.policy()) != null -> Set.of(EVERYONE);
      case Cluster _ -> Set.of(EVERYONE);
      case Config _, Node _, Scope _, Secret _, StoredRecord _, Task _, UsageAccount _, Volume _ ->
          Set.of();
    };
  }

  static boolean hasRegistered(Node node) {
    return node.status().state() != Node.NodeState.UNKNOWN
        || !node.description().equals(NodeDescription.UNKNOWN.withHostname(node.hostname()));
  }

  private static Set<NetworkId> topicsOfService(Service service, State scope) {
    if (NetworkLookup.isRouter(service)) {
      // Adds the topic ROUTERS for a router, which is a service that may reach the tasks of all
      // scopes. A service with published ports already has the topic EVERYONE. The extra topic
      // makes its topics change when it becomes a router, so that its tasks are sent to the worker
      // nodes again.
      return Set.of(EVERYONE, ROUTERS);
    } else if (!service.endpoint().ports().isEmpty()) {
      return Set.of(EVERYONE);
    }
    Set<NetworkId> topics = new HashSet<>();
    if (!service.scope().isEmpty()) {
      topics.add(ROUTERS);
      Network unnamed = scope.networkNamed(NetworkLookup.DEFAULT_OF_SCOPE);
      if (unnamed != null) {
        topics.add(unnamed.id());
      }
    }
    Stream.concat(Stream.of(service.spec()), service.history().stream().map(SpecRevision::spec))
        .flatMap(spec -> spec.task().networks().stream())
        .flatMap(wish -> Stream.ofNullable(NetworkLookup.find(scope, wish.network())))
        // A task whose engine allocates its LAN address has no attachment to subscribe by.
        .forEach(network -> topics.add(network.onLan() ? EVERYONE : network.id()));
    return Set.copyOf(topics);
  }

  /**
   * Returns whether the worker node's data plane needs the object.
   *
   * @param itsTopics the topics of the object, as returned by {@link #topicsOf}. A topic is usually
   *     the id of a network that the object belongs to
   */
  boolean includes(StoreObject object, Set<NetworkId> itsTopics) {
    if (object instanceof Network network) {
      return network.onLan()
          || topics.contains(network.id())
          || Stream.concat(network.pools().stream(), network.spec().pools().stream())
              .anyMatch(pool -> hostSubnets.stream().anyMatch(pool.subnet()::overlaps));
    }
    return !Collections.disjoint(topics, itsTopics);
  }

  /**
   * Returns the indexes of the list elements of an object that are not sent to the worker node. For
   * a node object, these are its attachments to networks that the worker is not on. For the cluster
   * object, these are all overlay encryption keys, unless the worker is on an encrypted network.
   */
  BitSet hidden(StoreObject object) {
    BitSet hidden = new BitSet();
    if (object instanceof Node node) {
      for (int i = 0; i < node.attachments().size(); i++) {
        hidden.set(i, !topics.contains(node.attachments().get(i).network()));
      }
    } else if (object instanceof Cluster cluster && !encrypted) {
      hidden.set(0, cluster.overlayKeys().size());
    }
    return hidden;
  }

  /**
   * Returns the object in the form that is sent to the worker node. A node object loses its
   * attachments to networks that the worker is not on. The cluster object loses its overlay
   * encryption keys if the worker is on no encrypted network.
   */
  StoreObject restrict(StoreObject object) {
    if (object instanceof Node node) {
      return node.with().attachments(without(node.attachments(), hidden(node))).build();
    }
    return object instanceof Cluster cluster
        ? cluster.withOverlayKeys(without(cluster.overlayKeys(), hidden(cluster)))
        : object;
  }

  private static <T> List<T> without(List<T> parts, BitSet hidden) {
    return IntStream.range(0, parts.size())
        .filter(i -> !hidden.get(i))
        .mapToObj(parts::get)
        .toList();
  }

  /**
   * Returns all objects of the state that the worker needs, reduced to the fields that the worker
   * may see.
   */
  List<StoreObject> select(State state) {
    List<StoreObject> selected = new ArrayList<>(List.of(state.cluster()));
    selected.addAll(state.nodes());
    selected.addAll(state.scopes());
    selected.addAll(state.networks());
    selected.addAll(state.services());
    selected.removeIf(object -> !includes(object, topicsOf(object, state)));
    for (StoreObject object : List.copyOf(selected)) {
      if (object instanceof Service service) {
        state.tasksOf(service.id()).stream()
            .filter(NetworkInterest::hasAddress)
            .forEach(selected::add);
      }
    }
    return selected.stream().map(NetworkStateProjection::of).map(this::restrict).toList();
  }
}
