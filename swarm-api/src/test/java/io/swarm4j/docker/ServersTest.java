package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.EntryOptions;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import io.swarm4j.store.View;
import io.swarm4j.testing.DockerCli;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Feature;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that run as separate processes on their own hosts, with the kernel data plane. */
@Tag("integration")
@Timeout(180)
class ServersTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(2);

  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String BASE = "swarm4j/base";
  private static final String PAGE =
      "mkdir /www; hostname > /www/index.html; exec busybox httpd -f -p 80 -h /www";

  @TempDir Path folder;

  private SwarmNodeBuilder server(String name) {
    return SwarmNode.builder(folder.resolve(name)).hostname(name).listen("127.0.0.1:0");
  }

  @Test
  @Feature({"C18", "H01", "H02", "K04"})
  void servicesOfSeveralServersFindEachOtherAndAnswerOnEach() throws IOException {
    try (SwarmNode one = server("one").runtime(HostRuntimes.on(HOSTS.host(0))).start();
        SwarmNode two = server("two").runtime(HostRuntimes.on(HOSTS.host(1))).start();
        SwarmNode other = server("other").start()) {
      one.init();
      String token = one.joinToken(NodeRole.WORKER);
      assertThatThrownBy(() -> other.join(token, one.address()))
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("--data-plane kernel");
      assertThat(other.isMember()).isFalse();
      two.join(token, one.address());
      assertThat(one.swarm().await(ServersTest::isReady, LONG)).isTrue();
      one.swarm().networks().create(NetworkSpecBuilder.builder().name("back").build());
      ServiceSpec web = web("web").withEndpoint(EndpointSpec.publish(PortSpec.ingress(5000, 80)));
      one.swarm().services().create(web.withReplicas(2));
      assertThat(one.swarm().services().await("web", LONG).isConverged()).isTrue();
      answersEverywhere("web-1", "web-2");

      one.swarm().services().scale("web", 3);
      assertThat(one.swarm().services().await("web", LONG).isConverged()).isTrue();
      answersEverywhere("web-1", "web-2", "web-3");

      long before = one.swarm().services().usage("web").total().connections();
      List<String> pages = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        try (Socket socket = one.swarm().services().connect("web", 80)) {
          socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
          String answer = new String(socket.getInputStream().readAllBytes(), UTF_8).strip();
          pages.add(answer.substring(answer.lastIndexOf('\n') + 1));
        }
      }
      assertThat(pages).containsExactlyInAnyOrder("web-1", "web-2", "web-3");
      assertThat(one.swarm().services().usage("web").total().connections()).isEqualTo(before + 3);
    }
  }

  @Test
  void overlaysUseThePortWithWhichTheSwarmBegan() {
    try (SwarmNode one = server("one").runtime(HostRuntimes.on(HOSTS.host(0))).start();
        SwarmNode two = server("two").runtime(HostRuntimes.on(HOSTS.host(1))).start()) {
      one.init(EntryOptions.DEFAULT, one.initialSettings().withDataPathPort(5789));
      two.join(one.joinToken(NodeRole.WORKER), one.address());
      assertThat(one.swarm().await(ServersTest::isReady, LONG)).isTrue();
      one.swarm().networks().create(NetworkSpecBuilder.builder().name("back").build());
      ServiceSpec web = web("web").withEndpoint(EndpointSpec.publish(PortSpec.ingress(5000, 80)));
      one.swarm().services().create(web.withReplicas(2));
      assertThat(one.swarm().services().await("web", LONG).isConverged()).isTrue();

      answersEverywhere("web-1", "web-2");
      assertThat(HOSTS.host(1).shell("ip -d link show type vxlan")).contains("dstport 5789");
      Cluster cluster = one.swarm().view().cluster();
      assertThatThrownBy(() ->
              one.swarm().update(cluster.meta().version(), cluster.spec().withDataPathPort(0)))
          .hasMessageContaining("5789, because the port cannot be changed");
    }
  }

  @Test
  @Feature("B03")
  void standaloneContainerOnAWorkerStaysOnAnAttachableNetworkWhileItExists() {
    try (SwarmNode one = server("one").runtime(HostRuntimes.on(HOSTS.host(0))).start();
        SwarmNode two = server("two").runtime(HostRuntimes.on(HOSTS.host(1))).start();
        EngineApi api =
            EngineApi.of(NodeSeat.of(two))
                .engine(EngineAddress.of(HOSTS.host(1).uri()))
                .unixSocket(folder.resolve("two.sock"))
                .start()) {
      one.init();
      two.join(one.joinToken(NodeRole.WORKER), one.address());
      assertThat(one.swarm().await(ServersTest::isReady, LONG)).isTrue();
      one.swarm()
          .networks()
          .create(
              NetworkSpecBuilder.builder()
                  .name("back")
                  .attachable(true)
                  .pools(List.of(IpPool.of("10.0.19.0/24")))
                  .build());
      one.swarm().services().create(web("web").withConstraint("node.hostname==one"));
      assertThat(one.swarm().services().await("web", LONG).isConverged()).isTrue();
      DockerCli docker = new DockerCli(DockerCli.installed().get(0), api.hosts().get(0), folder);

      String call = "for i in $(seq 300); do curl -fs http://web/ && exit; sleep 0.1; done; exit 1";
      var called = docker.run("run", "--rm", "--network", "back", BASE, "sh", "-c", call);
      assertThat(called.ok()).startsWith("web-1");
      assertThat(called.err()).doesNotContain("WARNING");
      docker
          .run(
              ("run -d --name guest --network back --ip 10.0.19.77 " + BASE + " sleep 1000")
                  .split(" "))
          .ok();
      String address = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
      assertThat(docker.run("inspect", "-f", address, "guest").ok()).isEqualTo("10.0.19.77");
      assertThat(docker.run("ps", "--filter", "network=back", "--format", "{{.Names}}").ok())
          .isEqualTo("guest");
      assertThat(docker.run("inspect", "-f", "{{.HostConfig.NetworkMode}}", "guest").ok())
          .isEqualTo("back");
      assertThat(docker.run("network", "ls", "--format", "{{.Name}}").ok().lines())
          .contains("back", "bridge", "ingress")
          .noneMatch(name -> name.startsWith("swarm4j-"));
      docker.run("run", "-d", "--name", "late", BASE, "sleep", "1000").ok();
      docker.run("network", "connect", "back", "late").ok();
      String late = docker.run("ps", "-lq", "--no-trunc").ok();
      assertThat(
              one.swarm()
                  .await(
                      view ->
                          view.services().stream()
                              .anyMatch(each -> each.spec().labels().containsValue(late)),
                      LONG))
          .as("the leader hears of its id")
          .isTrue();
      assertThat(docker.run("exec", "late", "sh", "-c", call).ok()).startsWith("web-1");
      docker.run("network", "disconnect", "back", "late").ok();
      // This network belongs to the engine.
      docker.run("network", "disconnect", "bridge", "late").ok();
      docker.run("rm", "-f", "late").ok();
      one.swarm().services().remove("web");
      assertThatThrownBy(() -> one.swarm().networks().remove("back"))
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("container guest");
      docker.run("rm", "-f", "guest").ok();
      assertThat(one.swarm().await(view -> view.services().isEmpty(), LONG)).isTrue();

      docker.run("run", "-d", "--name", "left", "--network", "back", BASE, "sleep", "1000").ok();
      one.swarm().services().remove(one.swarm().services().list().get(0).name());
      assertThat(one.swarm().await(view -> view.services().isEmpty(), LONG)).isTrue();
      String alone =
          "for i in $(seq 300); do [ -e /sys/class/net/eth0 ] || exit 0; sleep 0.1; done; exit 1";
      // Removing the placeholder service has disconnected the container.
      docker.run("exec", "left", "sh", "-c", alone).ok();
      docker.run("rm", "-f", "left").ok();
      one.swarm().networks().remove("back");

      docker.run("network", "create", "own").ok();
      docker.run("run", "--rm", "--network", "own", BASE, "true").ok();
      assertThat(docker.run("run", "--rm", "--network", "none-such", BASE, "true").err())
          .contains("network none-such not found");
      docker.run("network", "rm", "own").ok();
    }
  }

  private static boolean isReady(View view) {
    return view.nodes().stream().allMatch(node -> node.status().state() == NodeState.READY);
  }

  private static ServiceSpec web(String name) {
    ServiceSpec spec = ServiceSpec.of(name, BASE);
    return spec.withTask(
        spec.task()
            .withContainer(
                spec.task()
                    .container()
                    .withStopGracePeriod(Duration.ofMillis(100))
                    .withCommand(List.of("sh", "-c", PAGE)))
            .withNetworks(List.of(NetworkAttachmentSpec.of("back"))));
  }

  /**
   * Asserts that the tasks respond at the published port of each server, and by name from a
   * container on each server.
   */
  private static void answersEverywhere(String... tasks) {
    for (Host host : HOSTS.all()) {
      assertThat(answers("curl -s -m 5 http://" + host.address() + ":5000/", host, tasks.length))
          .containsExactly(tasks);
      String container =
          host.docker("ps", "-q", "-f", "name=web").lines().findFirst().orElseThrow();
      String call = "docker -H " + host.uri() + " exec " + container + " curl -s -m 5 http://web/";
      assertThat(answers(call, host, tasks.length)).containsExactly(tasks);
    }
  }

  private static TreeSet<String> answers(String call, Host host, int tasks) {
    TreeSet<String> found = new TreeSet<>();
    for (int i = 0; i < 30 && found.size() < tasks; i++) {
      found.addAll(host.shell(call + " || true").lines().toList());
    }
    return found;
  }
}
