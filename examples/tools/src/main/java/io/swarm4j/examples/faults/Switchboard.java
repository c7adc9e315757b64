package io.swarm4j.examples.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A private network for one fault test. Each manager has its own network namespace, connected to a
 * common bridge by a link that can be taken down. This needs Linux, root and iproute2.
 */
final class Switchboard implements AutoCloseable {
  private final String name = "s4jf" + ProcessHandle.current().pid();
  private final List<String> namespaces = new ArrayList<>();

  private final Map<Integer, String> cables = new HashMap<>();
  private final Map<Integer, String> places = new HashMap<>();
  private final Map<Integer, String> moved = new HashMap<>();

  Switchboard() throws IOException, InterruptedException {
    namespace(name);
    ip("-n", name, "link", "add", "switch", "type", "bridge");
    ip("-n", name, "link", "set", "switch", "up");
  }

  static boolean isPossible() {
    return Files.isWritable(Path.of("/proc/sys/kernel/hostname"))
        && (Files.exists(Path.of("/sbin/ip")) || Files.exists(Path.of("/usr/sbin/ip")));
  }

  private void namespace(String namespace) throws IOException, InterruptedException {
    ip("netns", "add", namespace);
    namespaces.add(namespace);
  }

  /**
   * Creates a network namespace with a manager's address, and returns the command prefix that runs
   * a process in it. Calling this again for the same manager creates another namespace with the
   * same address.
   */
  List<String> add(int number) throws IOException, InterruptedException {
    String place = name + "-" + namespaces.size();
    String cable = "cable" + namespaces.size();
    cables.put(number, cable);
    places.put(number, place);
    namespace(place);
    ip("link", "add", "eth0", "netns", place, "type", "veth", "peer", "name", cable, "netns", name);
    ip("-n", place, "addr", "add", address(number) + "/24", "dev", "eth0");
    ip("-n", place, "link", "set", "lo", "up");
    ip("-n", place, "link", "set", "eth0", "up");
    ip("-n", name, "link", "set", cable, "master", "switch", "up");
    return prefix(number);
  }

  /** Returns the command prefix that runs a process in a manager's namespace. */
  List<String> prefix(int number) {
    return List.of("nsenter", "--net=/run/netns/" + places.get(number));
  }

  /** Returns the current IP address of a manager. */
  String address(int number) {
    return moved.getOrDefault(number, "10.79.0." + number);
  }

  String listenAddress(int number) {
    return address(number) + ":2377";
  }

  /** Replaces the IP address of a manager, and clears the other managers' ARP caches. */
  void assign(int number, String address) throws IOException, InterruptedException {
    String place = Objects.requireNonNull(places.get(number));
    ip("-n", place, "addr", "flush", "dev", "eth0");
    ip("-n", place, "addr", "add", address + "/24", "dev", "eth0");
    moved.put(number, address);
    for (String each : places.values()) {
      ip("-n", each, "neigh", "flush", "all");
    }
  }

  /** Disconnects a manager from all others by taking its link down. */
  void pull(int number) throws IOException, InterruptedException {
    ip("-n", name, "link", "set", cable(number), "down");
  }

  void plugIn(int number) throws IOException, InterruptedException {
    ip("-n", name, "link", "set", cable(number), "up");
  }

  /**
   * Drops the packets to some ports of a manager, such as {@code 2377-2378}. Its own connections
   * keep working.
   */
  void closePorts(int number, String ports) throws IOException, InterruptedException {
    nft(
        number,
        "add table ip faults; add chain ip faults in { type filter hook input priority 0; }; add rule ip faults in tcp dport "
            + ports
            + " drop");
  }

  /** Breaks and refuses the connections from a machine to some others, until {@link #openPorts}. */
  void refuseCalls(int number, List<Integer> callees) throws IOException, InterruptedException {
    nft(
        number,
        "add table ip faults; add chain ip faults out { type filter hook output priority 0; }; add rule ip faults out ip daddr { "
            + String.join(", ", callees.stream().map(this::address).toList())
            + " } tcp dport 2377 reject with tcp reset");
  }

  void openPorts(int number) throws IOException, InterruptedException {
    nft(number, "delete table ip faults");
  }

  static boolean hasFirewall() {
    return Files.exists(Path.of("/usr/sbin/nft"));
  }

  private void nft(int number, String script) throws IOException, InterruptedException {
    Commands.run(
        Stream.concat(prefix(number).stream(), Stream.of("nft", script)).toArray(String[]::new));
  }

  private String cable(int number) {
    return Objects.requireNonNull(cables.get(number));
  }

  private static void ip(String... words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(List.of(words));
    Commands.run(command.toArray(String[]::new));
  }

  @Override
  public void close() throws IOException, InterruptedException {
    for (String namespace : namespaces) {
      ip("netns", "delete", namespace);
    }
  }
}
