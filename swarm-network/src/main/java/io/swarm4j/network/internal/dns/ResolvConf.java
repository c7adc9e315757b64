package io.swarm4j.network.internal.dns;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.text.internal.TextFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads this machine's DNS configuration from {@code /etc/resolv.conf}. */
public final class ResolvConf {
  /** The standard port of DNS servers. */
  public static final int PORT = 53;

  /** The keyword of the {@code resolv.conf} line that sets resolver options. */
  public static final String OPTIONS = "options";

  private static final Path HOST = Path.of("/etc/resolv.conf");
  private static final String NAME_SERVER = "nameserver";

  private ResolvConf() {}

  /**
   * Returns the DNS servers of this machine, or an empty list if {@code /etc/resolv.conf} cannot be
   * read.
   */
  public static List<InetSocketAddress> nameServers() {
    return nameServers(HOST);
  }

  /**
   * Returns the {@code search}, {@code domain} and {@code options} lines of this machine's {@code
   * resolv.conf}.
   */
  public static List<String> settings() {
    return settings(HOST);
  }

  static List<String> settings(Path file) {
    return lines(file).stream()
        .map(words -> String.join(" ", words))
        .filter(line -> line.matches("(search|domain|" + OPTIONS + ") .*"))
        .toList();
  }

  static List<InetSocketAddress> nameServers(Path file) {
    List<InetSocketAddress> servers = new ArrayList<>();
    for (String[] words : lines(file)) {
      if (words.length >= 2 && words[0].equals(NAME_SERVER)) {
        add(words[1], servers);
      }
    }
    return List.copyOf(servers);
  }

  /**
   * Returns the lines of a file, each split into words, or an empty list if the file cannot be
   * read.
   */
  private static List<String[]> lines(Path file) {
    try {
      return TextFile.read(file).lines().map(line -> line.strip().split("\\s+")).toList();
    } catch (IOException none) {
      return List.of();
    }
  }

  private static void add(String address, List<InetSocketAddress> servers) {
    try {
      servers.add(new InetSocketAddress(Ip.parse(address).toInetAddress(), PORT));
    } catch (InvalidSpecException scoped) {
      // Skips a link-local address with a zone, such as fe80::1%eth0. That name server is reachable
      // only through the interface that the zone names.
    }
  }
}
