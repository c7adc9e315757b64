package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Reason;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that a full disk on the engine is reported, and that tasks run again once space is freed.
 */
@Tag("integration")
@Timeout(180)
class FullDiskTest {
  @RegisterExtension
  @Order(1)
  static final SmallDisk DISK = new SmallDisk();

  @RegisterExtension
  @Order(2)
  static final DockerHosts HOSTS = DockerHosts.own(1, "--data-root", DISK.folder.toString());

  /**
   * Mounts a 40 MB tmpfs before the engine starts, and unmounts it after the engine has stopped.
   */
  static final class SmallDisk implements BeforeAllCallback, AfterAllCallback {
    final Path folder =
        Path.of(
            System.getProperty("java.io.tmpdir"), "swarm4j-disk-" + ProcessHandle.current().pid());

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
      // Mounting needs root. Without root, HOSTS skips the tests.
      if (Files.isWritable(Path.of("/proc/sys/kernel/hostname"))) {
        Files.createDirectory(folder);
        DockerHosts.run(
            List.of("mount", "-t", "tmpfs", "-o", "size=40m", "swarm4j", folder.toString()));
      }
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
      if (Files.exists(folder)) {
        // The lazy unmount completes once the engine has exited.
        DockerHosts.run(List.of("umount", "-l", folder.toString()));
        Files.delete(folder);
      }
    }
  }

  private static void await(CompletionStage<?> stage) throws Exception {
    stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private static Path fill() throws IOException {
    Path file = DISK.folder.resolve("fill");
    try (OutputStream out = Files.newOutputStream(file)) {
      byte[] block = new byte[1 << 16];
      while (true) {
        out.write(block);
      }
    } catch (IOException full) {
      return file;
    }
  }

  @Test
  void fullDiskIsTheReasonAndLeavesNothing() throws Exception {
    Host host = HOSTS.host(0);
    try (DockerRuntime runtime =
        DockerRuntime.builder(new RealTime(), "disk-test")
            .engine(EngineAddress.of(host.uri()))
            .build()) {
      Path file = fill();
      Container refused =
          runtime.create(TestTask.of(ContainerSpec.of("swarm4j/customer")).context());

      Throwable failure = catchThrowable(() -> await(refused.start()));

      assertThat(failure).hasCauseInstanceOf(TaskFailure.class);
      assertThat(((TaskFailure) failure.getCause()).reason())
          .isInstanceOfSatisfying(
              Reason.StartFailed.class,
              reason -> assertThat(reason.detail()).contains("no space left on device"));
      await(refused.remove());
      Files.delete(file);
      assertThat(host.docker("ps", "-aq")).isEmpty();
      await(runtime.create(TestTask.of(ContainerSpec.of("swarm4j/customer")).context()).start());
    }
    assertThat(host.docker("ps", "-aq")).isEmpty();
  }

  @Test
  void volumeThatDoesNotFitFailsWithTheEnginesErrorAndCanBeDeleted() throws IOException {
    Host host = HOSTS.host(0);
    try (DockerRuntime runtime =
        DockerRuntime.builder(new RealTime(), "disk-test")
            .engine(EngineAddress.of(host.uri()))
            .build()) {
      VolumeStorage storage = VolumeStorage.Provider.of(runtime, "", false).getFirst();
      VolumeStorage.Name name = new VolumeStorage.Name("", null, "large");
      byte[] content = new byte[64 << 20];
      TarEntry file =
          TarEntry.of("file", TarEntry.Kind.FILE, 0644, Instant.EPOCH).withSize(content.length);

      assertThatThrownBy(() ->
              storage.create(
                  name,
                  new VolumeStorage.Layout(Map.of(), List.of(), ""),
                  sink -> sink.add(file, new ByteArrayInputStream(content))))
          .hasMessageContaining("no space left on device");
      storage.delete(name);
    }
    assertThat(host.docker("volume", "ls", "-q")).isEmpty();
  }
}
