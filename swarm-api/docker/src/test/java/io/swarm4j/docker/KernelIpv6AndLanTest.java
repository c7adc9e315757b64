package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Admission;
import io.swarm4j.Swarm;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Notice;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests two nodes whose data path uses IPv6. The tasks run on w1, and the host of m1 plays the
 * client.
 */
@Tag("integration")
@Timeout(300)
class KernelIpv6AndLanTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(2);

  private static final List<String> NODES = List.of("fd5a:97::1", "fd5a:97::2");
  private static final String CURL = "curl -sSg --noproxy '*' -m 2 ";
  private static final String PATIENT = CURL + "--retry 30 --retry-all-errors --retry-delay 1 ";

  private static Swarm swarm;

  @BeforeAll
  static void start() {
    Swarm.Builder builder =
        Swarm.builder()
            .admission(Admission.unrestricted())
            .managers(1)
            .workers(1)
            .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofSeconds(1)));
    for (int i = 0; i < NODES.size(); i++) {
      HOSTS
          .host(i)
          .shell(
              "sysctl -qw net.ipv6.conf.eth0.disable_ipv6=0; ip addr add "
                  + NODES.get(i)
                  + "/64 dev eth0 nodad");
      builder.runtime(i == 0 ? "m1" : "w1", HostRuntimes.on(HOSTS.host(i), NODES.get(i)));
    }
    HOSTS.host(0).shell("ip addr add 192.0.2.1/24 dev eth0");
    swarm = builder.start();
  }

  @AfterAll
  static void stop() {
    if (swarm != null) {
      swarm.close();
      for (Host host : HOSTS.all()) {
        assertThat(host.shell("nft list tables") + host.docker("network", "ls"))
            .doesNotContain("swarm4j");
      }
    }
  }

  /** Runs a web server that listens only on IPv4, and returns its task. */
  private static Task run(Swarm scope, String name, List<PortSpec> ports, String... networks) {
    ServiceSpec spec = OnKernelPlane.placed(name, "w1", networks);
    List<String> command =
        List.of("sh", "-c", OnKernelPlane.NAME_PAGE.replace("-p 80", "-p 0.0.0.0:80"));
    scope
        .services()
        .create(
            spec.withTask(spec.task().withContainer(spec.task().container().withCommand(command)))
                .withEndpoint(EndpointSpec.publish(ports.toArray(PortSpec[]::new))));

    scope.services().awaitConverged(name, OnKernelPlane.LONG);
    return scope.services().tasks(name).get(0);
  }

  private static String in(Task task, String line) {
    return HOSTS.host(1).docker("exec", task.status().container().id(), "sh", "-c", line);
  }

  /** Runs a program of the host in the network namespace of a task. */
  private static String from(Task task, String line) {
    return HOSTS.host(1).shell("nsenter -n -t " + task.status().container().pid() + " " + line);
  }

  private static String client(String line) {
    return HOSTS.host(0).shell(line);
  }

  @Test
  void meshAndHostPortsAnswerOnIpv6ButBoundPortsDoNot() {
    Task task =
        run(
            swarm,
            "web",
            List.of(
                PortSpec.ingress(8080, 80),
                PortSpec.host(8081, 80),
                new PortSpec("", Protocol.TCP, 80, 8082, PublishMode.INGRESS, List.of("127.0.0.1")),
                new PortSpec("", Protocol.TCP, 80, 8083, PublishMode.INGRESS, List.of("::1")),
                new PortSpec("", Protocol.UDP, 90, 53, PublishMode.INGRESS, List.of())));
    assertThat(notices(Notice.Kind.PORT_CLOSED_ON_IPV6))
        .isNotEmpty()
        .allMatch(notice -> notice.text().contains("port 8083"));
    String echo =
        "$s = IO::Socket::INET->new(Proto => q(udp), LocalPort => 90); $s->send(q(pong)) while $s->recv($_, 9)";
    String server =
        from(
            task,
            "timeout 120 perl -MIO::Socket::INET -e '" + echo + "' > /dev/null 2>&1 & echo $!");
    try {
      for (String node : NODES) {
        assertThat(client(PATIENT + "[" + node + "]:8080")).isEqualTo("web-1");
        assertThat(
                client(
                    OnKernelPlane.AWAIT.formatted(
                        "timeout 1 bash -c 'exec 3<> /dev/udp/"
                            + node
                            + "/53; echo >&3; head -c 4 <&3'")))
            .isEqualTo("pong");
        assertThatThrownBy(() -> client(CURL + "[" + node + "]:8082"))
            .hasMessageContaining("onnect");
      }
    } finally {
      client("kill " + server);
    }
    assertThat(client(PATIENT + "[" + NODES.get(1) + "]:8081")).isEqualTo("web-1");
    assertThat(in(task, "cat /sys/class/net/eth0/mtu")).isEqualTo("1430");
  }

  private static List<Notice> notices(Notice.Kind kind) {
    return swarm.doctor().check().stream()
        .flatMap(diagnosis -> diagnosis.notices().stream())
        .filter(notice -> notice.kind() == kind)
        .toList();
  }

  @Test
  void aTenantReachesAPrivateAddressOnlyIfItsPolicyAllowsThat() {
    Swarm tenant = swarm.scopes().create("walled", ScopeQuota.NONE);
    tenant.networks().create(NetworkSpec.overlay("dual").withIpv6(true));
    Task task = run(tenant, "walled", List.of(), "dual");
    String server = client("unshare --net sleep 300 > /dev/null 2>&1 & echo $!");
    try {
      client("ip link add link eth0 name machine netns " + server + " type macvlan mode bridge");
      String machine = "nsenter -n -t " + server + " ";
      client(
          machine
              + "sh -c 'sysctl -qw net.ipv6.conf.machine.disable_ipv6=0; ip addr add 192.168.7.9/24 dev machine; ip addr add fd5a:97::9/64 dev machine nodad; ip link set machine up'");
      HOSTS.host(1).shell("ip addr add 192.168.7.2/24 dev eth0");
      client(machine + "ip addr add 198.51.100.9/24 dev machine");
      HOSTS.host(1).shell("ip addr add 198.51.100.2/24 dev eth0");
      List<String> addresses = List.of("192.168.7.9", "fd5a:97::9", "198.51.100.9");
      Predicate<String> answers =
          address ->
              from(task, "busybox ping -c 1 -w 1 " + address + " || true")
                  .contains(" 0% packet loss");

      swarm
          .scopes()
          .setPolicy(
              "walled",
              ScopePolicy.NONE.withAllowedPrefixes(
                  "192.168.0.0/16", "fd5a:97::/64", "198.51.100.0/24"));
      addresses.forEach(
          address -> Polling.until("an answer from " + address, () -> answers.test(address)));
      assertThat(answers).as("the node's own address").rejects("192.168.7.2");

      swarm.scopes().setPolicy("walled", ScopePolicy.NONE.withAllowedPrefixes("192.168.7.9/32"));
      Polling.until("silence over IPv6", () -> !answers.test("fd5a:97::9"));
      Polling.until("silence in the node's subnet", () -> !answers.test("198.51.100.9"));
      assertThat(answers).accepts("192.168.7.9");

      swarm.scopes().setPolicy("walled", ScopePolicy.NONE);
      Polling.until("silence", () -> !answers.test("192.168.7.9"));
      HOSTS.host(1).shell("nft delete table inet swarm4j_scopes");
      assertThat(addresses).noneMatch(answers);
      Polling.until(
          "the repair", () -> HOSTS.host(1).shell("nft list ruleset").contains("100.64.0.0/10"));
      assertThat(addresses).noneMatch(answers);
    } finally {
      client("kill " + server);
    }
  }

  @Test
  void aTaskWhoseDefaultHostNameIsTakenReachesThatServiceAndIsFoundByItsSpareName() {
    swarm.networks().create(NetworkSpec.overlay("named"));
    Task copy = run(swarm, "db-1", List.of(), "named");
    Task task = run(swarm, "db", List.of(), "named");
    String spare = in(task, "hostname");
    String get = "printf 'GET / HTTP/1.0\\r\\n\\r\\n' | nc -w 3 NAME 80 | tail -n 1";

    assertThat(spare).matches("db-\\w{12}");
    Polling.until(
        "an answer of db-1", () -> in(task, get.replace("NAME", "db-1")).equals("db-1-1"));
    Polling.until("an answer of db", () -> in(copy, get.replace("NAME", spare)).equals(spare));
  }

  @Test
  void tenantReachesNeitherNodesNorOtherScopesOverIpv6() {
    Swarm tenant = swarm.scopes().create("acme", ScopeQuota.NONE);
    tenant.networks().create(NetworkSpec.overlay("dual").withIpv6(true));
    swarm.networks().create(NetworkSpec.overlay("dual").withIpv6(true));
    Task other =
        run(swarm, "other", List.of(PortSpec.host(8091, 80), PortSpec.ingress(8092, 80)), "dual");
    Task own = run(tenant, "own", List.of(), "dual");
    in(other, "busybox httpd -p [::]:81 -h /www");

    for (String target :
        List.of(
            NODES.get(1) + "]:8091",
            NODES.get(0) + "]:8092",
            other.attachments().get(1).address() + "]:81")) {
      assertThat(from(other, PATIENT + "[" + target)).isEqualTo("other-1");
      assertThatThrownBy(() -> from(own, CURL + "[" + target))
          .as("no route, or a timeout")
          .hasMessageFindingMatch("curl: \\((7|28)\\)");
    }
  }

  @Test
  void taskAnswersOnTheLanWithAnAddressFromTheSwarmOrFromItsEngine() {
    NetworkSpec lan = NetworkSpec.overlay("lan").withDriver("macvlan");
    swarm.networks().create(NetworkSpec.overlay("back").withIpv6(true));
    swarm
        .networks()
        .create(
            lan.withOptions(Map.of("parent", "eth0"))
                .withPools(
                    List.of(
                        new IpPool(
                            Subnet.parse("192.0.2.0/24"),
                            Subnet.parse("192.0.2.64/28"),
                            null,
                            Map.of()))));
    Task task = run(swarm, "first", List.of(PortSpec.ingress(8070, 80)), "lan", "back");

    assertThat(client(PATIENT + "192.0.2.64")).isEqualTo("first-1");
    assertThat(client(PATIENT + HOSTS.host(1).address() + ":8070")).isEqualTo("first-1");
    assertThat(in(task, "curl -s -S -m 5 http://first/")).isEqualTo("first-1");
    assertThat(in(task, "busybox ip route")).contains("default via 192.0.2.1 ");

    swarm.services().remove("first");
    swarm.networks().remove("lan");
    HOSTS
        .host(1)
        .docker(
            "network create --config-only --subnet 192.0.2.0/24 --gateway 192.0.2.1 --ip-range 192.0.2.32/28 -o parent=eth0 config"
                .split(" ", -1));
    swarm.networks().create(lan.withOptions(Map.of(Macvlan.CONFIG_FROM, "config")));
    run(swarm, "second", List.of(), "lan");

    assertThat(client(PATIENT + "192.0.2.32")).isEqualTo("second-1");
  }
}
