package io.swarm4j.server.internal;

import io.swarm4j.model.internal.AddressTexts;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Finds out whether a node could listen on its addresses, before the node starts. */
final class LocalPorts {
  private LocalPorts() {}

  /** Returns the addresses of the API and the monitor, keyed by the setting's name in quotes. */
  static Map<String, InetSocketAddress> endpoints(UnaryOperator<String> settings) {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    for (String setting : List.of("api", "monitor")) {
      if (!settings.apply(setting).isEmpty()) {
        addresses.put(
            "'" + setting + "'", new MonitorOptions.Reader().convert(settings.apply(setting)));
      }
    }
    return addresses;
  }

  /**
   * Returns a sentence for each address on which the node could not listen.
   *
   * @param wanted the addresses, keyed by their purpose
   * @param freed the addresses of the node's running process, which will be free by then
   */
  static List<String> problems(
      Map<String, InetSocketAddress> wanted, Collection<InetSocketAddress> freed) {
    List<String> problems = new ArrayList<>();
    wanted.forEach((purpose, address) -> {
      boolean isFreed = freed.stream().anyMatch(other -> overlap(address, other));
      String why =
          wanted.values().stream().filter(other -> overlap(address, other)).count() > 1
              ? "the node needs that port twice"
              : bindFailure(isFreed ? new InetSocketAddress(address.getAddress(), 0) : address);
      if (why != null) {
        problems.add(
            purpose
                + " cannot listen on "
                + AddressTexts.of(address.getHostString(), address.getPort())
                + " ("
                + why
                + "); free the port, or choose another address");
      }
    });
    return problems;
  }

  private static boolean overlap(InetSocketAddress one, InetSocketAddress other) {
    return one.getPort() != 0
        && one.getPort() == other.getPort()
        && !one.isUnresolved()
        && !other.isUnresolved()
        && (one.equals(other)
            || one.getAddress().isAnyLocalAddress()
            || other.getAddress().isAnyLocalAddress());
  }

  static boolean isOwn(InetAddress host) {
    return bindFailure(new InetSocketAddress(host, 0)) == null;
  }

  private static @Nullable String bindFailure(InetSocketAddress address) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(address);
      return null;
    } catch (IOException failure) {
      return String.valueOf(failure.getMessage());
    }
  }

  /** Returns the address of a network interface or a host name, or null if it has none. */
  static @Nullable InetAddress resolve(String name) {
    try {
      NetworkInterface link = NetworkInterface.getByName(name);
      return link == null
          ? InetAddress.getByName(name.equals("*") ? "0.0.0.0" : name)
          : link.inetAddresses()
              .filter(each -> each instanceof Inet4Address || !each.isLinkLocalAddress())
              .min(Comparator.comparing(each -> !(each instanceof Inet4Address)))
              .orElse(null);
    } catch (IOException unknown) {
      return null;
    }
  }
}
