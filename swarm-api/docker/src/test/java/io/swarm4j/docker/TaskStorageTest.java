package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Container.HealthListener;
import io.swarm4j.agent.internal.TaskStorage;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.Reason;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Polling;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the transfer of a task's files, and the pause of a task, on a server's runtime. */
@Tag("integration")
@Timeout(120)
class TaskStorageTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  private static final ContainerSpec SLEEPER =
      ContainerSpec.of("swarm4j/base")
          .withCommand(
              List.of(
                  "sh", "-c", "trap 'exit 7' TERM; touch /ready; while true; do sleep 0.1; done"));

  private final DockerHosts.Host host = HOSTS.host(0);
  private DockerRuntime runtime = newRuntime();

  @AfterEach
  void close() {
    runtime.close();
  }

  private DockerRuntime newRuntime() {
    return DockerRuntime.builder(new RealTime(), "task-storage")
        .engine(EngineAddress.of(host.uri()))
        .pull(PullPolicy.NEVER)
        .build();
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private Container start(ContainerSpec spec) {
    Container task = runtime.create(TestTask.of(spec).context());
    run(task, "until [ -e /ready ]; do sleep 0.02; done");
    return task;
  }

  private static TaskStorage files(Container task) {
    return (TaskStorage) task;
  }

  private String run(Container task, String line) {
    return host.docker("exec", await(task.start()).id(), "sh", "-c", line).strip();
  }

  private String state(Container task) {
    return host.docker("inspect", "-f", "{{.State.Status}}", await(task.start()).id()).strip();
  }

  private static List<String> paths(Archive archive) throws IOException {
    List<String> paths = new ArrayList<>();
    archive.forEach((entry, _) -> paths.add(entry.path()));
    return paths;
  }

  private static Archive zeros(String path, int size) {
    return sink ->
        sink.add(
            TarEntry.of(path, TarEntry.Kind.FILE, 0640, Instant.EPOCH).withUid(70).withSize(size),
            new ByteArrayInputStream(new byte[size]));
  }

  @Test
  void filesAreWrittenWithTheirOwnersAndNamedAsDockerCpNamesThem() throws IOException {
    Container task = start(SLEEPER);

    files(task).unpack("/", zeros("a/b/c", 3));

    assertThat(run(task, "stat -c '%u %a %s' /a/b/c")).isEqualTo("70 640 3");
    assertThat(paths(files(task).read("/a/b/c"))).containsExactly("c");
    assertThat(paths(files(task).read("/a/b"))).containsExactly("b", "b/c");
    assertThat(paths(files(task).read("/a/b/."))).containsExactly("", "c");
    assertThat(paths(files(task).read("/"))).startsWith("").contains("a/b/c");
    assertThatThrownBy(() -> paths(files(task).read("/none")))
        .isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> files(task).unpack("/none", zeros("a", 1 << 22)))
        .isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void errorOfTheEngineIsReportedAlthoughItEndsTheUploadEarly() {
    Container task = start(SLEEPER);

    assertThatThrownBy(() -> files(task).unpack("/ready", zeros("a", 1 << 24)))
        .hasMessageMatching("(?is)the container engine reports: .*(directory).*");
  }

  /** Begins to read a large file on a new thread, which then blocks until it is interrupted. */
  private Thread stalledReader(Container task) throws InterruptedException {
    run(task, "head -c 20000000 /dev/zero > /large");
    CountDownLatch reading = new CountDownLatch(1);
    Thread reader =
        Thread.ofPlatform()
            .start(
                new FutureTask<>(() -> {
                  files(task)
                      .read("/large")
                      .forEach((_, content) -> {
                        reading.countDown();
                        while (!Thread.currentThread().isInterrupted()) {
                          LockSupport.park();
                        }
                        content.transferTo(OutputStream.nullOutputStream());
                      });
                  return true;
                }));
    reading.await();
    return reader;
  }

  @Test
  void stalledReaderNeitherFailsAProbeNorKeepsATaskFromStopping() throws InterruptedException {
    Container task = start(SLEEPER);
    HealthCheck.Probe probe = new HealthCheck.Probe.Shell("true");
    assertThat(await(task.probe(probe, Duration.ofSeconds(30))).healthy()).isTrue();
    Thread reader = stalledReader(task);

    assertThat(await(task.probe(probe, Duration.ofSeconds(30))).healthy()).isTrue();
    await(task.stop(Duration.ofMinutes(5)));

    assertThat(await(task.exit()).code()).isEqualTo(7);
    reader.interrupt();
  }

  @Test
  void interruptOfAReaderReleasesTheContainer() throws InterruptedException {
    Container task = start(SLEEPER);

    stalledReader(task).interrupt();

    assertThat(state(task)).isEqualTo("running");
  }

  @Test
  void pausedTaskStopsInGoodOrder() {
    Container task = start(SLEEPER);
    await(files(task).pause());
    assertThat(state(task)).isEqualTo("paused");

    await(task.stop(Duration.ofMinutes(5)));

    assertThat(await(task.exit()).code()).isEqualTo(7);
    await(files(task).resume());
  }

  @Test
  void nextProcessResumesOnlyTheTasksThatTheNodeHasPaused() {
    // Without its notes, which it does not find on Podman, the node resumes every task.
    boolean hasNotes = !host.docker("version").contains("Podman");
    Container byNode = start(SLEEPER);
    Container byOperator = start(SLEEPER);
    host.docker("pause", await(byOperator.start()).id());
    await(files(byOperator).pause());
    await(files(byOperator).resume());
    await(files(byNode).pause());

    runtime.detach();
    runtime = newRuntime();
    assertThat(await(runtime.recover())).hasSize(2);

    Polling.until("the end of the pause", () -> state(byNode).equals("running"));
    if (hasNotes) {
      assertThat(state(byOperator)).isEqualTo("paused");
    }
  }

  @Test
  void pauseDoesNotCountAsAFailedHealthCheck() throws Exception {
    HealthCheck check =
        new HealthCheck(
            new HealthCheck.Probe.Shell("sleep 0.2; echo >> /probes"),
            Duration.ofMillis(100),
            Duration.ofSeconds(20),
            1,
            null,
            null);
    Container task = start(SLEEPER.withHealth(check));
    List<Reason.Unhealthy> failures = new CopyOnWriteArrayList<>();
    HealthListener listener =
        new HealthListener() {
          @Override
          public void healthy() {}

          @Override
          public void unhealthy(Reason.Unhealthy reason) {
            failures.add(reason);
          }
        };
    try (AutoCloseable _ = task.followHealth(check, listener).orElse(null)) {
      await(files(task).pause());
      await(files(task).resume());
      if (!host.docker("version").contains("Podman")) {
        run(task, "rm -f /probes; until [ \"$(cat /probes | wc -l)\" -ge 3 ]; do sleep 0.05; done");
      }
    }

    assertThat(failures).isEmpty();
  }
}
