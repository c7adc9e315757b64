package io.swarm4j.network.internal.ipam;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Subnet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the routing tables of a Linux host, so that the swarm's networks can avoid the subnets to
 * which the host already has routes.
 */
public final class HostRoutes {
  private static final int DESTINATION = 1;
  private static final int MASK = 7;
  private static final int UP = 1;
  private static final int FLAGS = 3;
  private static final int HEX = 16;

  /**
   * Matches a line of {@code /proc/net/ipv6_route}, and captures the two halves of the destination,
   * its prefix length, the flags and the interface.
   */
  private static final Pattern IPV6 =
      Pattern.compile(
          "(\\p{XDigit}{16})(\\p{XDigit}{16}) (\\p{XDigit}{2}) \\p{XDigit}{32} \\p{XDigit}{2}"
              + " \\p{XDigit}{32}(?: \\p{XDigit}{8}){3} (\\p{XDigit}{8})\\s+(\\S+)");

  private static final int REJECT = 0x200;
  private static final int LOCAL = 0x8000_0000;
  private static final Subnet LINK = Subnet.parse("fe80::/10");
  private static final Subnet MULTICAST = Subnet.parse("ff00::/8");

  private HostRoutes() {}

  /**
   * Returns the destinations of the active routes in the content of {@code /proc/net/route}. The
   * default route and malformed lines are skipped.
   *
   * @param ignored tests whether the routes of an interface are skipped, such as those of the
   *     swarm's own bridges
   */
  public static List<Subnet> parse(String table, Predicate<String> ignored) {
    List<Subnet> routes = new ArrayList<>();
    for (String line : table.lines().skip(1).toList()) {
      String[] words = line.strip().split("\\s+");
      if (words.length > MASK && !ignored.test(words[0])) {
        try {
          int mask = (int) Long.parseLong(words[MASK], HEX);
          boolean up = (Integer.parseInt(words[FLAGS], HEX) & UP) != 0;
          if (up && mask != 0) {
            int bits = Integer.reverseBytes((int) Long.parseLong(words[DESTINATION], HEX));
            routes.add(new Subnet(Ip.v4(bits), Integer.bitCount(mask)));
          }
        } catch (NumberFormatException unreadable) {
          // Skip a line that does not have the kernel's format.
        }
      }
    }
    return routes;
  }

  /**
   * Returns the destinations of the active routes in the content of {@code /proc/net/ipv6_route}.
   * The default route and link-local, multicast, local and reject routes are skipped.
   *
   * @param ignored tests whether the routes of an interface are skipped, such as those of the
   *     swarm's own bridges
   */
  public static List<Subnet> parseIpv6(String table, Predicate<String> ignored) {
    List<Subnet> routes = new ArrayList<>();
    for (String line : table.lines().toList()) {
      Matcher route = IPV6.matcher(line.strip());
      if (route.matches() && !ignored.test(route.group(5))) {
        int prefix = Integer.parseInt(route.group(3), HEX);
        Ip to =
            new Ip(
                Long.parseUnsignedLong(route.group(1), HEX),
                Long.parseUnsignedLong(route.group(2), HEX));
        int flags = (int) Long.parseLong(route.group(4), HEX);
        if (prefix != 0 && (flags & (UP | REJECT | LOCAL)) == UP && !isSpecial(to)) {
          routes.add(new Subnet(to, prefix));
        }
      }
    }
    return routes;
  }

  /**
   * Returns whether the destination is link-local ({@code fe80::/10}) or multicast ({@code
   * ff00::/8}).
   */
  private static boolean isSpecial(Ip destination) {
    return LINK.contains(destination) || MULTICAST.contains(destination);
  }
}
