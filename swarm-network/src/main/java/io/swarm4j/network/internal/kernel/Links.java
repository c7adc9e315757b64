package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Subnet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The network devices of one namespace, parsed from the output of {@code ip -d addr show}. */
record Links(List<Link> all) {
  /**
   * Matches the first line of a device, such as {@code 57: veth1@if56: <BROADCAST,UP> mtu 1450 …
   * master s4jb4097 …}.
   */
  private static final Pattern HEADER =
      Pattern.compile("(\\d+): ([^:@\\s]+)(?:@(?:if(\\d+)|[^:\\s]+))?: <([^>]*)>(.*)");

  private static final Pattern MASTER = Pattern.compile("\\bmaster (\\S+)");
  private static final Pattern ADDRESS = Pattern.compile("(?m)^\\s+inet6? (\\S+/\\d+)");
  private static final Pattern ETHER = Pattern.compile("\\blink/ether (\\S+)");
  private static final Pattern START = Pattern.compile("(?m)^(?=\\d+: )");

  Links {
    all = List.copyOf(all);
  }

  /**
   * A network device.
   *
   * @param index the interface index within the namespace
   * @param peer the interface index of the veth peer in the peer's namespace; 0 if there is no peer
   *     in another namespace
   * @param master the bridge to which the device is attached; empty if there is none
   * @param hairpin whether the bridge may send a packet back out through the device on which it
   *     arrived
   * @param linkAddress the MAC address; empty if the device has none
   * @param addresses the IP addresses with their prefix lengths
   */
  record Link(
      int index,
      String name,
      int peer,
      boolean up,
      String master,
      boolean hairpin,
      String linkAddress,
      List<String> addresses) {
    Link {
      addresses = List.copyOf(addresses);
    }

    /**
     * Returns the device's first IPv4 address with its prefix length, or an empty string if it has
     * none.
     */
    String address() {
      return addresses.stream().filter(each -> !each.contains(":")).findFirst().orElse("");
    }

    boolean hasAddressOf(Subnet subnet) {
      return addresses.stream()
          .map(each -> Ip.parse(each.substring(0, each.indexOf('/'))))
          .anyMatch(subnet::contains);
    }
  }

  static Links parse(String listing) {
    List<Link> found = new ArrayList<>();
    for (String block : START.split(listing)) {
      Matcher header = HEADER.matcher(block);
      if (header.lookingAt()) {
        found.add(link(header, block));
      }
    }
    return new Links(found);
  }

  private static Link link(MatchResult header, String block) {
    Matcher master = MASTER.matcher(header.group(5));
    Matcher ether = ETHER.matcher(block);
    return new Link(
        Integer.parseInt(header.group(1)),
        header.group(2),
        header.group(3) == null ? 0 : Integer.parseInt(header.group(3)),
        List.of(header.group(4).split(",")).contains("UP"),
        master.find() ? master.group(1) : "",
        block.contains(" hairpin on "),
        ether.find() ? ether.group(1) : "",
        ADDRESS.matcher(block).results().map(each -> each.group(1)).toList());
  }

  /** Returns the swarm's bridges and VXLAN devices by name. */
  Map<String, Link> ours() {
    Map<String, Link> ours = new TreeMap<>();
    for (Link link : all) {
      if (HostDevices.isOurs(link.name())) {
        ours.put(link.name(), link);
      }
    }
    return ours;
  }

  /**
   * Returns the veth peer of {@code end}, which is a device of another namespace, or null if the
   * peer is not in this namespace.
   */
  @Nullable Link otherEnd(Link end) {
    for (Link link : all) {
      if (link.index() == end.peer() && link.peer() == end.index()) {
        return link;
      }
    }
    return null;
  }
}
