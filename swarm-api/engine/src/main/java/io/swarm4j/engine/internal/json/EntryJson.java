package io.swarm4j.engine.internal.json;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.EntryOptions;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the node options and swarm settings in the Engine API's {@code InitRequest} and {@code
 * JoinRequest}.
 */
public final class EntryJson {
  /**
   * The listen addresses that the docker CLI and docker-java send by default. They are treated as
   * unset.
   */
  private static final Set<String> DEFAULT_LISTEN_ADDRESSES = Set.of("0.0.0.0:2377", "0.0.0.0");

  private static final Pattern WITH_PORT = Pattern.compile("\\[(.*)](?::\\d+)?|([^:]*):\\d+");

  private EntryJson() {}

  /** Parses the node's listen, advertise and data path addresses, and its availability. */
  public static EntryOptions read(Fields fields) {
    String listen = fields.text("ListenAddr");
    return new EntryOptions(
        listen == null || DEFAULT_LISTEN_ADDRESSES.contains(listen)
            ? null
            : local("ListenAddr", listen, true),
        local("AdvertiseAddr", fields.text("AdvertiseAddr"), false),
        local("DataPathAddr", fields.text("DataPathAddr"), false),
        fields.constant("Availability", Availability.ACTIVE));
  }

  /**
   * Checks that the host part of a field is an IP address or the name of a local network interface,
   * and returns the field's text. As in Docker, host names are not resolved.
   *
   * @param orAny whether a wildcard address such as {@code 0.0.0.0} is allowed
   */
  private static @Nullable String local(String field, @Nullable String text, boolean orAny) {
    if (text == null) {
      return null;
    }
    Matcher split = WITH_PORT.matcher(text);
    String host = split.matches() ? split.replaceFirst("$1$2") : text;
    if (!isInterface(host) && !isAddress(host, orAny)) {
      throw Json.refuse(field, text, "an IP address or a network interface of this machine");
    }
    return text;
  }

  private static boolean isAddress(String host, boolean orAny) {
    try {
      return !Ip.parse(host).toInetAddress().isAnyLocalAddress() || orAny;
    } catch (InvalidSpecException name) {
      return false;
    }
  }

  private static boolean isInterface(String host) {
    try {
      return NetworkInterface.getByName(host) != null;
    } catch (SocketException unknown) {
      throw new UnavailableException(
          "the network interfaces of this machine cannot be listed", unknown);
    }
  }

  /**
   * Parses the settings of a new swarm from an {@code InitRequest}.
   *
   * @param usual the defaults for the settings that the request omits
   */
  public static ClusterSpec settings(Fields fields, ClusterSpec usual) {
    ClusterJson.Wanted wanted =
        fields.object(
            "Spec", spec -> ClusterJson.read(spec, usual), new ClusterJson.Wanted(usual, null));
    if (wanted.root() != null && !wanted.root().certificate().isEmpty()) {
      throw Json.refuse(
          "Spec.CAConfig.SigningCACert",
          "set",
          "no certificate; change the root certificate after the swarm has been initialized");
    }
    boolean autoLock = fields.flag("AutoLockManagers") || wanted.spec().autoLock();
    List<String> pools = fields.texts("DefaultAddrPool");
    int prefix = fields.integer("SubnetSize");
    if (prefix < 0 || prefix > 30) {
      throw Json.refuse("SubnetSize", Integer.toString(prefix), "a prefix length of at most 30");
    }
    ClusterSpec settings = wanted.spec().withAutoLock(autoLock);
    int port = fields.integer("DataPathPort");
    if (port != 0) {
      settings = settings.withDataPathPort(port);
    }
    if (!pools.isEmpty()) {
      settings = settings.withAddressPools(pools.stream().map(Subnet::parse).toList());
    }
    return prefix == 0 ? settings : settings.withSubnetPrefix(prefix);
  }
}
