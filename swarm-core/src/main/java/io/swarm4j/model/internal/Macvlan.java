package io.swarm4j.model.internal;

import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NodeDescription.Plugin;
import java.util.List;

/**
 * Interprets the spec of a macvlan network. Such a spec names either a parent interface and a
 * subnet, or a config-only network that each engine defines for itself.
 *
 * <p>A node reports its interfaces and config-only networks as plugins. They do not depend on the
 * swarm's networks, so the scheduler knows all suitable nodes as soon as a network is created.
 */
public final class Macvlan {
  public static final String DRIVER = "macvlan";

  /** The option that names the host's interface on the LAN. */
  public static final String PARENT = "parent";

  /** The option that names the config-only network, which is {@code ConfigFrom} in Docker's API. */
  public static final String CONFIG_FROM = "swarm4j.config-from";

  private static final String PARENT_TYPE = "MacvlanParent";
  private static final String CONFIG_TYPE = "MacvlanConfig";

  /**
   * The second hyphen sorts the name before those of overlays, so that the engine takes the default
   * route from the LAN.
   */
  private static final String ENGINE_PREFIX = "swarm4j--lan-";

  private Macvlan() {}

  /** Returns the name of the engine's network that represents a network on the LAN. */
  public static String engineNetwork(NetworkId network) {
    return ENGINE_PREFIX + network;
  }

  /** Checks whether a name is a result of {@link #engineNetwork}. */
  public static boolean isEngineNetwork(String name) {
    return name.startsWith(ENGINE_PREFIX);
  }

  /** Returns the name of the config-only network, or an empty string if the spec names none. */
  public static String configFrom(NetworkSpec spec) {
    return spec.options().getOrDefault(CONFIG_FROM, "");
  }

  private static String parent(NetworkSpec spec) {
    return spec.options().getOrDefault(PARENT, "");
  }

  /** Returns why a spec does not describe a network on the LAN, or an empty string if it does. */
  public static String obstacle(NetworkSpec spec) {
    if (!spec.driver().equals(DRIVER)) {
      return "its driver is not macvlan; set that driver";
    } else if (spec.encrypted() || spec.internal() || spec.ingress()) {
      return "the LAN cannot be encrypted, internal or the ingress network; remove that setting, or use an overlay network";
    } else if (!configFrom(spec).isEmpty()) {
      return spec.pools().isEmpty() && !spec.ipv6() && spec.options().size() == 1
          ? ""
          : "it has subnets, IPv6 or options beside its config-only network; move them into that network";
    } else if (parent(spec).isEmpty()) {
      return "it names no interface; set the option parent, or use --config-from";
    }
    return spec.pools().isEmpty()
        ? "it has no subnet; give it the subnet of the LAN and a free range of addresses"
        : "";
  }

  /** Returns the plugin by which a node reports that its host has an interface. */
  public static Plugin parentPlugin(String name) {
    return new Plugin(PARENT_TYPE, name);
  }

  /**
   * Returns the plugin by which a node reports that its engine has a usable config-only network.
   */
  public static Plugin configPlugin(String name) {
    return new Plugin(CONFIG_TYPE, name);
  }

  /** Checks whether a plugin stands for an interface or a config-only network. */
  public static boolean isAccess(Plugin plugin) {
    return plugin.type().equals(PARENT_TYPE) || plugin.type().equals(CONFIG_TYPE);
  }

  /**
   * Returns the interface or the config-only network that a node needs for a network on the LAN.
   */
  public static Plugin access(NetworkSpec spec) {
    return configFrom(spec).isEmpty() ? parentPlugin(parent(spec)) : configPlugin(configFrom(spec));
  }

  /**
   * Checks whether a node's plugins provide a result of {@link #access}. For a VLAN such as {@code
   * eth0.10}, the interface {@code eth0} is enough, because the engine creates the VLAN.
   */
  public static boolean provides(List<Plugin> plugins, Plugin access) {
    return plugins.contains(access)
        || (access.type().equals(PARENT_TYPE)
            && plugins.contains(parentPlugin(access.name().replaceFirst("\\.\\d+$", ""))));
  }

  /** Describes a result of {@link #access}, for example as "the interface eth0". */
  public static String describe(Plugin access) {
    return access.type().equals(PARENT_TYPE)
        ? "the interface " + access.name()
        : "the config-only network " + access.name() + " with its parent interface";
  }
}
