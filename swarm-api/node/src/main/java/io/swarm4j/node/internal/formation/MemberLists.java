package io.swarm4j.node.internal.formation;

import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.rpc.HostPort;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Reads and checks a list of members, and derives a member's defaults from it. */
public final class MemberLists {
  private static final String SIZES =
      "1, or 3 or more members: 2 have no quorum as soon as either is down";

  private MemberLists() {}

  /** One member at each address. */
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
          "ports that are further apart: a member also listens on the port after its own");
    }
    check.orThrow();
    return MemberList.of(parsed.stream().map(HostPort::toString).toList());
  }

  /** {@code expected} members at the addresses of a name. */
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
            "the address at which the others reach one member, such as 10.0.0.7:2377")
        .orThrow();
    return parsed;
  }

  /** Where a member listens by default: on the port that all entries have. */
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
    return new HostPort("0.0.0.0", ports.get(0));
  }

  /** A member's default name: its machine's, with a suffix if members can share a machine. */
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

  /** The addresses of all members now; of a name those of IPv4, if it has any. Blocks. */
  public static List<String> resolve(MemberList members) {
    if (!members.dns()) {
      return members.entries();
    }
    HostPort name = HostPort.parse(members.entries().get(0));
    try {
      InetAddress[] all = InetAddress.getAllByName(name.host());
      boolean v4 = Stream.of(all).anyMatch(Inet4Address.class::isInstance);
      return Stream.of(all)
          .filter(each -> !v4 || each instanceof Inet4Address)
          .map(each -> new HostPort(each.getHostAddress(), name.port()).toString())
          .distinct()
          .toList();
    } catch (UnknownHostException unknown) {
      throw new UnavailableException("the name does not resolve", unknown);
    }
  }
}
