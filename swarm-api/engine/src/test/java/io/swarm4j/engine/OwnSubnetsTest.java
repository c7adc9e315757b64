package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Diagnosis;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.engine.http.HttpLimits;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that with the user-space data plane a network either gets addresses of this machine or is
 * rejected.
 */
@Timeout(120)
class OwnSubnetsTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String REMEDY = "leave the subnet out";

  private final BlockingQueue<InetAddress> found = new LinkedBlockingQueue<>();
  private final Swarm swarm =
      Swarm.builder()
          .name("own-subnets")
          .image("wait", JvmTask::awaitStop)
          .image(
              "ask",
              task -> {
                found.add(task.resolve("web"));
                task.awaitStop();
              })
          .start();

  @AfterEach
  void close() {
    swarm.close();
  }

  private static NetworkSpec withSubnet(String name, String subnet) {
    return NetworkSpec.overlay(name).withPools(List.of(IpPool.of(subnet)));
  }

  private void run(String name, String image, String network) {
    ServiceSpec spec = ServiceSpec.of(name, image);
    swarm
        .services()
        .create(
            spec.withTask(spec.task().withNetworks(List.of(NetworkAttachmentSpec.of(network)))));
    assertThat(swarm.services().await(name, LONG).isConverged()).isTrue();
  }

  @Test
  void aSubnetThatCannotBeCarriedIsRefusedWithTheRemedy() {
    swarm.networks().create(NetworkSpec.overlay("backend"));
    int before = swarm.networks().list().size();

    assertThatThrownBy(() -> swarm.networks().create(withSubnet("own", "10.0.9.0/24")))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("10.0.9.0/24")
        .hasMessageContaining(REMEDY);
    assertThatThrownBy(() -> swarm.networks().addPool("backend", IpPool.of("10.0.9.0/24")))
        .hasMessageContaining(REMEDY);
    try (EngineApi api =
        EngineApi.of(swarm, "m1")
            .limits(HttpLimits.DEFAULT)
            .openTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .start()) {
      Requests.Answer answer =
          new Requests(api.hosts().get(0))
              .post(
                  "/networks/create",
                  """
                  {"Name":"own","Driver":"overlay","IPAM":{"Config":[{"Subnet":"10.0.9.0/24"}]}}
                  """);
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.message()).contains(REMEDY);
    }

    assertThat(swarm.networks().list()).hasSize(before);
  }

  @Test
  void internalNetworkWarnsThatTheUserSpaceDataPlaneCannotIsolateIt() {
    String file = "services: {web: {image: wait}}\nnetworks: {default: {internal: true}}";
    Stack stack = ComposeFile.read("stack.yml", file, ComposeOptions.of("vault"));

    assertThat(swarm.stacks().deploy(stack).warnings())
        .singleElement()
        .asString()
        .startsWith("network vault_default is internal, but the user-space data plane cannot");
  }

  @Test
  void theNetworkOfAStackGetsASubnetThatCanBeCarriedInstead() {
    Stack stack =
        ComposeFile.read(
            "stack.yml",
            """
            services:
              web: {image: wait, networks: {own: {ipv4_address: 10.0.9.5}}}
            networks:
              own: {driver: bridge, ipam: {config: [{subnet: 10.0.9.0/24}]}}
            """,
            ComposeOptions.of("app"));

    assertThat(swarm.stacks().deploy(stack).warnings())
        .containsExactly(
            "network app_own: the user-space data plane cannot carry subnet 10.0.9.0/24; the"
                + " network gets the next free one",
            "app_web: address 10.0.9.5 is outside the subnets of network app_own; the task gets the next free address");
    assertThat(swarm.stacks().await("app", LONG).isConverged()).isTrue();
    assertThat(swarm.networks().get("app_own").pools())
        .singleElement()
        .satisfies(pool -> assertThat(pool.subnet().first().toString()).startsWith("127."));
    assertThat(swarm.stacks().deploy(stack).unchanged()).hasSize(2);

    swarm
        .networks()
        .create(
            withSubnet("cli_own", "10.0.9.0/24").withLabels(Map.of(Stack.NAMESPACE_LABEL, "cli")));
    assertThat(swarm.networks().get("cli_own").spec().pools()).isEmpty();
  }

  @Test
  void namesStandForAddressesOfThisMachine() throws Exception {
    swarm.networks().create(NetworkSpec.overlay("usual"));
    run("first", "wait", "usual");
    Ip given = swarm.networks().get("usual").pools().get(0).subnet().first();
    Subnet own = new Subnet(given.plus(64 << 8), 24);
    swarm.networks().create(withSubnet("own", own.toString()));

    run("web", "wait", "own");
    run("asker", "ask", "own");

    assertThat(own.contains(Ip.of(found.take()))).isTrue();
    assertThat(swarm.nameServers()).containsKeys("usual", "own");
    assertThat(swarm.doctor().check()).allMatch(Diagnosis::isHealthy);
  }
}
