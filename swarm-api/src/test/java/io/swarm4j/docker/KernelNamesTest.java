package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.engine.EngineApi;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.ContainerSpec.DnsConfig;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.testing.DockerCli;
import io.swarm4j.testing.Feature;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that containers find each other by name with the kernel data plane. */
@Tag("engines")
class KernelNamesTest extends OnKernelPlane {

  @Test
  @Feature({"K04", "K06", "K07", "K09", "K10", "K11", "K17", "K18"})
  void aContainerReachesAnotherServiceByNameAcrossNodes() {
    assertThat(answers("balance", 1, "http://customer/", 3)).hasSize(3);
    assertThat(answers("balance", 2, "http://2.customer/", 1)).hasSize(1);
    assertThat(answers("balance", 3, "http://balance/", 3)).as("its own service").hasSize(3);
    assertThat(in("balance", 1, "dig +short tasks.customer").lines()).hasSize(3);
    assertThat(in("balance", 1, "dig +short customer").lines())
        .containsExactly(
            swarm.services().get("customer").endpoint().virtualIps().get(0).address().toString());
  }

  @Test
  void aProgramMayEditTheSettingsOfItsResolver() {
    assertThat(in("customer", 1, "echo '# mine' >> /etc/resolv.conf; cat /etc/resolv.conf"))
        .startsWith("nameserver 10.0.9.")
        .endsWith("# mine");
  }

  @Test
  void aContainerIsReachedByItsHostNameWhereverItMoves() {
    ServiceSpec spec = web("queue").withConstraint("node.role==worker");
    ContainerSpec named = spec.task().container().withHostname("rabbit{{.Task.Slot}}");
    run(spec.withReplicas(2).withTask(spec.task().withContainer(named)));
    run(placed("caller", "m1", "backend"));
    try {
      assertThat(answers("caller", 1, "http://customer-2/", 1)).containsExactly("customer-2");
      for (Availability availability : List.of(Availability.ACTIVE, Availability.DRAIN)) {
        swarm.nodes().availability("w2", availability);
        converged("queue");
        for (String name : List.of("rabbit1", "rabbit2")) {
          assertThat(answers("caller", 1, "http://" + name + "/", 1)).containsExactly(name);
        }
      }
    } finally {
      swarm.nodes().availability("w2", Availability.ACTIVE);
      remove("queue");
      remove("caller");
      converged("customer");
      converged("balance");
    }
  }

  @Test
  @Feature("B03")
  void standaloneContainerStaysOnAnAttachableNetworkUntilItIsRemoved(@TempDir Path folder) {
    swarm
        .networks()
        .create(
            NetworkSpecBuilder.builder()
                .name("desk")
                .attachable(true)
                .pools(List.of(IpPool.of("10.0.19.0/24")))
                .build());
    ServiceSpec page = web("page").withConstraint("node.hostname==w1");
    run(page.withTask(page.task().withNetworks(List.of(NetworkAttachmentSpec.of("desk")))));
    try (EngineApi api =
        EngineApi.of(swarm, "m1")
            .engine(EngineAddress.of(HOSTS.host(0).uri()))
            .unixSocket(folder.resolve("m1.sock"))
            .start()) {
      DockerCli docker = new DockerCli(DockerCli.installed().get(0), api.hosts().get(0), folder);
      // This shows that the API has reached the engine.
      assertThat(docker.run("version").ok()).contains("containerd");
      String call = AWAIT.formatted("curl -f -s http://page/");
      for (String option : List.of("--init=false", "--dns=127.0.0.1")) {
        assertThat(
                docker
                    .run(
                        "run",
                        "--rm",
                        option,
                        "--network",
                        "desk",
                        "swarm4j/base",
                        "sh",
                        "-c",
                        call)
                    .ok())
            .as(() -> option + KernelEvidence.of(swarm, HOSTS))
            .startsWith("page-1");
      }
      docker
          .run(
              "run",
              "-d",
              "--name",
              "guest",
              "--hostname=visitor",
              "--network-alias=my_guest",
              "--network",
              "desk",
              "swarm4j/base",
              "sh",
              "-c",
              NAME_PAGE)
          .ok();
      for (String name : List.of("guest", "visitor", "my_guest")) {
        assertThat(in("page", 1, AWAIT.formatted("curl -f -s http://" + name + "/")))
            .isEqualTo("visitor");
      }
      assertThat(docker.run("service", "ls").ok()).contains("page").doesNotContain("guest");
      docker.run("rm", "-f", "guest").ok();
      assertThat(
              swarm.await(
                  view ->
                      view.services().stream()
                          .noneMatch(each -> GuestServices.isGuest(each.spec())),
                  LONG))
          .isTrue();
      assertThat(docker.run("run", "--rm", "--network", "backend", "swarm4j/base", "true").err())
          .contains("backend not manually attachable");
    }
    remove("page");
    swarm.networks().remove("desk");
  }

  @Test
  @Feature("K13")
  void serviceWithoutVirtualAddressIsFoundByTheAddressesOfItsTasks() {
    run(
        web("pairs")
            .withReplicas(2)
            .withEndpoint(new EndpointSpec(EndpointSpec.EndpointMode.DNSRR, List.of())));
    assertThat(swarm.services().get("pairs").endpoint().virtualIps()).isEmpty();
    assertThat(in("customer", 1, "dig +short pairs").lines())
        .containsExactlyInAnyOrderElementsOf(
            running("pairs").stream()
                .map(task -> task.attachments().get(0).address().toString())
                .toList());
    assertThat(answers("customer", 2, "http://pairs/", 2)).hasSize(2);
    remove("pairs");
  }

  @Test
  void tasksOwnNameServerIsAskedOnlyForNamesOutsideTheSwarm() throws Exception {
    Ip address = Subnet.parse(HOSTS.addresses()).first().plus(53);
    try (UnknowingNameServer own = new UnknowingNameServer(address)) {
      ServiceSpec spec = placed("resident", "w1", "backend");
      DnsConfig dns = new DnsConfig(List.of(address.toString()), List.of("."), List.of());
      run(spec.withTask(spec.task().withContainer(spec.task().container().withDns(dns))));

      assertThat(in("resident", 1, "dig tasks.customer").lines()).hasSize(3);
      assertThat(own.questions()).isEmpty();

      assertThatThrownBy(() -> in("resident", 1, "dig printer.test")).hasMessageContaining("dig");
      assertThat(own.questions()).isNotEmpty().allMatch(question -> question.contains("printer"));
    } finally {
      remove("resident");
    }
  }

  @Test
  void aProgramThatCallsAServiceAsTheFirstThingItDoesIsAnswered() {
    ServiceSpec spec = web("eager");
    String script = "curl -sS -m 20 http://customer/ > /first 2>&1; " + NAME_PAGE;
    ContainerSpec eager = spec.task().container().withCommand(List.of("sh", "-c", script));
    run(spec.withReplicas(3).withTask(spec.task().withContainer(eager)));
    try {
      for (int slot = 1; slot <= 3; slot++) {
        assertThat(in("eager", slot, "until [ -d /www ]; do :; done; cat /first"))
            .startsWith("customer-");
      }
    } finally {
      remove("eager");
    }
  }
}
