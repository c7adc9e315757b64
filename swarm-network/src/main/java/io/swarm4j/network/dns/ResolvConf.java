package io.swarm4j.network.dns;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.text.internal.TextFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** How a machine looks up names, as its {@code resolv.conf} says. */
public final class ResolvConf {
  /** The port on which name servers listen. */
  public static final int PORT = 53;

  /** What the line begins with that says how names are looked up. */
  public static final String OPTIONS = "options";

  private static final Path HOST = Path.of("/etc/resolv.conf");
  private static final String NAME_SERVER = "nameserver";

  private ResolvConf() {}

  /** Those of this machine; empty where there is no such file. */
  public static List<InetSocketAddress> nameServers() {
    return nameServers(HOST);
  }

  /** The lines of this machine that name domains to search and options. */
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

  /** The words of each line; none where there is no such file. */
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
      // a link-local server, which only the interface that it is on can reach
    }
  }
}
