package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.network.dataplane.kernel.NatTable.Family;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The programs {@code ip}, {@code bridge} and {@code nft} in one network namespace. Blocks. */
record NamespaceTools(NetworkNamespace namespace, CommandRunner commands) {

  void nft(List<String> changes) {
    batch(changes, "nft", "-f", "-");
  }

  /** Has nft and the kernel judge changes without making them. */
  void checkNft(List<String> changes) {
    batch(changes, "nft", "-c", "-f", "-");
  }

  void ip(List<String> changes) {
    batch(changes, "ip", "-batch", "-");
  }

  /** The same for one address family, such as {@code -6}. */
  void ip(String family, List<String> changes) {
    batch(changes, "ip", family, "-batch", "-");
  }

  void bridge(List<String> changes) {
    batch(changes, "bridge", "-batch", "-");
  }

  /** Gives a program lines to read, if there are any. */
  void batch(List<String> lines, String... program) {
    if (!lines.isEmpty()) {
      commands.run(namespace.command(program), String.join("\n", lines) + "\n");
    }
  }

  /** Sets a switch below {@code /proc/sys/net}, if the kernel has it. */
  void turnOn(String setting) {
    run("sh", "-c", "[ ! -e \"$0\" ] || echo 1 > \"$0\"", "/proc/sys/net/" + setting);
  }

  /** Otherwise the neighbors of a device keep sending to its former address for up to a minute. */
  void announceChangesOfLinkAddress(String device) {
    turnOn("ipv4/conf/" + device + "/arp_notify");
    turnOn("ipv6/conf/" + device + "/ndisc_notify");
  }

  /** A file of {@code /proc/net}; empty if the kernel does not have it. */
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

  /** What a program says. */
  String run(String... program) {
    return commands.run(namespace.command(program), "");
  }

  /** The same in words, line by line. */
  List<String[]> lines(String... program) {
    return run(program).lines().map(line -> line.strip().split("\\s+")).toList();
  }

  /** The word that follows another. */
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

  /** On which ports programs listen. */
  HostListeners listeners() {
    return HostListeners.parse(
        run("sh", "-c", "cd /proc/net; cat tcp tcp6 udp udp6 2> /dev/null || true"));
  }

  /** Our table as nft lists it; null if there is none. */
  @Nullable String table(Family family) {
    return table(family.word, NatTable.NAME);
  }

  /** The same for any table. */
  @Nullable String table(String family, String name) {
    try {
      return run("nft", "-n", "list", "table", family, name);
    } catch (KernelException absent) {
      return null;
    }
  }
}
