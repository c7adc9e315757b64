package io.swarm4j.server.internal;

import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Node;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.orchestrator.internal.Migrations;
import io.swarm4j.store.View;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether new settings can replace those of a running node in place. The check runs in the
 * new program, which the running process starts with {@link #OPTION} before it ends.
 *
 * <p>Both sets of settings are keyed by the names in {@code node.conf}. The running process adds
 * what it knows about its swarm, and sends the result to the standard input of the new program.
 * Different versions must understand each other, so keys may only be added.
 */
final class RestartCheck {
  static final String OPTION = "--check-restart";

  private static final String STOP_AND_START =
      "stop the node, which stops its tasks, and start it with the new setting";

  private final Properties running;
  private final Map<String, String> next;
  private final List<String> refusals = new ArrayList<>();

  RestartCheck(Properties running, Map<String, String> next) {
    this.running = running;
    this.next = next;
  }

  /** Returns what the check must know about the swarm of a running node. */
  static Map<String, String> describe(SwarmNode node) {
    Map<String, String> facts = new HashMap<>();
    facts.put("member", Boolean.toString(node.isMember() || node.isLocked()));
    facts.put("level", Integer.toString(node.featureLevel()));
    Swarm swarm = node.isMember() ? NodeSeat.of(node).swarm() : null;
    if (swarm != null) {
      try {
        facts.put("address", node.address());
        View view = swarm.view();
        facts.put("level", Integer.toString(view.cluster().featureLevel()));
        facts.put("nodes", Integer.toString(view.nodes().size()));
        facts.put(
            "managers",
            view.nodes().stream()
                .flatMap(each -> Stream.ofNullable(each.manager()))
                .map(Node.ManagerStatus::address)
                .collect(Collectors.joining(",")));
      } catch (UnavailableException noManager) {
        // The node has no manager at the moment, so it is checked like a worker.
      }
    }
    return facts;
  }

  /**
   * Runs the check.
   *
   * @param out receives warnings that do not prevent the restart
   * @throws SwarmException with one line for each change that is refused
   */
  void run(PrintStream out) {
    checkFile("engine", "'swarm4j restart' could not find the new process; " + STOP_AND_START);
    if (is("member")) {
      checkFile(
          "data",
          "the node would lose its identity; stop the node, move the directory, and start the node");
      checkLevel();
      checkRuntime();
      checkAddresses();
      checkMembers();
    }
    List<String> ports = unusablePorts();
    if (is("noStart")) {
      // The operator starts the next process later, and can free the ports until then.
      ports.forEach(problem -> out.println("warning: " + problem));
    } else {
      refusals.addAll(ports);
    }
    if (!refusals.isEmpty()) {
      throw new SwarmException(String.join("\n", refusals));
    }
  }

  /** Returns the membership that a data directory holds. */
  static Optional<NodeDirectory.Memory> membership(String data) {
    try (NodeDirectory saved = NodeDirectory.inspect(Path.of(data), null)) {
      return Optional.ofNullable(saved.hasMembership() ? saved.savedMembership() : null);
    }
  }

  /**
   * Returns the data plane with which a worker has joined its swarm, or an empty string for any
   * other node.
   */
  static String planeOfWorker(String data) {
    return membership(data)
        .filter(memory -> memory.raft().isEmpty())
        .map(memory ->
            (memory.address().isEmpty() ? DataPlaneKind.KERNEL : DataPlaneKind.USER_SPACE)
                .toString())
        .orElse("");
  }

  /**
   * Refuses a swarm whose other nodes may be too old. The level is 0 if the node does not know it.
   */
  private void checkLevel() {
    int level = Integer.parseInt(running.getProperty("level", "0"));
    if (level > 0 && level < FeatureLevel.OLDEST) {
      refusals.add(Migrations.advice(level));
    }
  }

  private void checkRuntime() {
    if (isChanged("data-plane") && !planeOfWorker(before("data")).equals(after("data-plane"))) {
      refuse(
          "data-plane",
          "a swarm keeps the data plane of its first manager; this change needs a new swarm,"
              + " so stop the node and start it with an empty data directory");
    }
    String leftBehind = "the node's containers would run on unmanaged; " + STOP_AND_START;
    if (!before("runtime").equals("docker")) {
      String engine = after("docker-host");
      if (after("runtime").equals("docker")
          && engine.startsWith("unix:")
          && !Files.isWritable(file(engine))) {
        refuse(
            "runtime",
            "the node's user cannot open "
                + engine
                + "; give it access, or change the user and "
                + STOP_AND_START);
      }
    } else if (isChanged("runtime")) {
      refuse("runtime", leftBehind);
    } else {
      checkFile("docker-host", leftBehind);
    }
  }

  private void checkFile(String setting, String why) {
    try {
      if (isChanged(setting) && !Files.isSameFile(file(before(setting)), file(after(setting)))) {
        refuse(setting, why);
      }
    } catch (IOException missing) {
      refuse(setting, why);
    }
  }

  private static Path file(String setting) {
    return Path.of(setting.replaceFirst("^unix://", ""));
  }

  private void checkAddresses() {
    for (String setting : List.of("listen", "advertise", "data-path-addr")) {
      if (!isChanged(setting) || after(setting).isEmpty()) {
        continue; // A node remembers an address whose setting is removed.
      }
      HostPort address =
          HostPort.parse(after(setting), setting.equals("listen") ? HostPort.DEFAULT_PORT : 0);
      InetAddress host = LocalPorts.resolve(address.host());
      if (host == null || (setting.equals("listen") && !LocalPorts.isOwn(host))) {
        refuse(setting, "this machine has no such address or interface; correct the setting");
      } else if (!LocalPorts.isOwn(host)) {
        refuseUnlessForced(
            setting, "this machine does not have that address; if NAT forwards it to this machine");
      } else if (host.isLoopbackAddress()
          && !before("nodes").equals("1")
          && !before("address").startsWith("127.")) {
        refuseUnlessForced(
            setting, "other machines cannot reach that address; if all nodes run on this machine");
      } else if (!setting.equals("data-path-addr") && movesOnlyManager(host, address.port())) {
        refuseUnlessForced(
            setting,
            "the other nodes would not find their only manager; if you then restart them with its new address in 'join'");
      }
    }
  }

  private boolean movesOnlyManager(InetAddress host, int port) {
    if (addresses(before("managers")).size() != 1 || before("nodes").equals("1")) {
      return false;
    }
    HostPort known = HostPort.parse(before("address"));
    return (port != 0 && port != known.port())
        || !(host.isAnyLocalAddress() || host.equals(LocalPorts.resolve(known.host())));
  }

  private void checkMembers() {
    String why =
        "the node would wait for those members before it manages its tasks again; if you are starting them";
    if (isChanged("members") && !after("members").isEmpty()) {
      List<InetSocketAddress> members = addresses(after("members"));
      if (members.stream().filter(addresses(before("managers"))::contains).count()
          <= members.size() / 2) {
        refuseUnlessForced("members", why);
      }
    }
    String name = after("members-dns").replaceFirst(".*@", "");
    if (!name.isEmpty() && !before("members-dns").endsWith("@" + name)) {
      refuseUnlessForced("members-dns", why);
    }
  }

  private static List<InetSocketAddress> addresses(String list) {
    return Stream.of(list.split("[,\\s]+"))
        .filter(each -> !each.isEmpty())
        .map(HostPort::parse)
        .map(each -> new InetSocketAddress(each.host(), each.port()))
        .toList();
  }

  private List<String> unusablePorts() {
    Map<String, InetSocketAddress> held = LocalPorts.endpoints(this::before);
    Map<String, InetSocketAddress> wanted = LocalPorts.endpoints(this::after);
    if (!before("address").isEmpty()) {
      HostPort known =
          HostPort.parse(before("listen").isEmpty() ? before("address") : before("listen"));
      addManagerPorts(held, known);
      addManagerPorts(wanted, after("listen").isEmpty() ? known : HostPort.parse(after("listen")));
    }
    return LocalPorts.problems(wanted, held.values());
  }

  private static void addManagerPorts(Map<String, InetSocketAddress> ports, HostPort listen) {
    InetAddress host = LocalPorts.resolve(listen.host());
    if (host != null
        && LocalPorts.isOwn(host)
        && listen.port() != 0
        && listen.port() < HostPort.HIGHEST) {
      ports.put("'listen'", new InetSocketAddress(host, listen.port()));
      ports.put(
          "the managers' log, one port above 'listen',",
          new InetSocketAddress(host, listen.port() + 1));
    }
  }

  private void refuseUnlessForced(String setting, String why) {
    if (!is("force")) {
      refuse(setting, why + ", run 'swarm4j restart --force'");
    }
  }

  private void refuse(String setting, String why) {
    String from = before(setting).isEmpty() ? "" : " from '" + before(setting) + "'";
    refusals.add(
        "'"
            + setting
            + "' cannot change"
            + from
            + " to '"
            + after(setting)
            + "' in place, because "
            + why);
  }

  private boolean isChanged(String setting) {
    return !before(setting).equals(after(setting));
  }

  private boolean is(String fact) {
    return Boolean.parseBoolean(before(fact));
  }

  private String before(String key) {
    return running.getProperty(key, "");
  }

  private String after(String setting) {
    return next.getOrDefault(setting, "");
  }
}
