package io.swarm4j.node.internal;

import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.rpc.HostPort;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Determines the advertise address, at which other nodes call this one. */
public final class Advertised {
  private static final Set<String> ANY = Set.of("0.0.0.0", "::", "*");

  /** The interfaces of containers, which other machines do not reach. */
  private static final Pattern OF_CONTAINERS =
      Pattern.compile("docker0|docker_gwbridge|br-[0-9a-f]{12}|veth.*|s4j[bx][0-9]+");

  private Advertised() {}

  /**
   * The address that the user has named, else the one listened on, else the machine's only one.
   *
   * @throws InvalidSpecException if the machine has several: the choice is ambiguous then
   */
  public static HostPort address(NodeSettings settings, int port) {
    HostPort named = settings.advertise();
    if (named != null) {
      return named.port() == 0 ? named.withPort(port) : named;
    }
    if (!ANY.contains(settings.listen().host())) {
      return settings.listen().withPort(port);
    }
    List<String> own = addresses();
    if (own.size() == 1) {
      return new HostPort(own.get(0), port);
    }
    if (own.isEmpty()) {
      return new HostPort("127.0.0.1", port);
    }
    throw new InvalidSpecException(
        List.of(
            new Fault(
                Fault.Code.MISSING,
                "SwarmNode.advertise",
                "",
                "the address that other nodes reach, one of "
                    + own
                    + ": could not choose an IP address to advertise since this system has"
                    + " multiple addresses")));
  }

  private static List<String> addresses() {
    List<String> found = new ArrayList<>();
    try {
      for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (each.isUp() && !each.isLoopback() && !OF_CONTAINERS.matcher(each.getName()).matches()) {
          for (InetAddress address : Collections.list(each.getInetAddresses())) {
            if (address instanceof Inet4Address && !address.isLinkLocalAddress()) {
              found.add(address.getHostAddress());
            }
          }
        }
      }
    } catch (SocketException unknown) {
      throw new UnavailableException(
          "the addresses of this machine cannot be read; name the one to advertise", unknown);
    }
    return found;
  }
}
