package io.swarm4j.internal.services;

import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.model.ContainerSpec.DnsConfig;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.model.internal.HostNames;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Attaches standalone containers to the swarm's overlay networks. A standalone container, or guest,
 * is one that a client creates directly on a node's container engine, as with {@code docker run}.
 *
 * <p>A placeholder service represents each container in the swarm's state. The task of that service
 * reserves the container's addresses for as long as the container exists. If the container is
 * connected to another network later, it gets a further placeholder service.
 *
 * <p>Executing a command in a placeholder task normally translates a request. The input is the
 * client's request for the container, and the output is a request that the node's engine
 * understands. Only the commands {@link #CONNECT} and {@link #DISCONNECT} work differently.
 *
 * <p>Nodes send the records of this class to each other, so new record components may only be
 * appended.
 */
public final class Guests {
  /**
   * The command that connects a standalone container to an overlay network. It is executed in the
   * placeholder task that represents the container on that network. The command takes the container
   * as its argument, reads the connection settings from its input, and writes the engine's {@code
   * status} and {@code message} as JSON.
   */
  public static final String CONNECT = "connect";

  /**
   * The command that disconnects a standalone container from a swarm network. The command is
   * executed in the placeholder task that holds the container's address on that network, and also
   * stops that task. Its output has the same format as that of {@link #CONNECT}.
   */
  public static final String DISCONNECT = "disconnect";

  private Guests() {}

  /**
   * A client's request to attach a container to one network.
   *
   * @param network the name or id of the network
   * @param address the address that the container should get, or null for any free address
   * @param aliases additional DNS names of the container on this network
   */
  public record Wish(String network, @Nullable Ip address, List<String> aliases) {
    public Wish {
      aliases = aliases == null ? List.of() : List.copyOf(aliases);
    }
  }

  /**
   * A standalone container that is to be attached to networks.
   *
   * @param name the name of the container, or an empty string to let the engine choose a name
   * @param nameServers the container's own DNS servers, used for names that the swarm does not
   *     resolve
   */
  public record Guest(String name, String image, List<Wish> wishes, List<String> nameServers) {
    public Guest {
      wishes = List.copyOf(wishes);
      nameServers = nameServers == null ? List.of() : List.copyOf(nameServers);
    }
  }

  /**
   * The result of attaching a standalone container to the swarm's networks. The swarm reserves the
   * container's addresses by creating a placeholder service for it.
   *
   * @param service the placeholder service, or null if none of the requested networks belongs to
   *     the swarm
   * @param networks the requested networks that belong to the swarm
   */
  public record Place(@Nullable ServiceId service, List<Network> networks) {
    public Place {
      networks = List.copyOf(networks);
    }
  }

  /**
   * The id and name that a container engine gave to a standalone container, such as one from {@code
   * docker run}. The swarm represents such a container by a placeholder service.
   *
   * @param service the id of the placeholder service
   * @param container the id of the container
   */
  public record Identity(ServiceId service, String container, String name) {
    /**
     * Returns a copy of {@code spec} with the container's name and id added as service labels. The
     * spec belongs to the placeholder service that represents the standalone container in the
     * swarm. Changing service labels does not replace the service's task.
     */
    public ServiceSpec in(ServiceSpec spec) {
      if (!spec.labels().getOrDefault(GuestServices.CONTAINER_LABEL, container).equals(container)) {
        // Leaves the spec unchanged, because it already names another container. This container is
        // only a copy of that one, and has inherited its labels.
        return spec;
      }
      Map<String, String> labels = new LinkedHashMap<>(spec.labels());
      labels.put(GuestServices.LABEL, name);
      labels.put(GuestServices.CONTAINER_LABEL, container);
      return spec.withLabels(labels);
    }
  }

  /**
   * Returns the swarm's overlay networks among the networks that the container requests.
   *
   * @throws PermissionDeniedException if a requested network is not attachable
   */
  public static List<Network> networks(State state, Guest guest) {
    List<Network> networks = new ArrayList<>();
    for (Wish wish : guest.wishes()) {
      Network network = find(state, wish.network());
      if (network != null && !networks.contains(network)) {
        networks.add(network);
      }
    }
    return networks;
  }

  /**
   * Creates a placeholder service for a standalone container, such as one started with {@code
   * docker run}. The service reserves the container's addresses on the swarm's networks. No service
   * is created if the container requests none of these networks.
   *
   * @param id the id to give the placeholder service
   * @param node the node that runs the container
   * @throws PermissionDeniedException if a requested network is not attachable
   */
  public static Place admit(Transaction tx, ServiceId id, NodeId node, Guest guest) {
    List<Network> networks = networks(tx, guest);
    if (networks.isEmpty()) {
      return new Place(null, List.of());
    }
    ServiceSpec spec = service(tx, "guest-" + id, node, guest);
    new SpecValidator(tx, _ -> List.of(), List.of()).newService(spec);
    tx.put(Service.create(id, spec));
    return new Place(id, networks);
  }

  private static @Nullable Network find(State state, String name) {
    Network network =
        state.networks().stream()
            .filter(each -> NetworkLookup.isMeant(each, name))
            .findFirst()
            .orElse(null);
    if (network == null || !network.spec().driver().equals("overlay")) {
      return null;
    } else if (!network.spec().attachable()) {
      throw new PermissionDeniedException(
          "Could not attach to network "
              + name
              + ": rpc error: code = PermissionDenied desc = network "
              + name
              + " not manually attachable");
    }
    return network;
  }

  /**
   * Returns the spec of the placeholder service that represents a standalone container.
   *
   * @param name a service name that is not in use
   */
  public static ServiceSpec service(State state, String name, NodeId node, Guest guest) {
    Map<NetworkId, NetworkAttachmentSpec> places = new LinkedHashMap<>();
    for (Wish wish : guest.wishes()) {
      Network network = find(state, wish.network());
      if (network != null) {
        NetworkAttachmentSpec before =
            places.getOrDefault(network.id(), NetworkAttachmentSpec.of(network.id().toString()));
        List<String> names =
            Stream.of(before.aliases(), wish.aliases())
                .flatMap(List::stream)
                .filter(each -> !each.isEmpty() && HostNames.isValid(each))
                .distinct()
                .toList();
        Ip address = before.address() == null ? wish.address() : before.address();
        places.put(network.id(), new NetworkAttachmentSpec(before.network(), names, address));
      }
    }
    TaskSpec task =
        TaskSpec.of(guest.image())
            .withPlacement(GuestServices.on(node))
            .withNetworks(List.copyOf(places.values()))
            .withRestart(
                RestartPolicy.builder().condition(RestartPolicy.RestartCondition.NONE).build());
    if (!guest.nameServers().isEmpty()) {
      DnsConfig dns = new DnsConfig(guest.nameServers(), List.of(), List.of());
      task = task.withContainer(task.container().withDns(dns));
    }
    return ServiceSpec.of(name, guest.image())
        .withTask(task)
        .withEndpoint(new EndpointSpec(EndpointSpec.EndpointMode.DNSRR, List.of()))
        .withLabels(Map.of(GuestServices.LABEL, guest.name().replaceFirst("^/", "")));
  }

  /**
   * Records the name and id of a standalone container on its placeholder service. Does nothing if
   * the service does not exist or belongs to another node.
   */
  public static void identify(Transaction tx, Identity identity, NodeId node) {
    Service service = ofNode(tx, identity.service(), node);
    if (service != null) {
      ServiceWrites.update(tx, service, identity.in(service.spec()));
    }
  }

  /**
   * Releases the swarm network addresses of a standalone container, by removing the placeholder
   * service that holds them. Does nothing if the service does not exist or belongs to another node.
   */
  public static void dismiss(Transaction tx, ServiceId id, NodeId node) {
    Service service = ofNode(tx, id, node);
    if (service != null) {
      tx.put(service.withRemoved(tx.now()));
    }
  }

  private static @Nullable Service ofNode(State state, ServiceId id, NodeId node) {
    Service service = state.service(id);
    return service != null
            && !service.isRemoved()
            && node.equals(GuestServices.nodeOf(service.spec()))
        ? service
        : null;
  }

  /**
   * Returns how an error message should name a service that uses a network. A standalone container
   * on a swarm network is stored as a placeholder service. For such a service, the text names the
   * container instead.
   */
  public static String userOfNetwork(Service service) {
    String container = service.spec().labels().get(GuestServices.LABEL);
    return container == null
        ? "service " + service.name()
        : ("container " + container).strip() + " of a node's engine";
  }
}
