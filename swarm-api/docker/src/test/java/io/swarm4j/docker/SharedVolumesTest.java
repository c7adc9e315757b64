package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.internal.TaskLease;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.os.internal.MarkedProcesses;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Polling;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.Subprocess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(180)
class SharedVolumesTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  /** A volume plugin that has the volume "remote", and fails when it is asked to remove it. */
  private static final String PLUGIN =
      """
      #include <stdio.h>
      #include <string.h>
      #include <sys/socket.h>
      #include <sys/un.h>
      #include <unistd.h>
      int main() {
        struct sockaddr_un address = {AF_UNIX, "/run/docker/plugins/nas.sock"};
        int server = socket(AF_UNIX, SOCK_STREAM, 0);
        if (bind(server, (void *) &address, sizeof address) || listen(server, 8)) return 1;
        for (;;) {
          char request[4096] = {0};
          int client = accept(server, 0, 0);
          if (read(client, request, sizeof request - 1) > 0) {
            dprintf(client, "HTTP/1.0 200 OK\\n\\n%s", strstr(request, ".Remove")
                ? "{\\"Err\\":\\"the data is lost\\"}" : "{\\"Volume\\":{\\"Name\\":\\"remote\\"}}");
            shutdown(client, SHUT_WR);
            while (read(client, request, sizeof request) > 0) {}
          }
          close(client);
        }
      }
      """;

  private final DockerHosts.Host host = HOSTS.host(0);
  private final Loop clock = new VirtualTime(1).newLoop("agent");
  private final TaskLease lease =
      new TaskLease(clock, MonotonicTime.now(clock).plus(Duration.ofMinutes(5)));
  private DockerRuntime runtime = newRuntime();
  @TempDir Path folder;

  @AfterEach
  void close() {
    runtime.close();
  }

  private DockerRuntime newRuntime() {
    return DockerRuntime.builder(new RealTime(), "shares")
        .engine(EngineAddress.of(host.uri()))
        .pull(PullPolicy.NEVER)
        .build();
  }

  private Container prepare(Mount mount) {
    ContainerSpec spec =
        ContainerSpec.of("swarm4j/base")
            .withCommand(List.of("sleep", "600"))
            .withMounts(List.of(mount));
    Container container =
        runtime.create(
            TestTask.of(spec)
                .labels(Map.of(FenceLabels.SINGLE_WRITER, "/data", FenceLabels.USED, "/data"))
                .context());
    container.prepare().toCompletableFuture().join();
    ((TaskLease.Holder) container).runUnder(lease);
    return container;
  }

  private void assertRefused(Mount mount, String condition) {
    assertThatThrownBy(() -> prepare(mount).start().toCompletableFuture().join())
        .hasMessageContainingAll(condition, "mount the share");
  }

  @Test
  void aSingleWriterDoesNotStartWithoutTheShareThatItHasUsed() throws Exception {
    Files.createDirectory(folder.resolve("pgdata"));
    host.docker(
        "volume",
        "create",
        "-o",
        "type=none",
        "-o",
        "o=bind",
        "-o",
        "device=" + folder,
        "external");

    assertRefused(Mount.bind(folder.toString(), "/data"), "is empty");
    assertRefused(Mount.bind(folder + "/absent", "/data"), "cannot be read");
    assertRefused(
        Mount.volume("own", "/data")
            .withDriverOptions(Map.of("type", "none", "o", "bind", "device", folder.toString())),
        "is empty");
    assertRefused(Mount.volume("external", "/data"), "is empty");
    assertRefused(Mount.volume("absent", "/data"), "does not exist");
  }

  @Test
  void aSingleWriterIsCreatedAtItsStartAndStaysGuardedAfterAnAdoption() throws Exception {
    Files.createFile(folder.resolve("data"));
    Container first = prepare(Mount.bind(folder.toString(), "/data"));
    assertThat(host.docker("ps", "-aq")).isEmpty();
    first.start().toCompletableFuture().get();
    runtime.detach();

    runtime = newRuntime();
    Container adopted = runtime.recover().toCompletableFuture().get().get(0);
    expireSoon(adopted);

    assertThat(adopted.exit().toCompletableFuture().get().code()).isEqualTo(137);
  }

  @Test
  void aKilledWriterOfADiskEndsOnlyWhenItsEngineHasUnmountedTheDisk() throws Exception {
    Files.createFile(folder.resolve("data"));
    // The engine mounts and unmounts a tmpfs volume in the same way as a disk.
    Container onDisk =
        prepare(
            Mount.volume("disk", "/data")
                .withDriverOptions(Map.of("type", "tmpfs", "device", "tmpfs")));
    Container onFolder = prepare(Mount.bind(folder.toString(), "/data"));
    ProcessHandle writer =
        ProcessHandle.of(onDisk.start().toCompletableFuture().get().pid()).orElseThrow();
    onFolder.start().toCompletableFuture().get();

    HOSTS.engine(host, DockerHosts.EngineAction.FREEZE);
    try {
      expireSoon(onDisk);
      Polling.until("the kill", () -> !MarkedProcesses.isAlive(writer));
      expireSoon(onFolder);

      assertThat(onFolder.exit().toCompletableFuture().get().code()).isEqualTo(137);
      assertThat(onDisk.exit().toCompletableFuture()).isNotDone();
    } finally {
      HOSTS.engine(host, DockerHosts.EngineAction.THAW);
    }
    assertThat(onDisk.exit().toCompletableFuture().get().code()).isEqualTo(137);
  }

  private void expireSoon(Container container) {
    ((TaskLease.Holder) container)
        .runUnder(new TaskLease(clock, MonotonicTime.now(clock).plus(Duration.ofSeconds(1))));
  }

  @Test
  void aManagedPluginIsFoundAndKeepsItsVolume() throws Exception {
    Path program = Files.createDirectory(folder.resolve("rootfs")).resolve("nas");
    ProcessBuilder compiler =
        new ProcessBuilder("musl-gcc", "-static", "-xc", "-o", program.toString(), "-");
    assertThat(Subprocess.run(compiler, PLUGIN, Duration.ofMinutes(1)).exitCode()).isZero();
    Files.writeString(
        folder.resolve("config.json"),
        """
        {"entrypoint": ["/nas"], "interface": {"socket": "nas.sock", "types": ["docker.volumedriver/1.0"]}}
        """);
    host.docker("plugin", "create", "localhost/nas", folder.toString());
    try {
      host.docker("plugin", "enable", "localhost/nas");
      Polling.until(
          "the plugin",
          () ->
              runtime
                  .describe()
                  .plugins()
                  .contains(new NodeDescription.Plugin("Volume", "localhost/nas:latest")));

      runtime.deleteVolumes(null, "remote").toCompletableFuture().get();

      assertThat(host.docker("volume", "inspect", "remote")).contains("localhost/nas");
    } finally {
      host.docker("plugin", "rm", "-f", "localhost/nas");
    }
  }
}
