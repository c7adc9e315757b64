package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Convergence;
import io.swarm4j.PortProblem;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Usage;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Feature;
import io.swarm4j.testing.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests published ports, both through the routing mesh and in host mode. */
class KernelPortsTest extends OnKernelPlane {

  @Test
  @Feature({"H01", "H02", "H03"})
  void everyNodesPublishedPortAnswersFromEveryTask() {
    everyNodeAnswers(5000);
  }

  @Test
  void aContainerReachesItselfByAPublishedPortOfEveryNode() {
    run(web("alone").withEndpoint(publish(PortSpec.ingress(5011, 80))));
    try {
      for (Host host : HOSTS.all()) {
        String name = get(host, 5011);
        assertThat(in("alone", 1, "curl -sS -m 5 http://" + host.address() + ":5011/"))
            .as(host.name())
            .isEqualTo(name);
      }
    } finally {
      remove("alone");
    }
  }

  @Test
  @Feature("H08")
  void portInHostModeIsOpenWhereTheTaskRunsAndNowhereElse() {
    run(web("single").withEndpoint(publish(PortSpec.host(5001, 80))));
    Task task = running("single").get(0);
    for (Host host : HOSTS.all()) {
      if (host.equals(host(swarm.view().node(task.nodeId())))) {
        assertThat(get(host, 5001)).isEqualTo("single-1");
      } else {
        assertThatThrownBy(() -> ask(host, 5001)).hasMessageContaining("onnect");
      }
    }
    remove("single");
  }

  @Test
  void portInHostModeIsOpenOnIpv6AndOnIpv4() {
    run(web("six").withEndpoint(publish(PortSpec.host(5021, 80))));
    Host host = host(swarm.view().node(running("six").get(0).nodeId()));
    List<String> request =
        List.of(
            "nsenter",
            "--net=" + host.network(),
            "curl",
            "-sSg",
            "--noproxy",
            "*",
            "-m",
            "5",
            "--retry",
            "30",
            "--retry-all-errors",
            "--retry-delay",
            "1",
            "http://[::1]:5021/");
    try {
      assertThat(DockerHosts.run(request)).isEqualTo("six-1");
      assertThat(get(host, 5021)).isEqualTo("six-1");
      assertThat(host.shell("ss -Hltn6"))
          .as("the mesh stays closed on IPv6")
          .contains(":5021 ")
          .doesNotContain(":5000 ");
    } finally {
      remove("six");
    }
  }

  @Test
  @Feature("Q06")
  void aGlobalServiceShowsTheFiguresOfEachNodeUnderItsName() {
    ServiceSpec meter = web("meter");
    ContainerSpec container =
        meter
            .task()
            .container()
            .withEnv(Map.of("NODE", "{{.Node.Hostname}}"))
            .withMounts(List.of(Mount.bind("/proc", "/node")))
            .withCommand(
                List.of(
                    "sh",
                    "-c",
                    "mkdir /www; { echo $NODE; grep MemTotal /node/meminfo; } > /www/index.html;"
                        + " exec busybox httpd -f -p 80 -h /www"));
    run(
        meter
            .withMode(new ServiceMode.Global())
            .withTask(meter.task().withContainer(container))
            .withEndpoint(publish(PortSpec.host(5008, 80))));
    String memory = DockerHosts.run(List.of("grep", "MemTotal", "/proc/meminfo"));
    for (Host host : HOSTS.all()) {
      assertThat(get(host, 5008).lines())
          .containsExactly(NAMES.get(HOSTS.all().indexOf(host)), memory);
    }
    remove("meter");
  }

  @Test
  @Feature({"H13", "H14"})
  void portThatTheSwarmChoosesAnswersOnEveryNode() {
    run(web("any").withReplicas(3).withEndpoint(publish(PortSpec.ingress(0, 80))));
    int port = swarm.services().get("any").endpoint().ports().get(0).published();
    assertThat(port).isBetween(30_000, 32_767);
    everyNodeAnswers(port);
    remove("any");
  }

  @ParameterizedTest
  @CsvSource({"5012,", "5014, bridge"})
  void portInHostModeOfAServiceWithoutOverlaysIsOpen(int number, String network) {
    PortSpec port = new PortSpec("", Protocol.TCP, 80, number, PublishMode.HOST, List.of());
    String[] networks = Stream.ofNullable(network).toArray(String[]::new);
    run(placed("exporter", "w1", networks).withEndpoint(publish(port)));
    try {
      assertThat(get(HOSTS.host(1), number)).isEqualTo("exporter-1");
    } finally {
      remove("exporter");
    }
  }

  @Test
  void aTaskReachesThePublishedPortOfAPlainContainerOnItsNode() {
    Host host = host(swarm.view().node(running("customer").get(0).nodeId()));
    int slot = Integer.parseInt(running("customer").get(0).slot().toString());
    host.docker(
        "run",
        "-d",
        "--name",
        "plain",
        "-h",
        "plain",
        "-p",
        "5013:80",
        "swarm4j/base",
        "sh",
        "-c",
        NAME_PAGE);
    try {
      assertThat(get(host, 5013)).isEqualTo("plain");
      assertThat(in("customer", slot, "curl -sS -m 10 http://" + host.address() + ":5013/"))
          .isEqualTo("plain");
    } finally {
      host.docker("rm", "-f", "plain");
    }
  }

  @Test
  void aPlainContainerIsRefusedThePortsOfAServiceUntilThatIsRemoved() {
    PortSpec datagrams = new PortSpec("", Protocol.UDP, 90, 5016, PublishMode.INGRESS, List.of());
    run(
        placed("owner", "w1")
            .withEndpoint(EndpointSpec.publish(PortSpec.host(5015, 80), datagrams)));
    Host host = HOSTS.host(1);
    get(host, 5015);

    for (String port : List.of("5000:80", "127.0.0.1:5000:80", "5015:80", "5016:90/udp")) {
      assertThatThrownBy(() -> host.docker("run", "--rm", "-p", port, "swarm4j/base", "true"))
          .as(port)
          .hasMessageContaining("address already in use");
    }

    remove("owner");
    host.shell(AWAIT.formatted("! ss -Huan sport = 5016 | grep -q ."));
    host.docker("run", "--rm", "-p", "5015:80", "-p", "5016:90/udp", "swarm4j/base", "true");
  }

  @Test
  void portOpensOnlyOnItsNamedInterfaceAndAMissingInterfaceIsReported() {
    swarm
        .services()
        .create(
            web("bound")
                .withEndpoint(EndpointSpec.publish(on("eth0", 5004), on("nowhere7", 5014))));

    // The task waits, because no node has opened all its ports.
    Polling.until(
        "a waiting task",
        () ->
            swarm.services().tasks("bound").stream()
                .anyMatch(task -> task.status().err().contains("5014 cannot be opened")));
    Polling.until(
        "the report of every node",
        () -> swarm.services().health("bound").ports().size() == NAMES.size());
    assertThat(swarm.services().health("bound").ports())
        .extracting(PortProblem::toString)
        .containsExactlyInAnyOrder(
            NAMES.stream()
                .map(
                    "service bound is not reachable at nowhere7:5014 of node %s: there is no network interface with that name"
                        ::formatted)
                .toArray(String[]::new));

    Host first = HOSTS.host(0);
    first.shell(
        "ip link add nowhere7 type bridge; ip addr add 10.98.7.1/24 dev nowhere7; ip link set nowhere7 up");
    assertThat(first.shell(AWAIT.formatted("curl -sS -m 5 http://10.98.7.1:5014/")))
        .isEqualTo("bound-1");
    for (Host host : HOSTS.all()) {
      assertThat(get(host, 5004)).isEqualTo("bound-1");
      String other = host.subnet().replaceAll("\\d+/.*", "1");
      assertThatThrownBy(() -> host.shell("curl -sS -m 5 http://" + other + ":5004/"))
          .hasMessageContaining("onnect");
    }
    isNotReached("bound");
    assertThat(swarm.services().health("bound").ports()).hasSize(2);
    first.shell("ip link del nowhere7");
    remove("bound");
  }

  private static PortSpec on(String networkInterface, int port) {
    return new PortSpec(
        "",
        PortSpec.Protocol.TCP,
        80,
        port,
        PortSpec.PublishMode.INGRESS,
        List.of(networkInterface));
  }

  @Test
  void portHeldByAnotherProgramOnANodeIsLeftAloneAndReported() throws Exception {
    Host host = HOSTS.host(1);
    Process foreign =
        new ProcessBuilder(
                "nsenter", "--net=" + host.network(), "busybox", "httpd", "-f", "-p", "5005")
            .start();
    try {
      host.shell(AWAIT.formatted("curl -s http://127.0.0.1:5005/ > /dev/null"));
      runPartly(web("contested").withEndpoint(publish(PortSpec.ingress(5005, 80))));

      assertThat(get(HOSTS.host(0), 5005)).isEqualTo("contested-1");
      assertThat(get(host, 5005)).doesNotContain("contested");
      assertThat(swarm.services().health("contested").ports())
          .singleElement()
          .asString()
          .contains("service contested is not reachable at " + host.address() + ":5005 of node w1")
          .contains("stop that program, or choose another port");
      isNotReached("contested");
      assertThat(swarm.doctor().check().get(1).differences())
          .extracting(Difference::place)
          .containsExactly("port 5005 of service contested");

      foreign.destroy();
      foreign.waitFor();
      host.shell(AWAIT.formatted("nft list map ip swarm4j published | grep 5005"));
      assertThat(get(host, 5005)).isEqualTo("contested-1");
      converged("contested");
      assertThat(swarm.services().health("contested").ports()).isEmpty();
    } finally {
      foreign.destroy();
    }
    remove("contested");
  }

  /**
   * Creates a service whose ports cannot be opened on every node, and waits until one task runs.
   */
  private static void runPartly(ServiceSpec spec) {
    ServiceId id = swarm.services().create(spec).id();
    assertThat(
            swarm.await(
                view ->
                    view.tasksOf(id).stream().anyMatch(task -> task.state() == TaskState.RUNNING),
                LONG))
        .isTrue();
  }

  private static void isNotReached(String service) {
    assertThat(swarm.services().await(service, Duration.ofSeconds(1)))
        .isInstanceOf(Convergence.TimedOut.class)
        .asString()
        .contains(service + ": 1 of 1 running")
        .contains("does not answer: ");
  }

  @Test
  void connectionsAreCountedWhicheverWayTheyCameAndOutliveTheirTask() throws Exception {
    run(web("counted").withEndpoint(publish(PortSpec.ingress(5021, 80))));
    try {
      get(HOSTS.host(1), 5021);
      in("customer", 1, String.format(Locale.ROOT, AWAIT, "curl -sf http://counted/"));
      Usage running = swarm.services().usage("counted").total();
      // A retry after a timeout adds a connection.
      assertThat(running.connections()).isGreaterThanOrEqualTo(2);
      assertThat(running.memoryBytes()).isPositive();

      get(HOSTS.host(2), 5021);
      swarm.services().scale("counted", 0);
      ServiceId id = swarm.services().get("counted").id();
      assertThat(swarm.await(view -> view.tasksOf(id).isEmpty(), LONG)).isTrue();

      Usage ended = swarm.services().usage("counted").total();
      assertThat(ended.connections()).isGreaterThan(running.connections());
      assertThat(ended.cpu()).isPositive().isGreaterThanOrEqualTo(running.cpu());
    } finally {
      remove("counted");
    }
  }
}
