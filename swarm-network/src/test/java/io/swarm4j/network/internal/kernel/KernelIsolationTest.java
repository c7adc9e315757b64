package io.swarm4j.network.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.KernelConfig.Isolation;
import io.swarm4j.network.internal.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelConfig.Remote;
import io.swarm4j.network.internal.kernel.KernelConfig.Target;
import io.swarm4j.testing.Surroundings;
import io.swarm4j.time.RealTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the isolation of two scopes, a router and a task of the default scope, on two hosts that
 * are network namespaces.
 */
@Timeout(180)
@Tag("integration")
class KernelIsolationTest {
  private static final int INGRESS = 0;
  private static final int ACME = 1;
  private static final int GLOBEX = 2;
  private static final String OUTSIDE = "10.77.0.200";

  /**
   * A task. A task in a scope has the same host number on its own network and on the ingress
   * network.
   */
  private record Member(String name, int host, int network, int number) {
    Ip own() {
      return Ip.v4(10, 0, network, number);
    }

    Ip ipv6() {
      return Ip.parse("fd00:" + network + "::" + number);
    }

    Ip onIngress() {
      return Ip.v4(10, 0, INGRESS, number);
    }
  }

  private static final Member A1 = new Member("a1", 1, ACME, 11);
  private static final Member A2 = new Member("a2", 2, ACME, 12);
  private static final Member G1 = new Member("g1", 1, GLOBEX, 21);
  private static final Member G2 = new Member("g2", 2, GLOBEX, 22);
  private static final Member PLAIN = new Member("plain", 1, INGRESS, 31);
  private static final Member ROUTER = new Member("router", 2, INGRESS, 32);
  private static final List<Member> MEMBERS = List.of(A1, A2, G1, G2, PLAIN, ROUTER);

  private final List<KernelPlane> planes = new ArrayList<>();
  private Hosts hosts;

  @BeforeEach
  void makeHosts() throws Exception {
    String obstacle = Hosts.obstacle();
    Surroundings.require(obstacle.isEmpty(), "the kernel data plane: " + obstacle);
    hosts = new Hosts(2);
    hosts.client("ext");
    for (int host = 1; host <= 2; host++) {
      planes.add(plane(host));
      done(planes.get(host - 1).apply(config(1, host, List.of(), List.of())));
    }
    for (Member task : MEMBERS) {
      String bridge = "s4jb" + vni(task.network());
      Ip gateway = gateway(task.network(), task.host());
      hosts.task(task.name(), "h" + task.host(), bridge, task.own(), gateway);
      hosts.giveIpv6(task.name(), task.ipv6(), ipv6Gateway(task.network(), task.host()));
    }
    for (String machine : List.of("h1", "h2", "ext")) {
      hosts.serve(machine);
    }
    apply(2, List.of(ROUTER.own()));
  }

  private KernelPlane plane(int host) {
    return KernelPlane.builder(Hosts.address(host), new RealTime().newLoop("kernel-" + host))
        .namespace(hosts.namespace("h" + host))
        .build();
  }

  @AfterEach
  void removeHosts() {
    planes.forEach(KernelPlane::close);
    if (hosts != null) {
      hosts.close();
    }
  }

  private static <T> T done(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private static int vni(int network) {
    return 4097 + network;
  }

  private static Ip gateway(int network, int host) {
    return Ip.v4(10, 0, network, 100 + host);
  }

  private static Ip ipv6Gateway(int network, int host) {
    return Ip.parse("fd00:" + network + "::10" + host);
  }

  private void apply(long revision, List<Ip> routers) throws Exception {
    for (int host = 1; host <= 2; host++) {
      done(planes.get(host - 1).apply(config(revision, host, MEMBERS, routers)));
    }
  }

  /**
   * Returns a host's configuration. Port 8080 leads to a task of globex. Port 80 is published too,
   * but the hosts already use it.
   */
  private KernelConfig config(long revision, int host, List<Member> running, List<Ip> routers) {
    int other = 3 - host;
    List<Overlay> overlays = new ArrayList<>();
    Set<Ip> here = new HashSet<>();
    for (int network = INGRESS; network <= GLOBEX; network++) {
      List<Remote> remotes = new ArrayList<>();
      remotes.add(new Remote(gateway(network, other), Hosts.address(other)));
      here.add(gateway(network, host));
      for (Member task : MEMBERS) {
        Ip address = Ip.v4(10, 0, network, task.number());
        if (network == INGRESS || network == task.network()) {
          if (task.host() == host) {
            here.add(address);
          } else {
            remotes.add(new Remote(address, Hosts.address(other)));
          }
        }
      }
      Subnet subnet = new Subnet(Ip.v4(10, 0, network, 0), 24);
      overlays.add(
          new Overlay(
              vni(network),
              subnet,
              gateway(network, host),
              new Subnet(ipv6Gateway(network, host), 64),
              remotes,
              false));
    }
    List<LocalTask> tasks = new ArrayList<>();
    Map<NetworkNamespace, Ip> links = new HashMap<>();
    for (Member task : running) {
      if (task.host() == host && task.network() != INGRESS) {
        tasks.add(new LocalTask(task.name(), hosts.namespace(task.name()), List.of(), null, null));
        links.put(hosts.namespace(task.name()), task.onIngress());
      }
    }
    Target target = new Target(host == G2.host() ? G2.own() : G2.onIngress(), 80);
    List<Ip> callers = new ArrayList<>(List.of(gateway(INGRESS, 1), gateway(INGRESS, 2)));
    callers.addAll(routers);
    return new KernelConfig(
        revision,
        overlays,
        List.of(new PublishedPort(null, Protocol.TCP, 8080, List.of(target))),
        here,
        tasks,
        List.of(),
        0,
        Set.of(),
        new Isolation(
            List.of(vni(ACME), vni(GLOBEX)),
            List.of(Hosts.address(1), Hosts.address(2)),
            revision < 3 ? List.of() : List.of(Subnet.parse("10.77.0.192/28")),
            List.of(
                new PublishedPort(null, Protocol.TCP, 8080, List.of()),
                new PublishedPort(null, Protocol.TCP, 80, List.of())),
            List.of(),
            callers,
            links,
            KernelConfig.Egress.OPEN));
  }

  /**
   * Returns the addresses whose port 80 the task can connect to. All addresses are tried in
   * parallel.
   */
  private List<String> reached(Member from, Object... addresses) {
    List<String> command = new ArrayList<>(List.of("bash", "-c"));
    command.add(
        "for at; do timeout 1 bash -c \": < /dev/tcp/$at/80\" 2> /dev/null && echo $at & done; wait");
    command.add("probe");
    List.of(addresses).forEach(address -> command.add(address.toString()));
    return hosts.run(from.name(), command.toArray(String[]::new)).lines().toList();
  }

  @Test
  void aScopeReachesItsOwnTasksPublishedPortsAndTheOutside() throws Exception {
    assertThat(hosts.get("a1", A2.own(), 80)).isEqualTo("a2");
    assertThat(hosts.get("a1", OUTSIDE, 80)).isEqualTo("ext");
    for (String client : List.of("ext", "h1", "h2", "a1", "a2", "g2", "plain")) {
      for (int host = 1; host <= 2; host++) {
        assertThat(hosts.get(client, Hosts.address(host), 8080))
            .as("%s at host %s", client, host)
            .isEqualTo("g2");
      }
    }
    assertThat(hosts.get("ext", Hosts.address(2), 8080, "/cgi-bin/who")).contains(OUTSIDE);
    assertThat(hosts.get("plain", Hosts.address(2), 80)).isEqualTo("h2");
    for (Member task : List.of(A1, A2, G1, G2)) {
      assertThat(hosts.get("router", task.onIngress(), 80)).isEqualTo(task.name());
    }

    assertThat(
            reached(
                A1,
                G1.own(),
                G2.own(),
                G1.onIngress(),
                G2.onIngress(),
                PLAIN.own(),
                ROUTER.own(),
                Hosts.address(1),
                Hosts.address(2),
                gateway(ACME, 1),
                gateway(ACME, 2),
                gateway(GLOBEX, 1),
                gateway(INGRESS, 1),
                gateway(INGRESS, 2)))
        .isEmpty();
    assertThat(reached(PLAIN, A1.onIngress(), A2.onIngress(), A1.own())).isEmpty();

    hosts.answerDatagrams("ext", 90);
    hosts.answerDatagrams("ext", 4789);
    assertThat(hosts.send("a1", OUTSIDE, 90, 100)).isEqualTo("ext");
    assertThat(hosts.send("a1", OUTSIDE, 4789, 3)).as("the port of overlays").isEmpty();

    rulesComeBackAndFollowRouters();
  }

  /** The plane does nothing until it is called, like a node whose process is not running. */
  @Test
  void tenantsAndOverlaysStayIsolatedWhileRulesAreLostAndEachLossIsRepaired() throws Exception {
    KernelPlane plane = planes.get(0);
    hosts.run("h1", "sh", "-c", "echo 1 > /proc/sys/net/ipv6/conf/all/forwarding");
    hosts.run("ext", "ip", "route", "add", "10.0.0.0/16", "via", Hosts.address(1).toString());
    hosts.answerDatagrams("h1", 53);
    assertThat(hosts.send("a1", gateway(ACME, 1), 53, 100)).isEqualTo("h1");
    assertThat(hosts.get("h1", A1.ipv6(), 80)).isEqualTo("a1");
    for (String loss :
        List.of(
            "nft flush ruleset",
            "nft flush ruleset inet",
            "nft flush ruleset bridge",
            "nft delete table ip swarm4j",
            "nft delete table ip6 swarm4j",
            "nft flush table ip swarm4j",
            "nft flush table inet swarm4j_scopes",
            "nft flush chain ip swarm4j isolate",
            "nft flush chain inet swarm4j_scopes calls",
            "nft flush chain inet swarm4j_scopes entering",
            "nft flush chain inet swarm4j_scopes leaving",
            "nft flush set inet swarm4j_scopes bridges",
            "old=$(nft list table inet swarm4j_scopes | sed s/s4jb4098/s4jb5000/); nft delete table inet swarm4j_scopes; echo \"$old\" | nft -f -",
            "tc qdisc delete dev s4jb4098 clsact",
            "while ip rule delete table 5344; do :; done",
            "ip rule delete table 5345",
            "ip route flush table 5344",
            "ip route flush table 5345",
            "ip route add 10.0.2.0/24 dev s4jb4099 proto kernel")) {
      hosts.run("h1", "sh", "-ec", loss);

      assertThat(receiversOfForbiddenDatagrams()).as(loss).isEmpty();
      assertThat(done(plane.restoreIfFlushed())).as(loss).isTrue();
      assertThat(done(plane.restoreIfFlushed())).as(loss).isFalse();
      assertThat(hosts.get("a1", OUTSIDE, 80)).as(loss).isEqualTo("ext");
    }
    assertThat(done(plane.diagnose(false))).isEmpty();

    hosts.run(
        "h1",
        "sh",
        "-ec",
        "nft flush ruleset; tc qdisc delete dev s4jb4098 clsact; ip rule add table 5344");
    assertThat(receiversOfForbiddenDatagrams())
        .as("without any protection")
        .contains("h1", "g1", "plain", "ext");
  }

  /**
   * Sends datagrams across each boundary, and returns who has ever received a datagram at a closed
   * port. Unlike a connection, this also reveals a path that is open in only one direction.
   */
  private List<String> receiversOfForbiddenDatagrams() {
    sendDatagrams(
        "a1",
        9,
        G1.own(),
        G1.ipv6(),
        G2.own(),
        PLAIN.own(),
        PLAIN.ipv6(),
        Hosts.address(1),
        Hosts.address(2),
        gateway(ACME, 1),
        ipv6Gateway(ACME, 1));
    sendDatagrams("a1", 4789, OUTSIDE);
    sendDatagrams("plain", 9, G1.own(), G1.ipv6(), G1.onIngress(), G2.own());
    sendDatagrams("ext", 9, G1.own(), PLAIN.own());
    assertThat(hosts.get("a1", A2.own(), 80)).as("the tenant's own network").isEqualTo("a2");
    String noPorts = "/^Udp: [0-9]/ { n += $3 } /^Udp6NoPorts/ { n += $2 } END { printf n }";
    return Stream.of("h1", "h2", "g1", "g2", "plain", "ext")
        .filter(name ->
            !hosts.run(name, "awk", noPorts, "/proc/net/snmp", "/proc/net/snmp6").equals("0"))
        .toList();
  }

  private void sendDatagrams(String from, int port, Object... addresses) {
    String all = Stream.of(addresses).map(Object::toString).collect(Collectors.joining(" "));
    hosts.run(
        from, "bash", "-c", "for at in $0; do echo > /dev/udp/$at/$1 || :; done", all, "" + port);
  }

  private void rulesComeBackAndFollowRouters() throws Exception {
    KernelPlane plane = planes.get(0);
    assertThat(done(plane.diagnose(false))).isEmpty();
    hosts.run("h1", "nft", "delete", "table", "inet", IsolationTable.NAME);
    hosts.run("g1", "ip", "link", "del", "ingress0");
    assertThat(done(plane.diagnose(false)))
        .extracting(Difference::toString)
        .anyMatch(text -> text.contains("for scopes, bridges"))
        .anyMatch(text -> text.contains("ingress0"));
    assertThat(done(plane.restoreIfFlushed())).isTrue();
    assertThat(done(plane.diagnose(false))).isEmpty();

    apply(3, List.of(PLAIN.own()));
    assertThat(hosts.get("plain", G1.onIngress(), 80)).isEqualTo("g1");
    assertThat(reached(A1, OUTSIDE)).as("in the subnet of an engine now").isEmpty();
    assertThat(done(plane.diagnose(false))).isEmpty();
    assertThat(reached(ROUTER, A1.onIngress(), G2.onIngress())).isEmpty();

    done(plane.apply(KernelConfig.empty(4)));
    assertThat(hosts.run("h1", "sh", "-c", "nft list tables; ip -o link"))
        .doesNotContain(IsolationTable.NAME, "s4jv");
  }
}
