package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import io.swarm4j.testing.DockerCli;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.EngineAction;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Feature;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a swarm recovers from the failure of a Docker Engine. Each node has its own engine.
 */
@Tag("integration")
@Timeout(300)
class SwarmOnDockerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @RegisterExtension
  static final DockerHosts HOSTS =
      DockerHosts.own(2, "--live-restore", "--node-generic-resource", "gpu=A");

  private static Swarm start() {
    return Swarm.builder()
        .name("on-docker")
        .workers(1)
        .network(false)
        .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMillis(500)))
        .runtime((node, time, loop) ->
            DockerRuntime.builder(time, "on-docker/" + node.name())
                .engine(EngineAddress.of(host(node.name()).uri()))
                .answerLimit(Duration.ofSeconds(3))
                .signsOfLife(Duration.ofSeconds(1))
                .build())
        .start();
  }

  private static Host host(String node) {
    return HOSTS.host(node.equals("m1") ? 0 : 1);
  }

  private static Node node(View view, String name) {
    return view.nodes().stream()
        .filter(node -> node.hostname().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static long running(View view, String node) {
    return view.tasksOn(node(view, node).id()).stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .count();
  }

  private static String containers(Host host) {
    return host.docker("ps", "-q");
  }

  private static void awaitNoContainer(Host host) throws InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!containers(host).isEmpty() && System.nanoTime() < end) {
      new CountDownLatch(1).await(100, TimeUnit.MILLISECONDS);
    }
    assertThat(containers(host)).isEmpty();
  }

  @Test
  @Feature({"I03", "F03"})
  void tasksOfAnEngineThatHangsAreReplacedAndTheirContainersGoWhenItIsBack() throws Exception {
    try (Swarm swarm = start()) {
      swarm.services().create(ServiceSpec.of("web", "swarm4j/customer").withReplicas(4));
      swarm.services().awaitConverged("web", TIMEOUT);
      assertThat(running(swarm.view(), "w1")).isEqualTo(2);
      HOSTS.engine(host("w1"), EngineAction.FREEZE);

      assertThat(swarm.await(view -> node(view, "w1").status().state() == NodeState.DOWN, TIMEOUT))
          .isTrue();
      assertThat(node(swarm.view(), "w1").status().message())
          .contains(host("w1").socket().toString());
      assertThat(swarm.await(view -> running(view, "m1") == 4, TIMEOUT)).isTrue();
      HOSTS.engine(host("w1"), EngineAction.THAW);

      assertThat(swarm.await(view -> node(view, "w1").status().state() == NodeState.READY, TIMEOUT))
          .isTrue();
      awaitNoContainer(host("w1"));
      assertThat(running(swarm.view(), "m1")).isEqualTo(4);
    }
    assertThat(containers(HOSTS.host(0))).isEmpty();
  }

  @Test
  void enginesGenericResourcesAreAssignedAndPassedAsVariables() throws Exception {
    try (Swarm swarm = start()) {
      ServiceSpec one = ServiceSpec.of("learner", "swarm4j/customer").withReplicas(3);
      Resources gpu = new Resources(0, 0, List.of(new GenericResource.Discrete("gpu", 1)));
      swarm
          .services()
          .create(one.withTask(one.task().withResources(new ResourceRequirements(null, gpu, 0))));

      assertThat(swarm.await(view -> running(view, "m1") + running(view, "w1") == 2, TIMEOUT))
          .isTrue();
      for (Host host : HOSTS.all()) {
        assertThat(host.docker("inspect", "-f", "{{.Config.Env}}", containers(host)))
            .contains("DOCKER_RESOURCE_GPU=A");
      }
    }
  }

  @Test
  @Feature("U05")
  void anImageIsRemovedOnAllNodesThroughTheirSockets(@TempDir Path folder) throws Exception {
    DockerCli.requireInstalled();
    try (Swarm swarm = start()) {
      for (String node : List.of("m1", "w1")) {
        Host host = host(node);
        host.docker("tag", "swarm4j/base", "outdated:1");
        try (EngineApi api =
            EngineApi.of(swarm, node)
                .engine(EngineAddress.of(host.uri()))
                .unixSocket(folder.resolve(node + ".sock"))
                .start()) {
          DockerCli docker =
              new DockerCli(DockerCli.installed().get(0), api.hosts().get(0), folder);
          assertThat(docker.run("image", "rm", "outdated:1").ok()).contains("Untagged: outdated:1");
        }
        assertThat(host.docker("images", "-q", "outdated")).isEmpty();
      }
    }
  }

  private static boolean hasToldItsAddress(View view) {
    return view.tasks().stream()
        .map(task -> task.status().container())
        .anyMatch(container -> container != null && container.address() != null);
  }

  @Test
  void aServiceFindsAClientsOwnContainerByName(@TempDir Path folder) throws Exception {
    DockerCli.requireInstalled();
    Host host = host("m1");
    BlockingQueue<String> found = new LinkedBlockingQueue<>();
    JvmImages images =
        JvmImages.builder()
            .image(
                "seeker",
                task -> {
                  found.add(task.resolve("guest").getHostAddress());
                  task.awaitStop();
                })
            .build();
    try (Swarm swarm =
            Swarm.builder()
                .name("guests")
                .workers(1)
                .runtime((node, time, loop) ->
                    node.name().equals("m1")
                        ? DockerRuntime.builder(time, "guests")
                            .engine(EngineAddress.of(host.uri()))
                            .build()
                        : JvmRuntime.builder(time).images(images).build())
                .start();
        EngineApi api =
            EngineApi.of(swarm, "m1")
                .engine(EngineAddress.of(host.uri()))
                .unixSocket(folder.resolve("m1.sock"))
                .start()) {
      swarm.networks().create(NetworkSpecBuilder.builder().name("desk").attachable(true).build());
      DockerCli docker = new DockerCli(DockerCli.installed().get(0), api.hosts().get(0), folder);
      // This shows that the API has reached the engine.
      assertThat(docker.run("version").ok()).contains("containerd");
      String run = "run -d --name guest --network desk swarm4j/base sleep 1000";
      String id = docker.run(run.split(" ")).ok().strip();
      assertThat(swarm.await(SwarmOnDockerTest::hasToldItsAddress, TIMEOUT)).isTrue();
      ServiceSpec seeker = ServiceSpec.of("seeker", "seeker").withConstraint("node.hostname==w1");
      swarm
          .services()
          .create(
              seeker.withTask(
                  seeker.task().withNetworks(List.of(NetworkAttachmentSpec.of("desk")))));

      assertThat(found.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
          .isEqualTo(host.docker("inspect", "-f", "{{.NetworkSettings.IPAddress}}", id).strip());
      docker.run("rm", "-f", "guest").ok();
    }
  }

  @Test
  void placeholdersInTheOptionsAndLabelsOfAVolumeAreFilledIn() {
    Mount volume =
        Mount.volume("cache-{{.Task.Slot}}", "/cache")
            .withLabels(Map.of("of", "{{.Service.Name}}"))
            .withDriverOptions(
                Map.of("type", "tmpfs", "device", "tmpfs", "o", "size={{.Task.Slot}}m"));
    ServiceSpec web = ServiceSpec.of("web", "swarm4j/customer").withConstraint("node.hostname==m1");
    try (Swarm swarm = start()) {
      swarm
          .services()
          .create(
              web.withTask(
                  web.task().withContainer(web.task().container().withMounts(List.of(volume)))));
      assertThat(swarm.services().await("web", TIMEOUT).isConverged()).isTrue();

      assertThat(
              host("m1")
                  .docker("volume", "inspect", "-f", "{{.Labels.of}} {{.Options.o}}", "cache-1"))
          .isEqualTo("web size=1m");
    }
  }

  @Test
  void removedContainerIsReplacedAndUnknownImageRejectsTheTask() throws Exception {
    try (Swarm swarm = start()) {
      swarm.services().create(ServiceSpec.of("web", "swarm4j/customer"));
      swarm.services().awaitConverged("web", TIMEOUT);
      String name =
          swarm.view().nodes().stream()
              .filter(node -> running(swarm.view(), node.hostname()) == 1)
              .findFirst()
              .orElseThrow()
              .hostname();
      String first = containers(host(name));

      host(name).docker("rm", "-f", first);

      assertThat(
              swarm.await(
                  view -> running(view, "m1") + running(view, "w1") == 1 && view.taskCount() == 2,
                  TIMEOUT))
          .isTrue();
      swarm.services().create(ServiceSpec.of("none", "swarm4j/no-such-image:1"));
      assertThat(
              swarm.await(
                  view ->
                      view.tasksOf(view.serviceNamed("none").id()).stream()
                          .anyMatch(task ->
                              task.state() == TaskState.REJECTED
                                  && task.status().err().contains("no-such-image")),
                  TIMEOUT))
          .isTrue();
    }
    assertThat(containers(HOSTS.host(0)) + containers(HOSTS.host(1))).isEmpty();
  }
}
