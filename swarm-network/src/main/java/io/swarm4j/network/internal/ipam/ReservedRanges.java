package io.swarm4j.network.internal.ipam;

import io.swarm4j.model.Fault;
import io.swarm4j.model.Subnet;
import java.util.List;

/**
 * The address ranges that have a special meaning on every machine, such as loopback and multicast.
 * A swarm network cannot use them, because packets to these addresses would not reach its tasks.
 *
 * @since 0.2.0
 */
public final class ReservedRanges {
  private record Reserved(Subnet range, String meaning) {
    Reserved(String range, String meaning) {
      this(Subnet.parse(range), meaning);
    }
  }

  private static final List<Reserved> ALL =
      List.of(
          new Reserved("0.0.0.0/8", "stands for the machine itself"),
          new Reserved("127.0.0.0/8", "is the loopback network"),
          new Reserved("169.254.0.0/16", "is link-local"),
          new Reserved("224.0.0.0/4", "is for multicast"),
          new Reserved("255.255.255.255/32", "is for broadcast"),
          new Reserved("::/127", "stands for the machine itself"),
          new Reserved("fe80::/10", "is link-local"),
          new Reserved("ff00::/8", "is for multicast"));

  private ReservedRanges() {}

  /**
   * Returns a fault for each reserved range that the subnet overlaps.
   *
   * @param path the path of the subnet's field in its spec, for use in the faults
   */
  public static List<Fault> check(Subnet subnet, String path) {
    return ALL.stream()
        .filter(reserved -> reserved.range.overlaps(subnet))
        .map(reserved ->
            new Fault(
                Fault.Code.INVALID,
                path,
                subnet.toString(),
                "a range outside of " + reserved.range + ", which " + reserved.meaning))
        .toList();
  }
}
