package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Diagnosis;
import io.swarm4j.NodeOptions;
import io.swarm4j.Swarm;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Placement;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that traffic keeps flowing during changes and faults. */
@Tag("engines")
class KernelRecoveryTest extends OnKernelPlane {

  @BeforeAll
  static void installTheLoad() {
    DockerHosts.install("wrk");
  }

  @Test
  void anAgentThatStartsAgainKeepsTheWaysOfItsContainersUpToDate() {
    Task client =
        running("balance").stream()
            .filter(task -> !hostname(task).equals("m1"))
            .findFirst()
            .orElseThrow();
    String worker = hostname(client);
    NODES.get(NAMES.indexOf(worker)).detach();
    swarm.nodes().halt(worker);
    Host host = HOSTS.host(NAMES.indexOf(worker));
    String bridge = "s4jb" + swarm.networks().get("ingress").vni();
    String linkAddress = "ip -o link show " + bridge + " | grep -o 'ether [^ ]*'";
    String intended = host.shell(linkAddress);
    // Simulate a reboot, after which the bridge has a different MAC address.
    host.shell("ip link set " + bridge + " address 7a:00:00:00:00:01");
    swarm.nodes().join(NodeOptions.worker(worker));
    awaitState(worker, NodeState.READY);
    converged("balance");
    assertThat(host.shell(linkAddress)).isEqualTo(intended);

    run(web("latecomer").withReplicas(2));
    int slot = Integer.parseInt(client.slot().toString());
    assertThat(answers("balance", slot, "http://latecomer/", 2)).hasSize(2);
    remove("latecomer");
    assertThat(swarm.doctor().check()).allMatch(Diagnosis::isHealthy);
  }

  @Test
  void theTaskOfAScopeStaysConfinedAndReachedThroughARestartOfItsAgent() {
    Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);
    acme.networks().create(NetworkSpec.overlay("backend"));
    acme.services()
        .create(placed("shop", "w2", "backend").withEndpoint(publish(PortSpec.ingress(5003, 80))));
    assertThat(acme.services().await("shop", LONG).isConverged()).isTrue();

    NODES.get(2).detach();
    swarm.nodes().halt("w2");
    assertThat(HOSTS.host(2).shell("nft list tables")).contains("swarm4j_scopes");
    swarm.nodes().join(NodeOptions.worker("w2"));
    awaitState("w2", NodeState.READY);
    run(placed("router", "m1", "backend").withLabels(Map.of("swarm4j.scopes.router", "true")));

    assertThat(acme.services().await("shop", LONG).isConverged()).isTrue();
    assertThat(answers("router", 1, "http://shop.acme.scopes/", 1)).containsExactly("shop-1");
    assertThat(get(HOSTS.host(0), 5003)).isEqualTo("shop-1");
    assertThat(swarm.doctor().check()).allMatch(Diagnosis::isHealthy);

    swarm.scopes().remove("acme");
    remove("router");
    assertThat(swarm.await(view -> view.scopes().isEmpty(), LONG)).isTrue();
    HOSTS.host(2).shell(AWAIT.formatted("! nft list tables | grep -q swarm4j_scopes"));
  }

  @Test
  void namesAreAnsweredOnceAnotherProgramOfTheHostHasGivenUpTheirPort() throws Exception {
    run(placed("asker", "w1", "backend"));
    NODES.get(1).detach();
    swarm.nodes().halt("w1");
    Host host = HOSTS.host(1);
    Process other =
        new ProcessBuilder(
                "nsenter", "--net=" + host.network(), "busybox", "httpd", "-f", "-p", "53")
            .start();
    try {
      host.shell(AWAIT.formatted("curl -s http://127.0.0.1:53/ > /dev/null"));
      swarm.nodes().join(NodeOptions.worker("w1"));
      awaitState("w1", NodeState.READY);
      converged("asker");
      run(placed("neighbor", "w1", "backend"));

      assertThat(swarm.doctor().check().get(1).differences())
          .isNotEmpty()
          .allMatch(found -> found.place().startsWith("name server "));
    } finally {
      other.destroyForcibly().waitFor();
    }

    assertThat(answers("asker", 1, "http://neighbor/", 1)).containsExactly("neighbor-1");
    assertThat(swarm.doctor().check()).allMatch(Diagnosis::isHealthy);
    remove("asker");
    remove("neighbor");
  }

  @Test
  void theDoctorNamesTheDirectionInWhichAFirewallBlocksTheDataPath() {
    String rule = " INPUT -p udp --dport 4789 -s " + HOSTS.host(0).address() + " -j DROP";
    String way = "from m1 at " + HOSTS.host(0).address() + " to w1 at " + HOSTS.host(1).address();
    HOSTS.host(1).shell("iptables -I" + rule);
    try {
      assertThat(swarm.doctor().check())
          .flatExtracting(Diagnosis::differences)
          .hasSize(2)
          .allMatch(found -> found.remedy().startsWith("open UDP port 4789 " + way));
    } finally {
      HOSTS.host(1).shell("iptables -D" + rule);
    }

    assertThat(swarm.doctor().check()).allMatch(Diagnosis::isHealthy);
  }

  @Test
  void rulesFlushedByAFirewallAreRestoredAutomatically() {
    HOSTS.host(1).shell("nft delete table ip swarm4j");

    everyNodeAnswers(5000);
    assertThat(swarm.doctor().check()).allMatch(Diagnosis::isHealthy);
  }

  @Test
  void doctorReportsAndRepairsExternalChangesOnANode() {
    assertThat(swarm.doctor().check())
        .allMatch(Diagnosis::isHealthy)
        .extracting(Diagnosis::place)
        .containsExactlyElementsOf(NAMES);
    Node node = swarm.view().node(running("balance").get(0).nodeId());
    String vxlan = "s4jx" + swarm.networks().get("backend").vni();
    host(node)
        .shell("nft delete element ip swarm4j published '{ 6 . 5000 }'; ip link del " + vxlan);

    for (Diagnosis found : swarm.doctor().repair()) {
      if (found.place().equals(node.hostname())) {
        assertThat(found.differences())
            .extracting(Difference::place)
            .containsExactlyInAnyOrder(
                "nftables of the host, published 6 . 5000", "device " + vxlan);
      } else {
        assertThat(found.isHealthy()).as("%s", found).isTrue();
      }
    }
    assertThat(swarm.doctor().check()).allMatch(Diagnosis::isHealthy);
    everyNodeAnswers(5000);
  }

  @Test
  void noRequestFailsThroughUpdateRollbackScaleDrainAndTheKillOfAnAgent() throws Exception {
    ServiceSpec caller = web("caller");
    run(caller.withTask(caller.task().withPlacement(Placement.constrained("node.hostname == m1"))));
    run(shop());
    Wrk outside = Wrk.start("http://" + HOSTS.host(0).address() + ":5002/");
    docker(
        "caller",
        1,
        "exec -d",
        "sh",
        "-c",
        "while [ ! -e /stop ]; do curl -s -S -m 10 http://shop/ >> /good 2>> /bad || echo >> /bad;"
            + " sleep 0.02; done");

    swarm.services().update("shop", spec -> spec.withTask(spec.task().withForceUpdate(1)));
    converged("shop");
    swarm.services().rollback("shop");
    converged("shop");
    swarm.services().scale("shop", 5);
    converged("shop");
    swarm.services().scale("shop", 2);
    converged("shop");
    swarm.nodes().availability("w2", Availability.DRAIN);
    converged("shop");
    swarm.nodes().availability("w2", Availability.ACTIVE);
    try {
      NODES.get(1).detach();
      swarm.nodes().halt("w1");
      awaitState("w1", NodeState.DOWN);
      converged("shop");
    } finally {
      swarm.nodes().join(NodeOptions.worker("w1"));
      awaitState("w1", NodeState.READY);
    }

    in("caller", 1, "touch /stop");
    String report = outside.end();
    assertThat(report).doesNotContain("Socket errors", "Non-2xx");
    assertThat(Wrk.requests(report)).as(report).isGreaterThan(200);
    assertThat(in("caller", 1, "cat /bad 2> /dev/null || true")).isEmpty();
    assertThat(in("caller", 1, "cat /good").lines().count()).isGreaterThan(50);

    for (String service : List.of("customer", "balance", "shop", "caller")) {
      converged(service);
    }
    remove("caller");
    remove("shop");
  }

  private static void awaitState(String node, NodeState state) {
    assertThat(swarm.await(view -> swarm.nodes().get(node).status().state() == state, LONG))
        .isTrue();
  }

  /**
   * Returns a service with a health check, so that a task receives traffic only once it listens. A
   * running container may not be listening yet.
   */
  private static ServiceSpec shop() {
    HealthCheck listens =
        new HealthCheck(
            new Probe.Shell("curl -f -s http://127.0.0.1/"),
            Duration.ofMillis(500),
            Duration.ofSeconds(30),
            20,
            null,
            null);
    ServiceSpec spec = web("shop");
    return spec.withReplicas(3)
        .withTask(spec.task().withContainer(spec.task().container().withHealth(listens)))
        .withEndpoint(publish(PortSpec.ingress(5002, 80)));
  }

  private static String hostname(Task task) {
    return swarm.view().node(task.nodeId()).hostname();
  }

  @Test
  void theDoctorFindsATaskWithoutItsAddressAndARestartAtTheEngineReplacesIt() {
    ServiceSpec spec = placed("damaged", "w1", "backend");
    run(
        spec.withTask(
            spec.task()
                .withRestart(
                    spec.task()
                        .effectiveRestart()
                        .withCondition(RestartPolicy.RestartCondition.NONE))));
    Task first = running("damaged").get(0);

    HOSTS
        .host(1)
        .shell("nsenter -n -t " + first.status().container().pid() + " ip address flush dev eth0");
    assertThat(swarm.doctor().check().toString())
        .contains("lacks its network address " + first.attachments().get(0).address());

    HOSTS.host(1).docker("restart", "-t", "0", first.status().container().id());
    assertThat(swarm.await(view -> view.tasksOf(first.serviceId()).size() == 2, LONG)).isTrue();
    converged("damaged");
    assertThat(answers("damaged", 1, "http://customer/", 3)).hasSize(3);
    remove("damaged");
  }
}
