package io.swarm4j.node.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.EntryOptions;
import io.swarm4j.node.internal.rpc.HostPort;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.net.SocketException;
import org.jspecify.annotations.Nullable;

/**
 * The listen, advertise and data path addresses of a node.
 *
 * @param listen where it listens for other nodes
 * @param advertise where they find it; null to derive it
 * @param dataAddress the address of its tasks; null to derive it
 */
public record NodeAddresses(
    HostPort listen, @Nullable HostPort advertise, @Nullable String dataAddress) {

  /** The same, but for what is told otherwise. */
  public NodeAddresses with(EntryOptions options) {
    return new NodeAddresses(
        options.listen() == null ? listen : parse(options.listen(), listen.port()),
        options.advertise() == null ? advertise : parse(options.advertise(), 0),
        options.dataAddress() == null ? dataAddress : host(options.dataAddress()));
  }

  /** Without a port it gets the given one; 0 is that of the listener, once it is known. */
  public static HostPort parse(String text, int port) {
    HostPort read = HostPort.parse(text, port);
    return new HostPort(host(read.host()), read.port());
  }

  /** The first address of an interface of that name, or the text itself. */
  private static String host(String text) {
    try {
      NetworkInterface named = NetworkInterface.getByName(text);
      return named == null
          ? text
          : named
              .inetAddresses()
              .filter(address -> address instanceof Inet4Address)
              .findFirst()
              .orElseThrow(
                  () -> new UnavailableException("interface " + text + " has no IPv4 address"))
              .getHostAddress();
    } catch (SocketException unknown) {
      throw new UnavailableException("the interfaces of this machine cannot be read", unknown);
    }
  }
}
