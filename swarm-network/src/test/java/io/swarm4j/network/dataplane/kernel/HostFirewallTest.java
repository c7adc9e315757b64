package io.swarm4j.network.dataplane.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Overlay;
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

/** A host with a firewall of its own, a name server, and a task. */
@Timeout(120)
@Tag("integration")
class HostFirewallTest {
  private static final Ip BRIDGE = Ip.parse("10.0.9.101");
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
    Overlay overlay = new Overlay(4097, Subnet.parse("10.0.9.0/24"), BRIDGE, List.of());
    join(plane.apply(new KernelConfig(1, List.of(overlay), List.of(), Set.of(), List.of())));
    hosts.task("a", "h1", "s4jb4097", Ip.parse("10.0.9.3"), BRIDGE);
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
  void rulesThatAReloadHasTakenComeBackAndGoWithThePlane() {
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

  @Test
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
