package io.swarm4j.network.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelConfig.Target;
import io.swarm4j.testing.Surroundings;
import io.swarm4j.time.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a host that has its own firewall, a DNS server and one task. */
@Timeout(120)
@Tag("integration")
class HostFirewallTest {
  private static final Ip BRIDGE = Ip.parse("10.0.9.101");
  private static final Ip TASK = Ip.parse("10.0.9.3");
  private static final int PATIENT = 100;

  private Hosts hosts;
  private KernelPlane plane;

  @BeforeEach
  void makeHost() throws Exception {
    String obstacle = Hosts.obstacle();
    Surroundings.require(obstacle.isEmpty(), "the kernel data plane: " + obstacle);
    Surroundings.require(Files.isExecutable(Path.of("/usr/sbin/iptables")), "iptables");
    hosts = new Hosts(1);
    host("iptables -N DOCKER-USER");
    plane =
        KernelPlane.builder(Hosts.address(1), new RealTime().newLoop("kernel"))
            .namespace(hosts.namespace("h1"))
            .build();
    Overlay overlay =
        new Overlay(4097, Subnet.parse("10.0.9.0/24"), BRIDGE, null, List.of(), false);
    List<PublishedPort> ports =
        List.of(
            new PublishedPort(null, Protocol.TCP, 8080, List.of(new Target(TASK, 80))),
            new PublishedPort(null, Protocol.TCP, 5432, List.of(new Target(TASK, 80))),
            new PublishedPort(null, Protocol.UDP, 5432, List.of(new Target(TASK, 90))));
    join(plane.apply(new KernelConfig(1, List.of(overlay), ports, Set.of(TASK), List.of())));
    hosts.task("a", "h1", "s4jb4097", TASK, BRIDGE);
    hosts.answerDatagrams("h1", 53);
  }

  @AfterEach
  void removeHost() {
    if (plane != null) {
      plane.close();
    }
    if (hosts != null) {
      hosts.close();
    }
  }

  private static <T> T join(CompletionStage<T> work) {
    return work.toCompletableFuture().join();
  }

  private String host(String script) {
    return hosts.run("h1", "sh", "-ec", script);
  }

  private List<Difference> differences() {
    return join(plane.diagnose(false));
  }

  @Test
  void aTaskReachesItsNameServerAndNothingElseOfAHostThatDropsInput() {
    hosts.answerDatagrams("h1", 90);
    host("iptables -A INPUT -p udp -j DROP");
    assertThat(join(plane.restoreIfFlushed())).isTrue();

    assertThat(hosts.send("a", BRIDGE, 53, PATIENT)).isEqualTo("h1");
    assertThat(hosts.send("a", BRIDGE, 90, 2)).isEmpty();
    assertThat(hosts.send("a", Hosts.address(1), 53, 2)).isEmpty();
    assertThat(host("iptables -vS INPUT | tail -n 1"))
        .as("all four were dropped")
        .contains("-c 4 ");
    assertThat(differences()).isEmpty();
  }

  @Test
  @Tag("engines")
  void flushedRulesAreRestoredAndAreRemovedWithTheDataPlane() {
    host("iptables -P INPUT DROP");
    join(plane.restoreIfFlushed());
    String rules = host("iptables -S");
    assertThat(join(plane.restoreIfFlushed())).isFalse();

    host("iptables -F");
    assertThat(differences()).singleElement().asString().contains("DOCKER-USER");

    assertThat(join(plane.restoreIfFlushed())).isTrue();
    assertThat(host("iptables -S")).isEqualTo(rules);

    join(plane.remove());
    assertThat(host("iptables -S")).doesNotContain("s4jb");
  }

  @ParameterizedTest
  @CsvSource({
    "iptables-nft, -A DOCKER-USER",
    "iptables-legacy, -A DOCKER-USER",
    "iptables-nft, -A FORWARD",
    "iptables-legacy, -I FORWARD"
  })
  void aPortThatTheOperatorClosesStaysClosedThroughReloads(String iptables, String place) {
    hosts.client("ext");
    hosts.answerDatagrams("a");
    String engine = "$0 -N DOCKER-USER || true; $0 -P FORWARD DROP; $0 -A FORWARD -j DOCKER-USER;";
    String close = "$0 " + place + " -i eth0 -m conntrack --ctorigdstport 5432 -j REJECT;";
    String flush = "$0 -F;";

    for (String reload : List.of(engine + close, flush + close, flush + "$0 -X;" + engine)) {
      hosts.run("h1", "sh", "-ec", reload, iptables);
      assertThat(join(plane.restoreIfFlushed())).isTrue();
      if (!reload.contains(close)) {
        assertThat(hosts.send("ext", "10.77.0.1", 5432, PATIENT)).isEqualTo("a");
        hosts.run("h1", "sh", "-ec", close, iptables);
        join(plane.restoreIfFlushed());
      }

      assertThat(hosts.get("ext", "10.77.0.1", 8080)).as(reload).isEqualTo("a");
      assertThat(hosts.get("ext", "10.77.0.1", 5432)).as(reload).isEqualTo("refused");
      assertThat(hosts.send("ext", "10.77.0.1", 5432, 1)).as(reload).isEmpty();
      assertThat(join(plane.restoreIfFlushed())).isFalse();
    }
    join(plane.remove());
    assertThat(host(iptables + " -S")).doesNotContainIgnoringCase("swarm4j").contains("5432");
  }

  @Test
  @Tag("engines")
  void theRulesOfVersion020GoAndPublishedPortsPassTheEnginesIsolation() {
    hosts.client("ext");
    host(
        """
        iptables -N DOCKER-ISOLATION-STAGE-1; iptables -A DOCKER-ISOLATION-STAGE-1 -o s4jb4097 -j DROP
        iptables -A FORWARD -j DOCKER-USER; iptables -A FORWARD -j DOCKER-ISOLATION-STAGE-1
        iptables -A DOCKER-USER -o s4jb+ -m conntrack --ctstate DNAT -m comment --comment swarm4j -j ACCEPT
        """);

    join(plane.restoreIfFlushed());

    assertThat(host("iptables -S DOCKER-USER").strip()).isEqualTo("-N DOCKER-USER");
    assertThat(hosts.get("ext", "10.77.0.1", 8080)).isEqualTo("a");
    assertThat(differences()).isEmpty();
  }

  @Test
  @Tag("engines")
  void aFirewallOfNftablesThatDropsQueriesIsNamedWithTheRemedyUntilItHasThat() {
    host(
        """
        nft add table inet own
        nft add chain inet own input '{ type filter hook input priority 0; policy drop; }'
        """);

    assertThat(hosts.send("a", BRIDGE, 53, 2)).isEmpty();
    assertThat(differences()).singleElement().asString().contains("s4jb4097", "port 53");

    host(
        "nft add rule inet own input 'iifname \"s4jb*\" meta l4proto { tcp, udp } th dport 53 accept'");

    assertThat(hosts.send("a", BRIDGE, 53, PATIENT)).isEqualTo("h1");
    assertThat(differences()).isEmpty();
  }
}
