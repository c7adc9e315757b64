package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Diagnosis;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Endpoint.VirtualIp;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests connectivity within overlay networks, and the isolation between them. */
class KernelNetworksTest extends OnKernelPlane {

  @Test
  void theRuntimeHasTheOptionsThatItWasGiven() {
    ServiceId id = swarm.services().create(web("unwelcome")).id();

    assertThat(
            swarm.await(
                view ->
                    view.tasksOf(id).stream()
                        .anyMatch(task -> task.status().err().contains("not on this node")),
                LONG))
        .isTrue();
    remove("unwelcome");
  }

  @Test
  @Feature({"K05", "K15", "K16", "K22"})
  void anOverlayIsOnNodesWithATaskOnlyAndNotReachedFromOutside() {
    swarm
        .networks()
        .create(
            NetworkSpecBuilder.builder()
                .name("lonely")
                .pools(List.of(IpPool.of("10.0.7.0/24")))
                .build());
    ServiceSpec hermit = web("hermit");
    run(
        hermit.withTask(
            hermit
                .task()
                .withNetworks(List.of(NetworkAttachmentSpec.of("lonely")))
                .withPlacement(Placement.constrained("node.hostname == w2"))));
    String bridge = "s4jb" + swarm.networks().get("lonely").vni();
    String task = running("hermit").get(0).attachments().get(0).address().toString();

    assertThat(HOSTS.host(2).shell("ip -o link")).contains(bridge);
    for (Host host : HOSTS.all().subList(0, 2)) {
      assertThat(host.shell("ip -o link")).doesNotContain(bridge);
      assertThatThrownBy(() -> host.shell("curl -sS -m 2 http://" + task + "/"))
          .hasMessageContaining("curl");
    }
    assertThat(swarm.services().get("hermit").endpoint().virtualIps())
        .as("not on the ingress network")
        .hasSize(1);
    remove("hermit");
  }

  @Test
  void aTaskIsReachedAtOnceByAnAddressThatWasOnAnotherNodeBefore() {
    // The range has eight addresses: three for the nodes, four for the global service, and one that
    // is reused.
    IpPool narrow =
        new IpPool(Subnet.parse("10.0.4.0/24"), Subnet.parse("10.0.4.8/29"), null, Map.of());
    swarm
        .networks()
        .create(NetworkSpecBuilder.builder().name("narrow").pools(List.of(narrow)).build());
    EndpointSpec byName = new EndpointSpec(EndpointSpec.EndpointMode.DNSRR, List.of());
    ServiceSpec anchor = web("anchor").withMode(new ServiceMode.Global());
    run(anchor.withTask(anchor.task().withNetworks(List.of(NetworkAttachmentSpec.of("narrow")))));
    run(placed("former", "w2", "narrow").withEndpoint(byName));
    Ip address = running("former").get(0).attachments().get(0).address();
    assertThat(answers("former", 1, "http://anchor/", 3)).hasSize(3);
    remove("former");

    run(placed("heir", "w1", "narrow").withEndpoint(byName));

    assertThat(running("heir").get(0).attachments().get(0).address()).isEqualTo(address);
    String bridge = "s4jb" + swarm.networks().get("narrow").vni();
    String ask =
        "curl -sS -m 5 --retry 5 --retry-connrefused --interface " + bridge + " " + address;
    assertThat(HOSTS.host(0).shell(ask)).isEqualTo("heir-1");
    remove("heir");
    remove("anchor");
  }

  @Test
  void anInternalNetworkLeadsNowhereButATaskWithAnotherGetsOut() {
    swarm
        .networks()
        .create(
            NetworkSpecBuilder.builder()
                .name("a-vault")
                .internal(true)
                .pools(List.of(IpPool.of("10.0.6.0/24")))
                .build());
    run(placed("safe", "w1", "a-vault"));
    run(placed("clerk", "w2", "a-vault", "backend"));
    try {
      String outside = "curl -sS -m 2 http://" + HOSTS.host(0).address() + ":5000/";

      assertThat(answers("clerk", 1, "http://safe/", 1)).containsExactly("safe-1");
      assertThat(answers("safe", 1, "http://clerk/", 1)).containsExactly("clerk-1");
      assertThat(in("clerk", 1, outside)).startsWith("balance-");
      assertThatThrownBy(() -> in("safe", 1, outside)).hasMessageContaining("curl: (");
    } finally {
      remove("safe");
      remove("clerk");
    }
  }

  @Test
  void aNetworkWithAnMtuOfItsOwnCarriesLargeAnswersAcrossNodes() {
    swarm
        .networks()
        .create(
            NetworkSpecBuilder.builder()
                .name("tunnel")
                .options(Map.of("com.docker.network.driver.mtu", "1300"))
                .pools(List.of(IpPool.of("10.0.5.0/24")))
                .build());
    run(placed("near", "w1", "tunnel"));
    run(placed("far", "w2", "tunnel"));
    try {
      in("far", 1, "busybox yes | head -c 100000 > /www/large");

      assertThat(in("near", 1, "cat /sys/class/net/eth0/mtu")).isEqualTo("1250");
      assertThat(answers("near", 1, "http://far/", 1)).containsExactly("far-1");
      assertThat(in("near", 1, "curl -sS -m 20 http://far/large | wc -c")).isEqualTo("100000");
    } finally {
      remove("near");
      remove("far");
    }
  }

  @Test
  void aTaskOnSeveralNetworksRepliesByTheOneThatItsClientsComeIn() {
    for (String network : List.of("left", "right")) {
      swarm.networks().create(NetworkSpec.overlay(network));
    }
    run(placed("leftist", "w1", "left", "right"));
    run(placed("rightist", "w1", "right", "left"));
    try {
      for (String service : List.of("leftist", "rightist")) {
        assertThat(in(service, 1, "busybox ip route get " + HOSTS.host(0).address()))
            .endsWith("src " + running(service).get(0).attachments().get(0).address());
      }
    } finally {
      remove("leftist");
      remove("rightist");
    }
  }

  @Test
  void aNodeReportsTheRoutesAndEngineNetworksThatItGainsAndTheirConflicts() {
    Host host = HOSTS.host(2);
    host.shell("ip route add 10.0.9.128/25 dev eth0");
    host.docker(
        "network",
        "create",
        "-d",
        "macvlan",
        "-o",
        "parent=eth0",
        "--subnet",
        "10.0.77.0/24",
        "legacy");
    try {
      Subnet legacy = Subnet.parse("10.0.77.0/24");
      awaitNode(
          node -> node.description().hostSubnets().contains(legacy) && !node.trouble().isEmpty());

      assertThat(swarm.nodes().get("w2").trouble())
          .contains("10.0.9.0/24 of network backend overlaps 10.0.9.128/25");
      refused(network("clash").pools(List.of(IpPool.of("10.0.77.0/25"))), "on node w2");
    } finally {
      host.shell("ip route del 10.0.9.128/25");
      host.docker("network", "rm", "legacy");
    }
    awaitNode(node -> node.trouble().isEmpty());
  }

  private static void awaitNode(Predicate<Node> wanted) {
    assertThat(swarm.await(view -> wanted.test(swarm.nodes().get("w2")), LONG)).isTrue();
  }

  @Test
  void networksThatThePlaneCannotCarryAreRefusedWithTheReason() {
    String route = HOSTS.host(0).address().replaceAll("\\d+$", "0/24");
    refused(
        network("over").pools(List.of(IpPool.of(route))),
        "subnet " + route + " overlaps " + route + ", a route outside the swarm");
    if (!hasEsp(HOSTS.host(0))) {
      refused(network("secret").encrypted(true), "a kernel with ESP and AES-GCM on every node");
    }
    refused(
        network("wide").pools(List.of(IpPool.of("10.0.20.0/24"), IpPool.of("10.0.21.0/24"))),
        "one subnet of each");
    refused(
        network("six").pools(List.of(IpPool.of("10.0.20.0/24"), IpPool.of("fd00:20::/64"))),
        "true, because the network has an IPv6 pool; enable ipv6 when you create the network");
  }

  @Test
  @Feature({"K11", "K18"})
  void aNetworkWithIpv6CarriesBothFamiliesAcrossNodes() {
    swarm
        .networks()
        .create(
            network("dual")
                .ipv6(true)
                .pools(List.of(IpPool.of("10.0.20.0/24"), IpPool.of("fd00:20::/64")))
                .build());
    ServiceSpec spec = web("six");
    run(
        spec.withReplicas(3)
            .withTask(spec.task().withNetworks(List.of(NetworkAttachmentSpec.of("dual")))));
    List<String> tasks = new ArrayList<>();
    running("six").forEach(task -> tasks.add(ipv6(task.attachments())));
    String virtual =
        swarm.services().get("six").endpoint().virtualIps().stream()
            .map(VirtualIp::address)
            .filter(ip -> !ip.isV4())
            .findFirst()
            .orElseThrow()
            .toString();

    assertThat(in("six", 1, "nslookup -type=aaaa tasks.six")).contains(tasks);
    assertThat(in("six", 1, "nslookup -type=aaaa six")).contains(virtual);
    for (String task : tasks) {
      assertThat(byIpv6(task, 1)).hasSize(1);
    }
    assertThat(byIpv6(virtual, 3)).hasSize(3);
    assertThat(answers("six", 2, "http://six/", 3)).as("the other family").hasSize(3);
    assertThat(swarm.doctor().check()).allMatch(Diagnosis::isHealthy);
    remove("six");
  }

  /**
   * Sends IPv6 requests from the task {@code six.1} until the given number of tasks have responded,
   * and returns their names.
   */
  private static TreeSet<String> byIpv6(String address, int tasks) {
    String six =
        "for i in $(seq 6); do timeout 5 wget -q -O - 'http://[" + address + "]/' || true; done";
    return answers(tasks, "six.1", () -> in("six", 1, six));
  }

  private static String ipv6(List<Attachment> attachments) {
    return attachments.stream()
        .map(Attachment::address)
        .filter(ip -> !ip.isV4())
        .findFirst()
        .orElseThrow()
        .toString();
  }

  private static boolean hasEsp(Host host) {
    String state = "src 127.0.0.9 dst 127.0.0.9 proto esp spi 0x1000";
    String content = "mode transport aead 'rfc4106(gcm(aes))' 0x" + "00".repeat(20) + " 128";
    return host.shell(
            "ip xfrm state add "
                + state
                + " "
                + content
                + " && ip xfrm state delete "
                + state
                + " && echo yes || true")
        .contains("yes");
  }

  private static NetworkSpecBuilder network(String name) {
    return NetworkSpecBuilder.builder().name(name);
  }

  private static void refused(NetworkSpecBuilder network, String reason) {
    NetworkSpec spec = network.build();
    assertThatThrownBy(() -> swarm.networks().create(spec))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining(reason);
    assertThat(swarm.networks().list()).extracting(Network::name).doesNotContain(spec.name());
  }
}
