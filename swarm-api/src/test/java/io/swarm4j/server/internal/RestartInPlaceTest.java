package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.server.Main;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code swarm4j restart} on a manager and a worker with the kernel's data plane. */
@Tag("integration")
@Timeout(value = 420, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RestartInPlaceTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(2);

  @TempDir Path home;
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void endNodes() {
    for (Host host : HOSTS.all()) {
      try {
        String pid =
            RestartSocket.ask(socket(host), Map.of("action", "status"), Duration.ofSeconds(30))
                .getProperty("pid");
        ProcessHandle node = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
        node.destroy();
        node.onExit().join();
      } catch (IOException notRunning) {
        // The test has failed while this node had no process.
      }
    }
    started.forEach(Process::destroyForcibly);
  }

  @Test
  void containersAndAnOpenConnectionOutlastRestartsAndAVersionThatFailsToStart() throws Exception {
    InstalledNodeTest.installIn(home);
    Host manager = HOSTS.host(0);
    Host worker = HOSTS.host(1);
    startNode(manager, "--init");
    startNode(
        worker, "--join " + cli("swarm join-token -q worker") + " " + manager.address() + ":2377");
    // The managers would give up an unannounced node after three seconds, long before it is back.
    cli("swarm update --dispatcher-heartbeat 1s");
    String image = worker.docker("inspect", "-f", "{{.Id}}", "swarm4j/base");
    cli(
        "service create -q --no-resolve-image --stop-grace-period 1s --name echo -p 7000:7"
            + (" --constraint node.role==worker " + image + " nc -ll -p 7 -e cat"));
    String containers = worker.docker("ps", "-q");
    String tasks = cli("service ps -q echo");
    Process client = connect(manager);
    assertEchoes(client);

    for (Host host : List.of(worker, manager)) {
      assertThat(restart(host, launcher()))
          .contains("keep running", "is ready")
          .endsWith("status 0");
      assertEchoes(client);
    }
    // The check finds that the port of this version is in use.
    started.add(on(worker, "exec busybox nc -ll -p 9323 -e true").start());
    Path failing = home.resolve("failing");
    Files.writeString(
        failing, "#!/bin/sh\nexec " + launcher() + " \"$@\" --monitor 127.0.0.1:9323");
    assertThat(failing.toFile().setExecutable(true)).isTrue();
    assertThat(restart(worker, failing))
        .contains("keeps running as before", "'monitor' cannot listen")
        .endsWith("status 1");

    // This version passes the check, and fails only after it has taken over the containers.
    Files.writeString(
        failing,
        """
        #!/bin/sh
        case "$*" in *--check-restart) exit;; esac
        rm %s/h2/restart-deadline
        exec %s "$@" --monitor 127.0.0.1:9323
        """
            .formatted(home, launcher()));
    assertThat(restart(worker, failing))
        .contains("has ended during its start", "containers keep running")
        .endsWith("status 1");
    assertEchoes(client);
    assertEchoes(connect(worker));
    assertThat(home.resolve("h2.log")).content().contains("the node could not start");
    assertThat(cli("node inspect -f {{.Status.Message}} h2")).contains("restarting");
    startNode(worker, "");

    assertEchoes(client);
    assertThat(worker.docker("ps", "-q")).isEqualTo(containers);
    assertThat(cli("service ps -q echo")).isEqualTo(tasks);
  }

  private Path launcher() {
    return home.resolve("bin/swarm4j");
  }

  private Path socket(Host host) {
    return home.resolve(host.name() + ".sock");
  }

  private String cli(String command) {
    return DockerHosts.run(
        List.of(("docker -H unix://" + socket(HOSTS.host(0)) + " " + command).split(" ")));
  }

  private ProcessBuilder on(Host host, String command) {
    ProcessBuilder builder =
        new ProcessBuilder("nsenter", "--net=" + host.network(), "sh", "-c", command);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder
        .environment()
        .put("SWARM_JAVA_OPTS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
    return builder.redirectErrorStream(true);
  }

  private void startNode(Host host, String entry) throws IOException {
    String command =
        "exec %s node %s --name %s --advertise %s --data %s --engine %s --docker-host %s --data-plane kernel"
            .formatted(
                launcher(),
                entry,
                host.name(),
                host.address(),
                home.resolve(host.name()),
                socket(host),
                host.uri());
    Path log = home.resolve(host.name() + ".log");
    Process node =
        on(host, command).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
    started.add(node);
    host.shell(
        "until [ \"$(curl -s --unix-socket %s http://localhost/swarm4j/doctor)\" = ok ]; do kill -0 %s || exit 1; sleep 0.2; done"
            .formatted(socket(host), node.pid()));
  }

  /**
   * Runs the command of this build in the name of a launcher, and returns its output and status.
   */
  private String restart(Host host, Path launcher) throws Exception {
    ProcessBuilder command =
        on(
            host,
            "\"$JAVA_HOME/bin/java\" $SWARM_JAVA_OPTS -cp %s %s restart --engine %s; echo status $?"
                .formatted(home.resolve("lib/swarm4j.jar"), Main.class.getName(), socket(host)));
    command.environment().put("SWARM4J_LAUNCHER", launcher.toString());
    Process process = command.start();
    started.add(process);
    return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
  }

  /** Connects to the published port of a host from the other host. */
  private Process connect(Host to) throws IOException {
    Host from = HOSTS.host(to.equals(HOSTS.host(0)) ? 1 : 0);
    Process client = on(from, "exec busybox nc " + to.address() + " 7000").start();
    started.add(client);
    return client;
  }

  private static void assertEchoes(Process client) throws IOException {
    Writer requests = client.outputWriter(UTF_8);
    requests.write("hello\n");
    requests.flush();
    BufferedReader answers = client.inputReader(UTF_8);
    assertThat(answers.readLine()).isEqualTo("hello");
  }
}
