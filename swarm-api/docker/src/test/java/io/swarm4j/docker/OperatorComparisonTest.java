package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.EngineAction;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Polling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Does the same things at the engine to the tasks of Docker swarm mode and of Swarm4J, with and
 * without a health check. The tasks have the restart condition {@code on-failure}, and exit with 0
 * at their stop signal. docs/containers.md lists the differences.
 */
@Tag("integration")
@Timeout(400)
@Tag("engines")
class OperatorComparisonTest {
  // Docker swarm mode refuses an engine with live-restore.
  @RegisterExtension static final DockerHosts REFERENCE = DockerHosts.own(1);
  @RegisterExtension static final DockerHosts OURS = DockerHosts.own(1, "--live-restore");

  private static final List<String> SERVICES = List.of("plain", "checked");
  private static final String PROGRAM = "trap 'exit 0' TERM; nc -ll -p 80 -e echo hello & wait";
  private static final String CHECK = "test ! -e /tmp/sick";

  private Swarm swarm;

  private enum Outcome {
    KEPT,
    REPLACED,
    DOWN
  }

  /**
   * An orchestrator on its host, with a function that returns the container of a service's running
   * task, or an empty string.
   */
  private record Side(Host host, Function<String, String> running, Map<String, String> containers) {
    void awaitTasks() {
      for (String service : SERVICES) {
        Polling.until("a task of " + service, () -> !running.apply(service).isEmpty());
        containers.put(service, running.apply(service));
      }
    }

    void run(String command) {
      containers.forEach((service, id) ->
          host.shell(
              "docker -H "
                  + host.uri()
                  + " "
                  + command.replace("ID", id).replace("SERVICE", service)));
    }

    void expect(Outcome expected) {
      containers.forEach((service, id) ->
          Polling.until(
              service + " to be " + expected,
              () -> {
                String now = running.apply(service);
                return expected
                    == (now.isEmpty()
                        ? Outcome.DOWN
                        : now.equals(id) ? Outcome.KEPT : Outcome.REPLACED);
              }));
      if (expected == Outcome.KEPT) {
        // A replacement that comes late would follow the next few health checks.
        Polling.throughout(
            Duration.ofSeconds(3),
            "the tasks keep their containers",
            () ->
                SERVICES.stream()
                    .allMatch(each -> running.apply(each).equals(containers.get(each))));
      }
    }
  }

  private static String image(Host host) {
    return host.docker("image", "inspect", "-f", "{{.Id}}", "swarm4j/base");
  }

  private static Side swarmMode(Host host) {
    host.docker("swarm", "init", "--advertise-addr", host.address());
    for (String service : SERVICES) {
      List<String> words =
          new ArrayList<>(
              List.of(
                  "service create -d --no-resolve-image --restart-condition on-failure --restart-delay 0s --name"
                      .split(" ")));
      words.add(service);
      words.addAll(
          service.equals("checked")
              ? List.of("--health-cmd", CHECK, "--health-interval", "1s")
              : List.of());
      words.addAll(List.of(image(host), "sh", "-c", PROGRAM));
      host.docker(words.toArray(String[]::new));
    }
    return new Side(
        host,
        service ->
            host.shell(
                "export DOCKER_HOST="
                    + host.uri()
                    + "; docker service ps -q -f desired-state=running "
                    + service
                    + " | xargs -r docker inspect -f '{{if eq .Status.State \"running\"}}{{.Status.ContainerStatus.ContainerID}}{{end}}'"),
        new HashMap<>());
  }

  private Side swarm4j(Host host) {
    for (String service : SERVICES) {
      ServiceSpec spec = ServiceSpec.of(service, image(host));
      ContainerSpec container =
          spec.task()
              .container()
              .withCommand(List.of("sh", "-c", PROGRAM))
              .withHealth(
                  service.equals("checked")
                      ? new HealthCheck(
                          new Probe.Shell(CHECK), Duration.ofSeconds(1), null, 3, null, null)
                      : null);
      RestartPolicy restart =
          spec.task()
              .effectiveRestart()
              .withCondition(RestartCondition.ON_FAILURE)
              .withDelay(Duration.ZERO);
      swarm
          .services()
          .create(
              spec.withTask(spec.task().withContainer(container).withRestart(restart))
                  .withEndpoint(
                      EndpointSpec.publish(
                          PortSpec.ingress(8000 + SERVICES.indexOf(service), 80))));
    }
    return new Side(
        host,
        service ->
            swarm.services().tasks(service).stream()
                .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
                .map(task -> task.status().container().id())
                .findFirst()
                .orElse(""),
        new HashMap<>());
  }

  /** Waits until both published ports answer, or until both refuse connections. */
  private static void awaitPorts(String expected) {
    Host host = OURS.host(0);
    for (int port : List.of(8000, 8001)) {
      Polling.until(
          expected + " at port " + port,
          () ->
              host.shell("timeout 2 busybox nc " + host.address() + " " + port + " 2>&1; true")
                  .contains(expected));
    }
  }

  private static void replaceTasks(Side docker) {
    docker.run("service update -d --force --no-resolve-image SERVICE");
    docker.expect(Outcome.REPLACED);
    docker.awaitTasks();
  }

  @Test
  void nothingThatAnOperatorDoesAtTheEngineIsMoreHarmfulThanInSwarmMode() throws IOException {
    try (Swarm started =
        Swarm.builder()
            .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofSeconds(1)))
            .runtime(HostRuntimes.on(OURS.host(0)))
            .start()) {
      swarm = started;
      Side docker = swarmMode(REFERENCE.host(0));
      Side ours = swarm4j(OURS.host(0));
      List<Side> both = List.of(docker, ours);
      both.forEach(Side::awaitTasks);

      for (String command :
          List.of("commit ID", "export ID > /dev/null", "update --cpu-shares 512 ID", "pause ID")) {
        both.forEach(side -> side.run(command));
      }
      awaitPorts("refused");
      assertThat(swarm.doctor().check().toString()).contains("it is paused");
      both.forEach(side -> side.run("unpause ID"));
      awaitPorts("hello");
      both.forEach(side -> side.expect(Outcome.KEPT));

      both.forEach(side -> side.run("stop ID"));
      both.forEach(side -> side.expect(Outcome.DOWN));
      both.forEach(side -> side.run("start ID"));
      expectServiceOnlyInSwarm4j(docker, ours);

      both.forEach(side -> side.run("restart ID"));
      expectServiceOnlyInSwarm4j(docker, ours);

      both.forEach(side -> side.run("rename ID renamed-SERVICE"));
      Polling.until("the former names", () -> !ours.host().docker("ps").contains("renamed"));
      assertThat(docker.host().docker("ps")).contains("renamed");
      both.forEach(side -> side.expect(Outcome.KEPT));

      expectFailureAfterAPauseToBeNoticed(ours);

      REFERENCE.engine(docker.host(), EngineAction.STOP);
      REFERENCE.engine(docker.host(), EngineAction.START);
      assertThat(docker.host().docker("ps", "-q", "--no-trunc"))
          .doesNotContain(docker.containers().values());
      restartEngine(ours.host());
      awaitPorts("hello");
      ours.expect(Outcome.KEPT);
    }
  }

  private static void expectServiceOnlyInSwarm4j(Side docker, Side ours) {
    ours.expect(Outcome.REPLACED);
    ours.awaitTasks();
    awaitPorts("hello");
    assertThat(ours.host().docker("ps", "-q").lines()).hasSize(2);
    docker.expect(Outcome.DOWN);
    replaceTasks(docker);
  }

  private static void expectFailureAfterAPauseToBeNoticed(Side ours) {
    String id = ours.containers().get("checked");
    ours.host().docker("pause", id);
    ours.host()
        .shell(
            "touch /proc/"
                + ours.host().docker("inspect", "-f", "{{.State.Pid}}", id)
                + "/root/tmp/sick");
    ours.host().docker("unpause", id);
    Polling.until(
        "the end of the unhealthy task", () -> !ours.running().apply("checked").equals(id));
    ours.awaitTasks();
  }

  /** Stops the engine for longer than the managers wait for a silent node. */
  private void restartEngine(Host host) throws IOException {
    // The next engine needs the mounts of this one, or it could not run health checks.
    String script =
        """
        pid=$(cat "$0/dockerd.pid")
        mapfile -d '' command < /proc/$pid/cmdline
        mapfile -d '' variables < /proc/$pid/environ
        exec 3< /proc/$pid/ns/mnt 4< /proc/$pid/ns/uts 5< /proc/$pid/ns/net
        echo held; read -r _
        exec env -i "${variables[@]}" nsenter -m/dev/fd/3 -u/dev/fd/4 -n/dev/fd/5 "${command[@]}" >> "$0/log" 2>&1
        """;
    Process next =
        new ProcessBuilder("bash", "-c", script, host.socket().getParent().toString()).start();
    assertThat(next.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("held");
    OURS.engine(host, EngineAction.STOP);
    boolean wasDown =
        swarm.await(
            view -> view.nodes().get(0).status().state() == NodeState.DOWN, Duration.ofSeconds(8));
    next.getOutputStream().close();
    assertThat(wasDown).isFalse();
    assertThat(
            swarm.await(
                view -> view.nodes().get(0).status().state() == NodeState.READY,
                Duration.ofMinutes(1)))
        .isTrue();
  }
}
