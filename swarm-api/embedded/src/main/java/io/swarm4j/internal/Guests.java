package io.swarm4j.internal;

import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.model.ContainerSpec.DnsConfig;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.GuestServices;
import io.swarm4j.model.HostNames;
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
import io.swarm4j.network.NetworkLookup;
import io.swarm4j.orchestrator.ServiceWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Network attachments of standalone containers, which a client creates on a node's engine. In the
 * swarm's state a service stands for each, whose task holds its addresses for as long as the
 * container is there, and a further one for each network that it is connected to later. A command
 * in that task turns a request for the container into one that the node's engine understands,
 * unless it is {@link #CONNECT} or {@link #DISCONNECT}.
 *
 * <p>Nodes send each other the records of this class, which therefore only grow at their ends.
 */
public final class Guests {
  /**
   * Puts the container that its argument names on the task's network, with the settings that it
   * reads. It writes the {@code status} and the {@code message} of the engine as JSON.
   */
  public static final String CONNECT = "connect";

  /** Takes that container off the network again and ends the task; writes the same. */
  public static final String DISCONNECT = "disconnect";

  private Guests() {}

  /**
   * A network that a client names.
   *
   * @param network its name or id
   * @param address the address that the container shall have there; null for any
   * @param aliases its names there beside its own
   */
  public record Wish(String network, @Nullable Ip address, List<String> aliases) {
    public Wish {
      aliases = aliases == null ? List.of() : List.copyOf(aliases);
    }
  }

  /**
   * A container that is to be on networks.
   *
   * @param name its name; empty if its engine shall choose one
   * @param nameServers its own, for names that are none of the swarm's
   */
  public record Guest(String name, String image, List<Wish> wishes, List<String> nameServers) {
    public Guest {
      wishes = List.copyOf(wishes);
      nameServers = nameServers == null ? List.of() : List.copyOf(nameServers);
    }
  }

  /**
   * What the swarm holds for a container.
   *
   * @param service stands for it; null if no network that it names is the swarm's
   * @param networks those of the swarm
   */
  public record Place(@Nullable ServiceId service, List<Network> networks) {
    public Place {
      networks = List.copyOf(networks);
    }
  }

  /**
   * What an engine has chosen for a container when it made it.
   *
   * @param service stands for the container
   * @param container its id
   */
  public record Identity(ServiceId service, String container, String name) {
    /** The spec of that service with it, for which no task is replaced. */
    public ServiceSpec in(ServiceSpec spec) {
      if (!spec.labels().getOrDefault(GuestServices.CONTAINER_LABEL, container).equals(container)) {
        return spec; // a copy of the container, which has its labels
      }
      Map<String, String> labels = new LinkedHashMap<>(spec.labels());
      labels.put(GuestServices.LABEL, name);
      labels.put(GuestServices.CONTAINER_LABEL, container);
      return spec.withLabels(labels);
    }
  }

  /**
   * The networks of the swarm that a container names.
   *
   * @throws PermissionDeniedException if one is for services alone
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
   * Has the swarm hold addresses for a container.
   *
   * @param id for the service that stands for it
   * @param node where the container is
   * @throws PermissionDeniedException if a network is for services alone
   */
  public static Place admit(Transaction tx, ServiceId id, NodeId node, Guest guest) {
    List<Network> networks = networks(tx, guest);
    if (networks.isEmpty()) {
      return new Place(null, List.of());
    }
    ServiceSpec spec = service(tx, "guest-" + id, node, guest);
    new SpecValidator(tx, container -> List.of(), List.of()).newService(spec);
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
   * The service that stands for a container.
   *
   * @param name a free name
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

  /** Notes what a container is called; does nothing if it is not one of that node. */
  public static void identify(Transaction tx, Identity identity, NodeId node) {
    Service service = ofNode(tx, identity.service(), node);
    if (service != null) {
      ServiceWrites.update(tx, service, identity.in(service.spec()));
    }
  }

  /** Gives the addresses of a container back; does nothing if it is not one of that node. */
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

  /** What uses a network, for people. */
  public static String userOfNetwork(Service service) {
    String container = service.spec().labels().get(GuestServices.LABEL);
    return container == null
        ? "service " + service.name()
        : ("container " + container).strip() + " of a node's engine";
  }
}
