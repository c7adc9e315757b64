package io.swarm4j.node.internal.formation;

import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.AddressTexts;
import io.swarm4j.node.internal.config.HostPort;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Parses and validates the list of managers that form a cluster, and derives a member's default
 * listen address and name from the list.
 */
public final class MemberLists {
  private static final String SIZES =
      "1 member, or 3 or more members, because 2 members lose their quorum as soon as either is"
          + " down";

  private MemberLists() {}

  /** Validates the addresses, and returns a member list with one member at each address. */
  public static MemberList of(List<String> addresses) {
    List<HostPort> parsed = addresses.stream().map(MemberLists::parse).toList();
    Check check = Check.of("SwarmNode").unique(parsed, HostPort::toString, "members");
    check.that(isFit(parsed.size()), "members", parsed.toString(), SIZES);
    for (HostPort each : parsed) {
      HostPort next = each.withPort(each.port() + 1);
      check.that(
          !parsed.contains(next),
          "members",
          each + " and " + next,
          "ports that are further apart, because a member also listens on the two ports after its own");
    }
    check.orThrow();
    return MemberList.of(parsed.stream().map(HostPort::toString).toList());
  }

  /**
   * Returns a member list for {@code expected} members at the addresses to which the DNS name
   * resolves.
   */
  public static MemberList named(String name, int expected) {
    Check.of("SwarmNode").that(isFit(expected), "members.expected", expected, SIZES).orThrow();
    return MemberList.named(parse(name).toString(), expected);
  }

  private static boolean isFit(int size) {
    return size == 1 || size >= 3;
  }

  private static HostPort parse(String text) {
    HostPort parsed = HostPort.parse(text.strip().toLowerCase(Locale.ROOT));
    Check.of("SwarmNode")
        .that(
            parsed.port() != 0 && !parsed.host().matches("0\\.0\\.0\\.0|::|.*[,/*].*"),
            "members",
            text,
            "the address of one member that the other members can reach, such as 10.0.0.7:2377")
        .orThrow();
    return parsed;
  }

  /**
   * Returns the default listen address of a cluster member. The address covers all interfaces, and
   * has the port that all addresses in {@code members} use. If those addresses have different
   * ports, there is no default and this method throws.
   */
  public static HostPort listen(MemberList members) {
    List<Integer> ports = ports(members);
    Check.of("SwarmNode")
        .that(
            ports.size() == 1,
            Fault.Code.MISSING,
            "listen",
            "",
            "this member's own address, because the members " + members + " have different ports")
        .orThrow();
    return new HostPort("0.0.0.0", ports.getFirst());
  }

  /**
   * Returns the default node name of a member. This is the name of the machine, with the member's
   * port or loopback address appended if several members may share the machine.
   */
  public static String hostname(MemberList members, String machine, HostPort listen) {
    if (ports(members).size() > 1) {
      return machine + "-" + listen.port();
    }
    boolean shared = members.size() > 1 && listen.host().matches("127(\\.\\d+){3}");
    return shared ? machine + "-" + listen.host().replace('.', '-') : machine;
  }

  private static List<Integer> ports(MemberList members) {
    return members.entries().stream().map(each -> HostPort.parse(each).port()).distinct().toList();
  }

  /**
   * Returns the current addresses of all members. A DNS name is resolved with a blocking lookup,
   * and its IPv6 addresses are used only if it has no IPv4 address.
   */
  public static List<String> resolve(MemberList members) {
    if (!members.dns()) {
      return members.entries();
    }
    HostPort name = HostPort.parse(members.entries().getFirst());
    try {
      InetAddress[] all = InetAddress.getAllByName(name.host());
      boolean v4 = Stream.of(all).anyMatch(Inet4Address.class::isInstance);
      return Stream.of(all)
          .filter(each -> !v4 || each instanceof Inet4Address)
          .map(each -> AddressTexts.of(each.getHostAddress(), name.port()))
          .distinct()
          .toList();
    } catch (UnknownHostException unknown) {
      throw new UnavailableException(
          "the DNS name of the members does not resolve" + MemberList.PUBLISH_HINT, unknown);
    }
  }
}
