package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.docker.internal.kernel.KernelNetworking;
import io.swarm4j.docker.internal.server.MemoryFolder;
import io.swarm4j.docker.internal.server.ResolverFile;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MountBuilder;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.TaskId;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a task's files and networks are removed with the task, and not earlier. */
@Tag("integration")
@Timeout(120)
class TaskCleanupTest {
  private static final String OWNER = "cleanup-test";
  private static final ContainerSpec SLEEPER =
      ContainerSpec.of("swarm4j/base").withCommand(List.of("sleep", "1000"));

  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(2);

  private final Host host = HOSTS.host(0);

  private static DockerRuntime.Builder on(Host host) {
    return DockerRuntime.builder(new RealTime(), OWNER).engine(EngineAddress.of(host.uri()));
  }

  private static TaskContext task(ContainerSpec spec, String secret) {
    return TestTask.of(spec)
        .file(new PayloadVersion(true, "pass", 1), Payload.of(secret))
        .context();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private Path secretOf(TaskContext task) {
    String id = host.docker("ps", "-aq", "--filter", "name=" + task.task().id());
    return Path.of(host.docker("inspect", "-f", "{{(index .Mounts 0).Source}}", id));
  }

  @Test
  void nodeOfTheSameNameOnAnotherEngineLeavesTheSecretsAlone() throws Exception {
    TaskContext task = task(SLEEPER, "x");
    Path secret;
    try (DockerRuntime first = on(host).build()) {
      await(first.create(task).prepare());
      secret = secretOf(task);

      try (DockerRuntime second = on(HOSTS.host(1)).build()) {
        await(second.recover());
      }

      assertThat(secret).hasContent("x");
    }
    assertThat(secret.getParent().getParent()).doesNotExist();
  }

  /** If the file disappears in the middle of a start, Docker runs the container without it. */
  @Test
  void nodeOfTheSameNameOnAnotherEngineLeavesTheResolverFileAlone() throws Exception {
    NetworkEndpoint endpoint =
        new NetworkEndpoint(OWNER, Ip.parse("10.0.77.2"), null, List.of(), null);
    Attachments overlay =
        new Attachments(OWNER, List.of(endpoint), List.of("10.0.77.1"), Map.of(), List.of());
    host.docker("network", "create", "--subnet", "10.0.77.0/24", OWNER);
    try (DockerRuntime first = on(host).networking(task -> overlay).build()) {
      Container container = first.create(TestTask.of(SLEEPER).context());
      await(container.prepare());

      try (DockerRuntime second = on(HOSTS.host(1)).build()) {
        await(second.recover());
      }

      String id = await(container.start()).id();
      assertThat(host.docker("exec", id, "cat", ResolverFile.PATH))
          .startsWith("nameserver 10.0.77.1");
    } finally {
      host.docker("network", "rm", OWNER);
    }
  }

  @Test
  void taskOfTheFormerReleaseKeepsItsFilesInTheSharedFolder() throws Exception {
    TaskContext task = task(SLEEPER, "new");
    String id = task.task().id().toString();
    Path shared = MemoryFolder.of("docker", OWNER);
    Path file = Files.createDirectories(shared.resolve(id)).resolve("%2Frun%2Fsecrets%2Fpass");
    Files.writeString(file, "old");
    Path ofAnotherNode = Files.createDirectories(shared.resolve("other"));
    host.docker(
        ("run -d --name web.1.%1$s -l io.swarm4j.owner=%2$s -l io.swarm4j.task=%1$s"
                + " -v %3$s:/run/secrets/pass:ro swarm4j/base sleep 1000")
            .replace("%1$s", id)
            .replace("%2$s", OWNER)
            .replace("%3$s", file.toString())
            .split(" "));

    try (DockerRuntime runtime = on(host).build()) {
      Container adopted = await(runtime.recover()).get(0);
      await(adopted.replaceFiles(task.files()));

      assertThat(host.docker("exec", "web.1." + id, "cat", "/run/secrets/pass")).isEqualTo("new");
      assertThat(ofAnotherNode).exists();
      Files.delete(ofAnotherNode);
      await(adopted.remove());
      assertThat(shared).doesNotExist();
    }
  }

  @Test
  void networksThatCannotBeLeftDoNotKeepTheTask() throws Exception {
    ContainerNetworking broken =
        new ContainerNetworking() {
          @Override
          public Attachments attach(TaskContext task) {
            return Attachments.on("none");
          }

          @Override
          public void detach(TaskId task) {
            throw new IllegalStateException("broken");
          }
        };
    TaskContext task = task(SLEEPER, "x");
    try (DockerRuntime runtime = on(host).networking(broken).build()) {
      Container container = runtime.create(task);
      await(container.prepare());
      Path secret = secretOf(task);

      await(container.remove());

      assertThat(secret.getParent()).doesNotExist();
      assertThat(runtime.managed().tasks()).isEmpty();
    }
  }

  @Test
  void taskThatIsRefusedLeavesNoSecret() throws Exception {
    Mount missing =
        MountBuilder.builder().type(Mount.MountType.BIND).source("/no/such").target("/x").build();
    TaskContext good = task(SLEEPER, "x");
    TaskContext bad = task(SLEEPER.withMounts(List.of(missing)), "y");
    try (DockerRuntime runtime = on(host).build()) {
      await(runtime.create(good).prepare());

      assertThatThrownBy(() -> await(runtime.create(bad).prepare())).hasMessageContaining("/no/");

      assertThat(secretOf(good).getParent().getParent().toFile().list())
          .containsExactly(good.task().id().toString());
    }
  }

  @Test
  void leftoverNetworkIsRemovedAtStartupUnlessAContainerUsesIt() throws Exception {
    for (String name : List.of("swarm4j-left", "swarm4j-used")) {
      host.docker("network", "create", "--label", "io.swarm4j=network", name);
    }
    host.docker("create", "--name", "stopped", "--network", "swarm4j-used", "swarm4j/base", "true");

    try (DockerRuntime runtime =
        on(host).networkingBy(engine -> new KernelNetworking(engine, () -> {})).build()) {
      await(runtime.recover());

      assertThat(host.docker("network", "ls", "-f", "name=swarm4j-", "--format", "{{.Name}}"))
          .isEqualTo("swarm4j-used");
    } finally {
      host.docker("rm", "stopped");
      host.docker("network", "prune", "-f");
    }
  }
}
