package io.swarm4j.docker.internal.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.model.ContainerNetwork;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.compose.Stack;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.internal.runtime.FormerEngineLabels;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.OnEngine;
import io.swarm4j.model.internal.ComposeProject;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Represents a network of the swarm as a bridge network of the engine, on which the engine's own
 * name server answers for services and tasks.
 */
public final class NamedNetworks {
  private static final int MAX_LABEL = 63;

  private NamedNetworks() {}

  /**
   * Returns the request that creates a network.
   *
   * @param labels the labels by which the runtime recognizes the network
   */
  public static ObjectNode request(String name, NetworkSpec spec, Map<String, String> labels) {
    OnEngine engine = Objects.requireNonNullElse(spec.engine(), OnEngine.DEFAULT);
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    request.put("Name", name).put("Driver", "bridge").put("CheckDuplicate", true);
    request
        .put("Internal", spec.internal())
        .put("Attachable", spec.attachable())
        .put("EnableIPv6", engine.ipv6());
    Map<String, String> all = new TreeMap<>(spec.labels());
    // With this label, docker stack rm on the engine would take the network for one of its own.
    all.remove(Stack.NAMESPACE_LABEL);
    all.putAll(labels);
    all.forEach(request.putObject("Labels")::put);
    engine.options().forEach(request.putObject("Options")::put);
    ObjectNode ipam = request.putObject("IPAM").put("Driver", "default");
    engine.ipamOptions().forEach(ipam.putObject("Options")::put);
    for (NetworkSpec.IpPool pool : engine.pools()) {
      ObjectNode config =
          ipam.withArrayProperty("Config").addObject().put("Subnet", pool.subnet().toString());
      config
          .put("Gateway", Objects.toString(pool.gateway(), null))
          .put("IPRange", Objects.toString(pool.range(), null));
      pool.reserved()
          .forEach((host, address) ->
              config.withObjectProperty("AuxiliaryAddresses").put(host, address.toString()));
    }
    return request;
  }

  /** Returns the settings of a network that go to the engine. A tenant chooses no labels there. */
  public static NetworkSpec specOf(Network network) {
    return network.scope().isEmpty()
        ? FormerEngineLabels.applyTo(network.spec())
        : network.spec().withLabels(Map.of()).withEngine(null);
  }

  /**
   * Returns a suffix for a network's name that changes with its settings, because the engine cannot
   * change a network. Later releases must compute the same suffix, or they would replace networks.
   */
  public static String version(NetworkSpec spec) {
    NetworkSpec.OnEngine engine = spec.engine();
    if (engine == null) {
      return "";
    }
    List<List<Object>> pools =
        engine.pools().stream()
            .map(pool ->
                Arrays.<Object>asList(pool.subnet(), pool.range(), pool.gateway(), pool.reserved()))
            .toList();
    String settings =
        List.of(engine.options(), engine.ipv6(), pools, engine.ipamOptions()).toString();
    return "-" + HexFormat.of().toHexDigits(settings.hashCode());
  }

  /**
   * Returns the name of the engine's network for which a network stands, or null if the network is
   * not external. This method blocks.
   *
   * @throws io.swarm4j.agent.TaskFailure if the engine lacks that network
   */
  public static @Nullable String external(NetworkSpec spec, EngineConnection engine) {
    String name = spec.engine() == null ? null : spec.engine().external();
    if (name != null
        && engine
                .get("/networks/" + URLEncoder.encode(name, UTF_8).replace("+", "%20"), Map.of())
                .status()
            == 404) {
      throw EngineFailures.startFailed(
          "the external network " + name + " does not exist; create it with docker network create");
    }
    return name;
  }

  /**
   * Returns a task's endpoint on one of its networks, with its fixed addresses.
   *
   * @param name the name of the engine's network
   * @param isFirst whether this is the first network of the task, which has its MAC address
   */
  public static NetworkEndpoint endpoint(
      TaskContext task, Network network, String name, List<String> aliases, boolean isFirst) {
    EngineOptions options = task.service().task().container().effectiveEngine();
    List<Ip> fixed = options.addresses().getOrDefault(network.name(), List.of());
    return new NetworkEndpoint(
        name,
        fixed.stream().filter(Ip::isV4).findFirst().orElse(Ip.v4(0)),
        fixed.stream().filter(address -> !address.isV4()).findFirst().orElse(null),
        aliases,
        isFirst ? options.macAddress() : null);
  }

  /** Converts an endpoint to the form of the Engine API. */
  public static ContainerNetwork place(NetworkEndpoint endpoint) {
    var ipam = new ContainerNetwork.Ipam();
    if (!endpoint.address().equals(Ip.v4(0))) {
      ipam.withIpv4Address(endpoint.address().toString());
    }
    if (endpoint.ipv6() != null) {
      ipam.withIpv6Address(endpoint.ipv6().toString());
    }
    return new ContainerNetwork()
        .withIpamConfig(ipam)
        .withAliases(endpoint.aliases())
        .withMacAddress(endpoint.linkAddress());
  }

  /**
   * Returns the attachments of a task that have names, which are all but that of the ingress. With
   * Compose's meaning they are sorted by name, because Compose chooses the first network that way.
   */
  public static Map<Network, Attachment> withNames(TaskContext task) {
    Map<Network, Attachment> found =
        ComposeProject.includes(task.service())
            ? new TreeMap<>(Comparator.comparing(Network::name))
            : new LinkedHashMap<>();
    for (Attachment attachment : task.task().attachments()) {
      task.networks().stream()
          .filter(network -> network.id().equals(attachment.network()) && !network.spec().ingress())
          .forEach(network -> found.putIfAbsent(network, attachment));
    }
    return found;
  }

  /** Returns the name that Compose gives a task's container, by which others can reach it. */
  public static Optional<String> nameInCompose(TaskContext task) {
    String service = task.service().name();
    return Optional.ofNullable(task.service().labels().get(Stack.NAMESPACE_LABEL))
        .filter(stack -> service.startsWith(stack + "_"))
        .map(stack ->
            stack + "-" + service.substring(stack.length() + 1) + "-" + task.task().slot());
  }

  /**
   * Returns the names under which a task is found on one of its networks.
   *
   * @param own the names that lead only to this task, in addition to its name and slot
   */
  public static List<String> aliases(
      TaskContext task, Attachment attachment, Network network, List<String> own) {
    Set<String> names = new LinkedHashSet<>(List.of(task.name()));
    names.addAll(own);
    for (String name : serviceNames(task.service().name(), attachment.aliases())) {
      names.addAll(List.of(name, "tasks." + name, task.task().slot() + "." + name));
    }
    return alsoQualified(names, network);
  }

  /**
   * Returns each name by itself and followed by the name of the network, as in {@code
   * db.shop_default}. The engine would append only its own name for the network.
   */
  public static List<String> alsoQualified(Collection<String> names, Network network) {
    return Stream.concat(names.stream(), names.stream().map(name -> name + "." + network.name()))
        .distinct()
        .toList();
  }

  public static List<String> serviceNames(String service, List<String> aliases) {
    return Stream.concat(Stream.of(service), aliases.stream()).distinct().toList();
  }

  /** Replaces the end of a name that is too long for a DNS label by a hash of the whole name. */
  public static String shortened(String name) {
    if (name.length() <= MAX_LABEL) {
      return name;
    }
    String hash = "-" + UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).toString().substring(24);
    return name.substring(0, MAX_LABEL - hash.length()) + hash;
  }
}
