package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Service;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ServiceIndex;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts between the model's networks and the network objects of the Engine API. */
public final class NetworkJson {
  private static final String VNIS = "com.docker.network.driver.overlay.vxlanid_list";

  private NetworkJson() {}

  /**
   * Returns whether a {@code NetworkCreate} request asks for a swarm-wide network. Other networks
   * belong to the container engine of a single node.
   */
  public static boolean isOfSwarm(byte[] networkCreate) {
    Fields fields = Json.read(networkCreate);
    String driver = fields.text("Driver");
    // docker stack deploy sends no scope, although services can use only the swarm's networks.
    boolean ofStack =
        Macvlan.DRIVER.equals(driver) && fields.map("Labels").containsKey(Stack.NAMESPACE_LABEL);
    return ofStack || "overlay".equals(driver) || "swarm".equals(fields.text("Scope"));
  }

  /** Parses a {@code NetworkCreate} request. */
  public static NetworkSpec read(Fields fields) {
    NetworkSpecBuilder spec = NetworkSpecBuilder.builder();
    String name = fields.text("Name", "");
    Map<String, String> options = new LinkedHashMap<>(fields.map("Options"));
    boolean encrypted = options.containsKey("encrypted");
    if ("local".equals(fields.text("Scope"))) {
      throw new PermissionDeniedException(
          "cannot downgrade network scope for overlay networks: they span the swarm");
    }
    fields.requireOneOf("Scope", "swarm");
    fields.maybeFlag("CheckDuplicate"); // This field is ignored, because names are always unique.
    fields.rejectIfSet(
        "ConfigOnly",
        "this option applies only to networks of a single node; create the network directly on that"
            + " node's Docker Engine");
    String driver = fields.text("Driver", "overlay");
    String config = fields.object("ConfigFrom", from -> from.text("Network", ""), "");
    if (!config.isEmpty()) {
      if (!Macvlan.DRIVER.equals(driver)) {
        throw Json.refuse("ConfigFrom", config, "none, unless the driver is macvlan");
      }
      options.put(Macvlan.CONFIG_FROM, config);
    }
    spec.name(name)
        .driver(driver)
        .labels(fields.map("Labels"))
        .internal(fields.flag("Internal"))
        .attachable(fields.flag("Attachable"))
        .ingress(fields.flag("Ingress"))
        .ipv6(fields.flag("EnableIPv6"))
        .encrypted(encrypted)
        .options(options)
        .pools(fields.object("IPAM", NetworkJson::pools, List.of()));
    if (Boolean.FALSE.equals(fields.maybeFlag("EnableIPv4"))) {
      throw Json.refuse(
          "EnableIPv4", "false", "true, because overlay networks always have IPv4 addresses");
    }
    return spec.build();
  }

  private static List<IpPool> pools(Fields ipam) {
    ipam.requireOneOf("Driver", "default");
    ipam.ignore("Options", "the swarm's built-in IPAM driver has no options");
    return ipam.objects("Config", NetworkJson::pool);
  }

  private static IpPool pool(Fields fields) {
    String subnet = fields.text("Subnet", "");
    String range = fields.text("IPRange");
    String gateway = fields.text("Gateway");
    Map<String, Ip> reserved = new LinkedHashMap<>();
    Map<String, String> auxiliary = fields.map("AuxiliaryAddresses");
    auxiliary.forEach((name, address) -> reserved.put(name, Ip.parse(address)));
    return new IpPool(
        Subnet.parse(subnet),
        range == null ? null : Subnet.parse(range),
        gateway == null ? null : Ip.parse(gateway),
        reserved);
  }

  /**
   * Converts a network to the JSON that {@code docker network ls} and {@code docker network
   * inspect} expect.
   */
  public static ObjectNode write(Network network) {
    NetworkSpec spec = network.spec();
    ObjectNode node =
        Json.object()
            .put("Name", network.name())
            .put("Id", network.id().toString())
            .put("Created", Json.time(network.meta().createdAt()))
            .put("Scope", "swarm")
            .put("Driver", spec.driver())
            .put("EnableIPv4", true)
            .put("EnableIPv6", spec.ipv6());
    ObjectNode ipam = node.putObject("IPAM").put("Driver", "default").putNull("Options");
    List<IpPool> pools = network.pools();
    ipam.set("Config", pools.isEmpty() && spec.pools().isEmpty() ? null : configs(network));
    node.put("Internal", spec.internal())
        .put("Attachable", spec.attachable())
        .put("Ingress", spec.ingress());
    node.putObject("ConfigFrom").put("Network", Macvlan.configFrom(spec));
    node.put("ConfigOnly", false).putNull("Containers");
    node.set("Options", Json.map(options(network)));
    node.set("Labels", Json.map(spec.labels()));
    return node;
  }

  private static Map<String, String> options(Network network) {
    Map<String, String> options = new LinkedHashMap<>(network.spec().options());
    options.remove(Macvlan.CONFIG_FROM);
    if (network.vni() != 0 && !network.onLan()) {
      options.put(VNIS, Integer.toString(network.vni()));
    }
    if (network.spec().encrypted()) {
      options.put("encrypted", "");
    }
    return options;
  }

  private static ArrayNode configs(Network network) {
    List<IpPool> pools = network.pools().isEmpty() ? network.spec().pools() : network.pools();
    return Json.list(
        pools,
        pool -> {
          ObjectNode node = Json.object().put("Subnet", pool.subnet().toString());
          if (pool.range() != null) {
            node.put("IPRange", pool.range().toString());
          }
          node.put("Gateway", gateway(pool).toString());
          if (!pool.reserved().isEmpty()) {
            ObjectNode reserved = node.putObject("AuxiliaryAddresses");
            pool.reserved().forEach((name, address) -> reserved.put(name, address.toString()));
          }
          return node;
        });
  }

  private static Ip gateway(IpPool pool) {
    @Nullable Ip given = pool.gateway();
    return given == null ? pool.subnet().first().plus(1) : given;
  }

  /**
   * Adds the {@code Containers} field to a network's JSON. It lists those of the given tasks that
   * are running and attached to the network.
   */
  public static void addContainers(ObjectNode node, Network network, List<Task> tasks, View view) {
    ObjectNode containers = node.putObject("Containers");
    for (Task task : tasks) {
      for (TaskAttachment place : TaskAttachment.of(task, view)) {
        if (place.isOn(network) && task.state() == TaskState.RUNNING) {
          containers
              .putObject(containerOf(task, view))
              .put("Name", nameOf(task, view))
              .put("EndpointID", task.id().toString())
              .put("MacAddress", "")
              .put("IPv4Address", place.text(true))
              .put("IPv6Address", place.text(false));
        }
      }
    }
  }

  /**
   * Returns the current labels of the task's service, which may be newer than the spec that the
   * task was created from.
   *
   * <p>This matters for standalone containers, which the swarm represents by a placeholder service
   * and task. The container's name and id are added to the service's labels only after the task has
   * been created.
   */
  private static Map<String, String> labelsOf(Task task, View view) {
    Service service = view.service(task.serviceId());
    return service == null ? Map.of() : service.spec().labels();
  }

  private static String containerOf(Task task, View view) {
    return labelsOf(task, view)
        .getOrDefault(GuestServices.CONTAINER_LABEL, Digests.containerId(task));
  }

  private static String nameOf(Task task, View view) {
    String guest = labelsOf(task, view).get(GuestServices.LABEL);
    return guest == null || guest.isEmpty() ? view.nameOf(task) + "." + task.id() : guest;
  }

  /**
   * Adds the services on a network and their tasks, which {@code docker network inspect --verbose}
   * shows.
   */
  public static void addServices(ObjectNode node, Network network, View view) {
    ObjectNode services = node.putObject("Services");
    for (Service service : ServiceIndex.mayUse(view, network)) {
      ArrayNode tasks = Json.array();
      for (Task task : view.tasksOf(service.id())) {
        Node host = task.nodeId() == null ? null : view.node(task.nodeId());
        for (TaskAttachment place : TaskAttachment.of(task, view)) {
          if (place.isOn(network) && host != null && task.holdsNode()) {
            tasks
                .addObject()
                .put("Name", view.nameOf(task) + "." + task.id())
                .put("EndpointID", task.id().toString())
                .put("EndpointIP", place.addresses().getFirst().address().toString())
                .putObject("Info")
                .put("Host IP", host.status().address());
          }
        }
      }
      Ip vip = service.endpoint().virtualIp(network.id());
      if (vip != null || !tasks.isEmpty()) {
        ObjectNode each = services.putObject(service.name());
        each.put("VIP", vip == null ? "" : vip.toString()).putArray("Ports");
        each.put("LocalLBIndex", 0).set("Tasks", tasks);
      }
    }
  }

  /**
   * Adds the {@code Peers} field to a network's JSON. It lists the nodes that have tasks on the
   * network.
   */
  public static void addPeers(ObjectNode node, Network network, List<Task> tasks, View view) {
    Map<String, String> peers = new TreeMap<>();
    for (Task task : tasks) {
      boolean isOn =
          task.holdsNode()
              && task.attachments().stream().anyMatch(at -> at.network().equals(network.id()));
      Node host = isOn && task.nodeId() != null ? view.node(task.nodeId()) : null;
      if (host != null) {
        peers.put(host.hostname(), host.status().address());
      }
    }
    ArrayNode list = node.putArray("Peers");
    peers.forEach((name, address) -> list.addObject().put("Name", name).put("IP", address));
  }

  /** Converts a network to the form in which it appears in a task's {@code NetworksAttachments}. */
  static ObjectNode attached(Network network) {
    NetworkSpec spec = network.spec();
    ObjectNode node = Json.stored(network.id(), network.meta());
    ObjectNode written = node.putObject("Spec").put("Name", network.name());
    written.set("Labels", Json.map(spec.labels()));
    written.putObject("DriverConfiguration").put("Name", spec.driver());
    Json.putTrue(written, "Attachable", spec.attachable());
    Json.putTrue(written, "Ingress", spec.ingress());
    Json.putTrue(written, "Internal", spec.internal());
    written.putObject("IPAMOptions").putObject("Driver").put("Name", "default");
    written.put("Scope", "swarm");
    ObjectNode driver = node.putObject("DriverState").put("Name", spec.driver());
    driver.set("Options", Json.map(options(network)));
    ObjectNode ipam = node.putObject("IPAMOptions");
    ipam.putObject("Driver").put("Name", "default");
    ipam.set("Configs", configs(network));
    return node;
  }
}
