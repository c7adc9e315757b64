package io.swarm4j.network.internal.dataplane;

import io.swarm4j.model.internal.AddressTexts;
import io.swarm4j.network.dataplane.ClosedPort;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes closed ports for the log, with one line for all ports of a service that have the same
 * host and cause.
 */
final class ClosedRanges {
  private record Group(String scope, String service, String host, String cause) {}

  private ClosedRanges() {}

  static List<String> describe(List<ClosedPort> ports) {
    Map<Group, List<InetSocketAddress>> groups = new LinkedHashMap<>();
    for (ClosedPort port : ports) {
      Group group =
          new Group(port.scope(), port.service(), port.address().getHostString(), port.cause());
      groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(port.address());
    }
    List<String> lines = new ArrayList<>();
    groups.forEach((group, addresses) -> {
      addresses.sort(Comparator.comparingInt(InetSocketAddress::getPort));
      String more =
          addresses.size() == 1
              ? ""
              : " and "
                  + (addresses.size() - 1)
                  + " more up to port "
                  + addresses.getLast().getPort();
      lines.add(
          "service "
              + group.service()
              + " is not reachable at "
              + AddressTexts.of(addresses.getFirst())
              + more
              + ": "
              + group.cause());
    });
    return lines;
  }
}
