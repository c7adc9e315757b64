package io.swarm4j.network.internal.endpoint;

import io.swarm4j.model.Ip;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * Resolves the entries of {@code PortSpec.bind}, each of which is an IP address or the name of a
 * network interface.
 */
public final class BindAddresses {
  private BindAddresses() {}

  /**
   * Returns the addresses on which to open a port for one bind entry.
   *
   * @param bind an IP address or the name of an interface
   * @param interfaces returns the addresses of an interface, or an empty list if there is no
   *     interface with that name
   */
  public static List<Ip> of(String bind, Function<String, List<Ip>> interfaces) {
    boolean literal = bind.indexOf(':') >= 0 || bind.matches("[0-9.]+");
    return literal ? List.of(Ip.parse(bind)) : interfaces.apply(bind);
  }

  /**
   * Returns the addresses of an interface of this machine, except for link-local addresses. Returns
   * an empty list if the interface does not exist.
   */
  public static List<Ip> ofThisMachine(String name) {
    try {
      NetworkInterface found = NetworkInterface.getByName(name);
      List<Ip> addresses = new ArrayList<>();
      if (found != null) {
        for (InetAddress address : Collections.list(found.getInetAddresses())) {
          if (!address.isLinkLocalAddress()) {
            addresses.add(Ip.of(address));
          }
        }
      }
      return addresses;
    } catch (SocketException unreadable) {
      return List.of();
    }
  }
}
