package io.swarm4j.docker.internal.kernel;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Network;
import com.github.dockerjava.api.model.Network.Ipam;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and removes the engine's bridge networks that represent the swarm's overlay networks. The
 * methods block. This class is not thread-safe.
 */
public final class EngineNetworks {
  public static final String LABEL = "io.swarm4j";
  public static final String PREFIX = "swarm4j-";

  private static final Logger LOG = LoggerFactory.getLogger(EngineNetworks.class);

  private final EngineConnection engine;

  /** The networks for which a warning about outdated options has already been logged. */
  private final Set<String> reported = new HashSet<>();

  public EngineNetworks(EngineConnection engine) {
    this.engine = engine;
  }

  /**
   * Creates the engine's network for an overlay, unless a usable network of that name exists.
   *
   * @return whether the network was created
   * @throws DockerException if the engine rejects the request
   */
  public boolean provide(String name, Overlay overlay, int mtu) {
    Map<String, String> options = options(overlay, mtu);
    boolean missing = !existsAndIsUsable(name, overlay, options);
    if (missing && engine.isPodman()) {
      createOnPodman(name, overlay, mtu);
    } else if (missing) {
      create(name, overlay, options);
    }
    return missing;
  }

  /**
   * Returns the names of the swarm's networks on the engine that have no container, not even a
   * stopped one.
   */
  Set<String> networksWithoutContainers() {
    Set<String> names = new TreeSet<>();
    engine.calls().listNetworksCmd().exec().stream()
        .filter(each ->
            Macvlan.isEngineNetwork(each.getName())
                || (each.getLabels() != null && "network".equals(each.getLabels().get(LABEL))))
        .forEach(each -> names.add(each.getName()));
    if (!names.isEmpty()) {
      for (Container each : engine.calls().listContainersCmd().withShowAll(true).exec()) {
        if (each.getNetworkSettings() != null) {
          names.removeAll(each.getNetworkSettings().getNetworks().keySet());
        }
      }
    }
    return names;
  }

  /**
   * Returns the subnets of the engine's networks that the swarm did not create, each mapped to the
   * name of its network. This method may be called from any thread.
   *
   * @param driver selects the networks to include by the name of their driver
   */
  Map<Subnet, String> foreignSubnets(Predicate<String> driver) {
    Map<Subnet, String> found = new TreeMap<>(Comparator.comparing(Subnet::toString));
    for (Network network : engine.calls().listNetworksCmd().exec()) {
      Ipam ipam = network.getIpam();
      if (!network.getName().startsWith(PREFIX)
          && driver.test(network.getDriver())
          && ipam != null
          && ipam.getConfig() != null) {
        ipam.getConfig().stream()
            .map(Ipam.Config::getSubnet)
            .filter(subnet -> subnet != null && !subnet.isEmpty())
            .forEach(subnet -> found.put(Subnet.parse(subnet), network.getName()));
      }
    }
    return found;
  }

  /**
   * Removes a network and returns whether it is gone. Returns false if the network is still in use
   * or the engine does not answer.
   */
  boolean remove(String name) {
    try {
      engine.calls().removeNetworkCmd(name).exec();
    } catch (NotFoundException absent) {
      LOG.trace("network={} was already removed", name, absent);
    } catch (RuntimeException stays) {
      LOG.debug("network={} could not be removed", name, stays);
      return false;
    }
    reported.remove(name);
    return true;
  }

  private void create(String name, Overlay overlay, Map<String, String> options) {
    engine
        .calls()
        .createNetworkCmd()
        .withName(name)
        .withDriver("bridge")
        .withInternal(overlay.internal())
        .withEnableIpv6(overlay.ipv6() != null)
        .withIpam(new Ipam().withConfig(ranges(overlay)))
        .withOptions(options)
        .withLabels(Map.of(LABEL, "network"))
        .exec();
  }

  /**
   * Creates the network through Podman's native API. Only that API can use an existing bridge and
   * disable Podman's own DNS server, which would take the address of the swarm's DNS server.
   */
  private void createOnPodman(String name, Overlay overlay, int mtu) {
    ObjectNode network = JsonNodeFactory.instance.objectNode();
    network
        .put("name", name)
        .put("driver", "bridge")
        .put("network_interface", overlay.bridge())
        .put("internal", overlay.internal())
        .put("dns_enabled", false);
    network.putObject("options").put("mode", "unmanaged").put("mtu", Integer.toString(mtu));
    network.putObject("labels").put(LABEL, "network");
    ArrayNode subnets = network.putArray("subnets");
    for (Ipam.Config range : ranges(overlay)) {
      subnets.addObject().put("subnet", range.getSubnet()).put("gateway", range.getGateway());
    }
    EngineConnection.Answer answer = engine.post("/libpod/networks/create", network);
    if (answer.status() != 200) {
      throw new DockerException(answer.json().toString(), answer.status());
    }
  }

  private static List<Ipam.Config> ranges(Overlay overlay) {
    List<Ipam.Config> ranges = new ArrayList<>();
    ranges.add(range(overlay.subnet(), overlay.address()));
    Subnet ipv6 = overlay.ipv6();
    if (ipv6 != null) {
      ranges.add(range(ipv6, ipv6.address()));
    }
    return ranges;
  }

  /**
   * Returns the options of the Docker bridge network that represents an overlay network. On Docker
   * 28 and newer, the options disable Docker's filtering of incoming packets, because the swarm's
   * firewall rules could not override that filtering. The swarm isolates the overlay networks with
   * its own rules.
   */
  private Map<String, String> options(Overlay overlay, int mtu) {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("com.docker.network.bridge.name", overlay.bridge());
    options.put("com.docker.network.bridge.enable_ip_masquerade", "false");
    options.put("com.docker.network.driver.mtu", Integer.toString(mtu));
    if (engine.supportsApi(1, 48)) {
      options.put("com.docker.network.bridge.gateway_mode_ipv4", "nat-unprotected");
      options.put("com.docker.network.bridge.gateway_mode_ipv6", "nat-unprotected");
    }
    return options;
  }

  private static Ipam.Config range(Subnet subnet, Ip gateway) {
    return new Ipam.Config()
        .withSubnet(subnet.first() + "/" + subnet.prefix())
        .withGateway(gateway.toString());
  }

  /**
   * Returns whether the engine has a usable network of this name. An outdated network is removed,
   * so that the caller can create it again.
   *
   * <p>A network is outdated if it was left from before the node's restart and has other gateway
   * addresses, or has the options for an older engine. If only the options differ and the network
   * cannot be removed, it counts as usable and a warning is logged.
   */
  private boolean existsAndIsUsable(String name, Overlay overlay, Map<String, String> options) {
    try {
      Network present = engine.calls().inspectNetworkCmd().withNetworkId(name).exec();
      if (!hasGateways(present, overlay)) {
        engine.calls().removeNetworkCmd(name).exec();
        return false;
      }
      Map<String, String> has = Objects.requireNonNullElse(present.getOptions(), Map.of());
      boolean current =
          (engine.isPodman() || has.entrySet().containsAll(options.entrySet()))
              && Boolean.TRUE.equals(present.getInternal()) == overlay.internal();
      if (current) {
        return true;
      }
      if (remove(name)) {
        return false;
      }
      if (reported.add(name)) {
        LOG.warn(
            "network={} on the container engine has outdated options and cannot be recreated while"
                + " containers use it; drain the node once to have it recreated",
            name);
      }
      return true;
    } catch (NotFoundException absent) {
      return false;
    }
  }

  /** Checks whether the engine has a network of this name that must be replaced for an overlay. */
  boolean hasOtherGateways(String name, Overlay overlay) {
    try {
      return !hasGateways(engine.calls().inspectNetworkCmd().withNetworkId(name).exec(), overlay);
    } catch (NotFoundException absent) {
      return false;
    }
  }

  private static boolean hasGateways(Network present, Overlay overlay) {
    List<String> gateways =
        present.getIpam().getConfig().stream().map(Ipam.Config::getGateway).toList();
    Subnet ipv6 = overlay.ipv6();
    return gateways.contains(overlay.address().toString())
        && (ipv6 == null || gateways.contains(ipv6.address().toString()));
  }
}
