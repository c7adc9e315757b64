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
import io.swarm4j.network.internal.kernel.KernelConfig.VirtualService;
import io.swarm4j.testing.Surroundings;
import io.swarm4j.time.RealTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests address conflicts between an overlay and the outside network. Two hosts have one task each.
 * A machine behind their default route has the same addresses as the tasks, and the second host
 * also has an address in the overlay's subnet.
 */
@Timeout(180)
@Tag("integration")
class HostRoutingTest {
  private static final Subnet SUBNET = Subnet.parse("10.0.9.0/24");
  private static final Ip VIP = Ip.parse("10.0.9.2");
  private static final Ip A = Ip.parse("10.0.9.3");
  private static final Ip B = Ip.parse("10.0.9.4");
  private static final Ip NODE1 = Ip.parse("10.0.9.101");
  private static final Ip NODE2 = Ip.parse("10.0.9.102");
  private static final Ip SECOND_HOST = Ip.parse("10.0.9.20");
  private static final String ROUTER = "10.77.0.200";

  private Hosts hosts;
  private final List<KernelPlane> planes = new ArrayList<>();
  private long revision;

  @BeforeEach
  void makeHosts() throws Exception {
    String obstacle = Hosts.obstacle();
    Surroundings.require(obstacle.isEmpty(), "the kernel data plane: " + obstacle);
    hosts = new Hosts(2);
    hosts.client("ext");
    sh("ext", "ip addr add " + A + " dev lo; ip addr add " + B + " dev lo");
    sh("h1", "ip route add " + SECOND_HOST + " via 10.77.0.2");
    sh("h2", "ip addr add " + SECOND_HOST + " dev eth0");
    for (String host : List.of("h1", "h2")) {
      sh(
          host,
          "ip route add default via "
              + ROUTER
              + "; echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter");
    }
    planes.addAll(List.of(plane("h1", Hosts.address(1)), plane("h2", SECOND_HOST)));
    apply(List.of(), Set.of());
    hosts.task("a", "h1", "s4jb4097", A, NODE1);
    hosts.task("b", "h2", "s4jb4097", B, NODE2);
    apply(Set.of());
    hosts.serve("ext");
    hosts.serve("h1");
  }

  @AfterEach
  void removeHosts() {
    planes.forEach(KernelPlane::close);
    if (hosts != null) {
      hosts.close();
    }
  }

  private KernelPlane plane(String host, Ip address) {
    return KernelPlane.builder(address, new RealTime().newLoop(host))
        .namespace(hosts.namespace(host))
        .build();
  }

  private void apply(Set<Target> called) {
    List<VirtualService> services = List.of(new VirtualService(VIP, List.of(B)));
    apply(List.of(new LocalTask("a", hosts.namespace("a"), services, null, null)), called);
  }

  private void apply(List<LocalTask> tasks, Set<Target> called) {
    List<PublishedPort> ports =
        List.of(
            new PublishedPort(null, Protocol.TCP, 8081, List.of(new Target(A, 80))),
            new PublishedPort(null, Protocol.TCP, 8082, List.of(new Target(B, 80))),
            new PublishedPort(null, Protocol.TCP, 9091, List.of(new Target(B, 91))),
            new PublishedPort(null, Protocol.UDP, 9000, List.of(new Target(B, 90))));
    Overlay first = overlay(NODE1, SECOND_HOST, B, NODE2);
    Overlay second = overlay(NODE2, Hosts.address(1), A, NODE1);
    revision++;
    join(
        planes
            .get(0)
            .apply(
                new KernelConfig(
                    revision,
                    List.of(first),
                    ports,
                    Set.of(A),
                    tasks,
                    List.of(),
                    0,
                    called,
                    Isolation.NONE)));
    join(
        planes
            .get(1)
            .apply(new KernelConfig(revision, List.of(second), ports, Set.of(B), List.of())));
  }

  private static Overlay overlay(Ip own, Ip peer, Ip task, Ip gateway) {
    return new Overlay(
        4097, SUBNET, own, null, List.of(new Remote(task, peer), new Remote(gateway, peer)), false);
  }

  private static <T> T join(CompletionStage<T> work) {
    return work.toCompletableFuture().join();
  }

  private String sh(String where, String script) {
    return hosts.run(where, "sh", "-ec", script);
  }

  private void tasksAreServed() {
    for (String client : List.of("ext", "h1", "a", "b")) {
      assertThat(hosts.get(client, "10.77.0.1", 8081)).as(client).isEqualTo("a");
      assertThat(hosts.get(client, "10.77.0.1", 8082)).as(client).isEqualTo("b");
    }
    assertThat(hosts.get("h1", "127.0.0.1", 8082)).isEqualTo("b");
    assertThat(hosts.get("a", B, 80)).isEqualTo("b");
    assertThat(hosts.get("a", ROUTER, 80)).isEqualTo("ext");
    assertThat(hosts.get("a", "10.77.0.1", 80)).isEqualTo("h1");
    assertThat(hosts.get("a", NODE1, 80)).isEqualTo("h1");
  }

  @Test
  void aHostAndItsTasksEachReachTheirOwnPeersAtTheSameAddresses() {
    tasksAreServed();
    hosts.answerDatagrams("b");

    for (Ip machine : List.of(A, B)) {
      assertThat(hosts.get("h1", machine, 80)).isEqualTo("ext");
      sh("ext", "ip route replace 10.77.0.1 dev eth0 src " + machine);
      assertThat(hosts.get("ext", "10.77.0.1", 80, "/cgi-bin/who")).contains(machine.toString());
      assertThat(hosts.get("ext", "10.77.0.1", 8081)).isEqualTo("a");
      assertThat(hosts.get("ext", "10.77.0.1", 8082)).isEqualTo("b");
      assertThat(hosts.send("ext", "10.77.0.1", 9000, 100)).isEqualTo("b");
    }
    sh("h2", "ip route add 10.77.0.1 dev eth0 src " + SECOND_HOST);
    assertThat(hosts.get("h2", "10.77.0.1", 80, "/cgi-bin/who")).contains(SECOND_HOST.toString());
  }

  @Test
  @Tag("engines")
  void theHostReachesOnlyThoseTaskPortsThatItsEngineProxies() {
    apply(Set.of(new Target(A, 80)));
    assertThat(hosts.get("h1", A, 80, "/cgi-bin/who")).contains(NODE1.toString());
    assertThat(hosts.get("h1", B, 80)).isEqualTo("ext");
    assertThat(join(planes.get(0).diagnose(false))).isEmpty();

    apply(Set.of());
    assertThat(hosts.get("h1", A, 80)).isEqualTo("ext");
  }

  @Test
  @Tag("engines")
  void routesOfAnEarlierVersionAreMigratedAndDeletedRulesAreRestored() {
    assertThat(join(planes.get(0).restoreIfFlushed())).isFalse();
    String before = sh("h1", "ip rule show");
    sh("h1", "ip rule del pref 100 fwmark 0x2000/0x2000; ip route flush table 5344");
    sh("h1", "ip route add " + SUBNET + " dev s4jb4097 proto kernel");
    assertThat(join(planes.get(0).diagnose(false)))
        .extracting(Difference::place)
        .contains("route 10.0.9.0/24 dev s4jb4097 table main");

    assertThat(join(planes.get(0).restoreIfFlushed())).isTrue();

    assertThat(join(planes.get(0).restoreIfFlushed())).isFalse();
    assertThat(sh("h1", "ip rule show").lines())
        .containsExactlyInAnyOrderElementsOf(before.lines().toList());
    assertThat(hosts.get("h1", A, 80)).isEqualTo("ext");
    tasksAreServed();
    join(planes.get(0).remove());
    assertThat(sh("h1", "ip rule show; ip route show table all")).doesNotContain("5344");
  }

  @Test
  void packetsForTasksDoNotFollowTheDefaultRouteWhenTheirRoutesAreLost() {
    hosts.answerDatagrams("ext");
    sh("ext", "ip route add " + NODE1 + " via 10.77.0.1");
    sh(
        "ext",
        "nft 'table ip seen { chain in { type filter hook prerouting priority 0; ip daddr "
            + B
            + " counter; }; }'");
    sh("h1", "ip route flush table 5344");

    assertThat(hosts.send("a", "10.77.0.1", 9000, 2)).isEmpty();
    sh("h1", "! busybox ping -c 1 -W 1 -I " + NODE1 + " " + B);

    assertThat(sh("ext", "nft list table ip seen")).contains("packets 0 ");
    assertThat(hosts.get("h1", B, 80)).isEqualTo("ext");
  }

  @Test
  @Tag("engines")
  void theOperatorsTranslationsComeFirst() {
    sh(
        "h1",
        """
        ip addr add 10.77.0.11/24 dev eth0
        nft 'table ip own {
          chain in { type nat hook prerouting priority dstnat; tcp dport 8081 redirect to :80; }
          chain out { type nat hook postrouting priority srcnat; tcp dport 80 oifname eth0 snat to 10.77.0.11; }
        }'
        """);

    assertThat(hosts.get("ext", "10.77.0.1", 8081)).isEqualTo("h1");
    assertThat(hosts.get("a", ROUTER, 80, "/cgi-bin/who")).contains("10.77.0.11");
  }

  @Test
  @Tag("engines")
  void everyTranslationOfAHalfClosedConnectionIsKeptForALateAnswer() {
    hosts.keepConnections("b", 91);
    hosts.keepConnections("ext", 91);

    assertThat(secondsLeft("ext", "10.77.0.1", 9091, "h1")).isGreaterThan(3600);
    assertThat(secondsLeft("a", VIP, 91, "a")).isGreaterThan(3600);
    assertThat(secondsLeft("a", ROUTER, 91, "h1")).isGreaterThan(3600);
  }

  /**
   * Opens and closes a connection, and returns the seconds for which conntrack in the namespace
   * {@code where} will remember it.
   */
  private int secondsLeft(String client, Object address, int port, String where) {
    hosts.run(client, "bash", "-c", "exec 3<>/dev/tcp/" + address + "/" + port);
    String flow = "CLOSE_WAIT src=[0-9.]* dst=" + address + " sport=[0-9]* dport=" + port + " ";
    String line =
        sh(
            where,
            "timeout 20 sh -c \"until grep '" + flow + "' /proc/net/nf_conntrack; do :; done\"");
    return Integer.parseInt(line.split("\\s+")[4]);
  }
}
