package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the programs {@code ip}, {@code bridge} and {@code nft} in one network namespace. All
 * methods block.
 */
record NamespaceTools(NetworkNamespace namespace, CommandRunner commands) {

  void nft(List<String> changes) {
    batch(changes, "nft", "-f", "-");
  }

  /** Asks nft and the kernel to validate changes without applying them. */
  void checkNft(List<String> changes) {
    batch(changes, "nft", "-c", "-f", "-");
  }

  void ip(List<String> changes) {
    batch(changes, "ip", "-batch", "-");
  }

  /**
   * Runs a batch of {@code ip} commands for one address family, given as an option such as {@code
   * -6}.
   */
  void ip(String family, List<String> changes) {
    batch(changes, "ip", family, "-batch", "-");
  }

  void bridge(List<String> changes) {
    batch(changes, "bridge", "-batch", "-");
  }

  /**
   * Runs a program with the given lines as its standard input. Does nothing if there are no lines.
   */
  void batch(List<String> lines, String... program) {
    if (!lines.isEmpty()) {
      commands.run(namespace.command(program), String.join("\n", lines) + "\n");
    }
  }

  /** Sets a sysctl below {@code /proc/sys/net} to 1, if the kernel has that setting. */
  void turnOn(String setting) {
    run("sh", "-c", "[ ! -e \"$0\" ] || echo 1 > \"$0\"", "/proc/sys/net/" + setting);
  }

  /**
   * Makes a device notify its neighbors when its MAC address changes. Otherwise they keep sending
   * to the old address for up to a minute.
   */
  void announceChangesOfLinkAddress(String device) {
    turnOn("ipv4/conf/" + device + "/arp_notify");
    turnOn("ipv6/conf/" + device + "/ndisc_notify");
  }

  /**
   * Returns the content of a file in {@code /proc/net}, or an empty string if the file does not
   * exist.
   */
  String procNet(String name) {
    Path file = Path.of("/proc/net", name);
    if (!namespace.equals(NetworkNamespace.OWN)) {
      return run("sh", "-c", "[ ! -e $0 ] || cat $0", file.toString());
    }
    try {
      return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    } catch (IOException unreadable) {
      throw new KernelException("cannot read " + file, unreadable);
    }
  }

  /** Runs a program in the namespace and returns its output. */
  String run(String... program) {
    return commands.run(namespace.command(program), "");
  }

  /** Runs a program in the namespace and returns its output as lines, each split into words. */
  List<String[]> lines(String... program) {
    return run(program).lines().map(line -> line.strip().split("\\s+")).toList();
  }

  /** Returns the word that follows {@code key}, or {@code otherwise} if there is none. */
  static String after(String[] words, String key, String otherwise) {
    for (int i = 0; i + 1 < words.length; i++) {
      if (words[i].equals(key)) {
        return words[i + 1];
      }
    }
    return otherwise;
  }

  Links links() {
    return Links.parse(run("ip", "-d", "addr", "show"));
  }

  /** Returns the sockets on which programs listen in the namespace. */
  HostListeners listeners() {
    return HostListeners.parse(
        run("sh", "-c", "cd /proc/net; cat tcp tcp6 udp udp6 2> /dev/null || true"));
  }

  /**
   * Returns nft's listing of the swarm's NAT table for an address family, or null if the table does
   * not exist.
   */
  @Nullable String table(Family family) {
    return table(family.word, NatTable.NAME);
  }

  /** Returns nft's listing of the named table, or null if the table does not exist. */
  @Nullable String table(String family, String name) {
    try {
      return run("nft", "-n", "list", "table", family, name);
    } catch (KernelException absent) {
      return null;
    }
  }
}
