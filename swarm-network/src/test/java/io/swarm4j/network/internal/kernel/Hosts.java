package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Simulates hosts and tasks as network namespaces, with a bridge between the hosts. {@link #close}
 * removes them all. This class needs root.
 */
final class Hosts implements AutoCloseable {
  private static final String BUSYBOX = "/bin/busybox";

  private static final String PERL_SOCKETS = "-MIO::Socket::INET";

  private final String prefix = "s4jt" + ProcessHandle.current().pid() + "-";
  private final ProcessCommands commands = new ProcessCommands(Duration.ofSeconds(30));
  private final List<String> namespaces = new ArrayList<>();
  private final List<Subprocess> servers = new ArrayList<>();
  private final Path pages;

  Hosts(int hosts) throws IOException {
    pages = Files.createTempDirectory("swarm4j-pages");
    add("sw");
    run("sw", "ip", "link", "add", "br0", "type", "bridge");
    run("sw", "ip", "link", "set", "br0", "up");
    for (int i = 1; i <= hosts; i++) {
      String host = "h" + i;
      add(host);
      run(
          "sw",
          "ip",
          "link",
          "add",
          "p" + i,
          "type",
          "veth",
          "peer",
          "name",
          "eth0",
          "netns",
          prefix + host);
      run("sw", "ip", "link", "set", "p" + i, "master", "br0", "up");
      run(host, "ip", "addr", "add", address(i) + "/24", "dev", "eth0");
      run(host, "ip", "link", "set", "eth0", "up");
      run(host, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward");
    }
  }

  /** Returns the reason why this machine cannot create the hosts, or an empty string if it can. */
  static String obstacle() {
    for (String program : List.of("/usr/sbin/nft", "/usr/bin/nsenter", BUSYBOX)) {
      if (!Files.isExecutable(Path.of(program))) {
        return program + " is not installed";
      }
    }
    return "root".equals(System.getProperty("user.name")) ? "" : "needs root";
  }

  static Ip address(int host) {
    return Ip.v4(10, 77, 0, host);
  }

  NetworkNamespace namespace(String name) {
    return NetworkNamespace.named(prefix + name);
  }

  private void add(String name) {
    commands.run(List.of("ip", "netns", "add", prefix + name), "");
    namespaces.add(prefix + name);
    run(name, "ip", "link", "set", "lo", "up");
  }

  String run(String name, String... command) {
    return commands.run(namespace(name).command(command), "");
  }

  /** Adds a client that is on the hosts' network but outside the swarm. */
  void client(String name) {
    add(name);
    run(
        "sw",
        "ip",
        "link",
        "add",
        "c" + name,
        "type",
        "veth",
        "peer",
        "name",
        "eth0",
        "netns",
        prefix + name);
    run("sw", "ip", "link", "set", "c" + name, "master", "br0", "up");
    run(name, "ip", "addr", "add", "10.77.0.200/24", "dev", "eth0");
    run(name, "ip", "link", "set", "eth0", "up");
  }

  /** Adds a task to a host's overlay bridge, and starts its web server with {@link #serve}. */
  void task(String name, String host, String bridge, Ip address, Ip gateway) throws IOException {
    add(name);
    run(
        host,
        "ip",
        "link",
        "add",
        "v" + name,
        "type",
        "veth",
        "peer",
        "name",
        "eth0",
        "netns",
        prefix + name);
    run(host, "ip", "link", "set", "v" + name, "master", bridge, "mtu", "1450", "up");
    run(
        name,
        "ip",
        "link",
        "set",
        "eth0",
        "address",
        OverlayDevices.linkAddress(address),
        "mtu",
        "1450",
        "up");
    run(name, "ip", "addr", "add", address + "/24", "dev", "eth0");
    run(name, "ip", "route", "add", "default", "via", gateway.toString());
    serve(name);
  }

  /**
   * Starts a web server on port 80 of a task or host. It returns its own name at "/", and the
   * client's address at "/cgi-bin/who".
   */
  void serve(String name) throws IOException {
    Path home = Files.createDirectories(pages.resolve(name).resolve("cgi-bin")).getParent();
    Files.writeString(home.resolve("index.html"), name);
    Path who = home.resolve("cgi-bin/who");
    Files.writeString(
        who, "#!/bin/sh\nprintf 'Content-Type: text/plain\\r\\n\\r\\n%s' \"$REMOTE_ADDR\"\n");
    who.toFile().setExecutable(true);
    servers.add(
        ProcessCommands.start(
            namespace(name).command(BUSYBOX, "httpd", "-f", "-p", "80", "-h", home.toString())));
    awaitListener(name, 80);
  }

  /** Makes a task or host accept connections without ever answering or closing them. */
  void keepConnections(String name, int port) {
    String script = "$s = IO::Socket::INET->new(Listen => 9, LocalPort => $ARGV[0]); sleep";
    servers.add(
        ProcessCommands.start(
            namespace(name).command("perl", PERL_SOCKETS, "-e", script, "" + port)));
    awaitListener(name, port);
  }

  private void awaitListener(String name, int port) {
    run(name, "sh", "-c", "until ss -Hltn sport = " + port + " | grep -q .; do :; done");
  }

  /** Makes a task reply with its name to each datagram on port 90. */
  void answerDatagrams(String task) {
    answerDatagrams(task, 90);
  }

  /** Makes a task or host reply with its name to each datagram on the given port. */
  void answerDatagrams(String task, int port) {
    String script =
        "$s = IO::Socket::INET->new(Proto => 'udp', LocalPort => $ARGV[1]);"
            + " $s->send($ARGV[0]) while $s->recv($_, 99)";
    servers.add(
        ProcessCommands.start(
            namespace(task).command("perl", PERL_SOCKETS, "-e", script, task, "" + port)));
    run(task, "sh", "-c", "until ss -Hlun sport = " + port + " | grep -q .; do :; done");
  }

  /**
   * Sends datagrams from a fixed source port until one is answered.
   *
   * @return the reply, or an empty string if no datagram was answered
   */
  String send(String from, Object address, int port, int tries) {
    String script =
        "$s = IO::Socket::INET->new(Proto => 'udp', LocalPort => 4000, PeerAddr => $ARGV[0]);"
            + " vec($in, fileno $s, 1) = 1; for (1 .. $ARGV[1]) { $s->send('?');"
            + " select($out = $in, undef, undef, 0.2) and $s->recv($a, 99); last if $a } print $a";
    return run(from, "perl", PERL_SOCKETS, "-e", script, address + ":" + port, "" + tries);
  }

  /** Starts a web server on a host that serves a task's page and listens only on 127.0.0.1. */
  void serveAtLocalhost(String host, int port, String pageOf) {
    String home = pages.resolve(pageOf).toString();
    servers.add(
        ProcessCommands.start(
            namespace(host)
                .command(BUSYBOX, "httpd", "-f", "-p", "127.0.0.1:" + port, "-h", home)));
    awaitListener(host, port);
  }

  /** Gives a task an IPv6 address that is usable at once, without duplicate address detection. */
  void giveIpv6(String task, Ip address, Ip gateway) {
    run(task, "ip", "addr", "add", address + "/64", "dev", "eth0", "nodad");
    run(task, "ip", "route", "add", "default", "via", gateway.toString());
  }

  /**
   * Returns the body of the response to a {@code GET} request, or "refused" if the request fails.
   */
  String get(String from, Object address, int port, String path) {
    String script =
        "exec 3<>/dev/tcp/$0/$1 && printf 'GET %s HTTP/1.0\\r\\n\\r\\n' $2 >&3 && cat <&3";
    try {
      String response =
          run(
              from,
              "timeout",
              "5",
              "bash",
              "-c",
              script,
              address.toString(),
              Integer.toString(port),
              path);
      return response.substring(response.indexOf("\r\n\r\n") + 4);
    } catch (KernelException refused) {
      return "refused";
    }
  }

  String get(String from, Object address, int port) {
    return get(from, address, port, "/");
  }

  /** Sends the given number of requests, and returns the distinct responses. */
  TreeSet<String> answers(String from, Object address, int port, int times) {
    TreeSet<String> found = new TreeSet<>();
    for (int i = 0; i < times; i++) {
      found.add(get(from, address, port));
    }
    return found;
  }

  @Override
  public void close() {
    servers.forEach(Subprocess::close);
    for (String namespace : namespaces) {
      commands.run(List.of("ip", "netns", "del", namespace), "");
    }
  }
}
