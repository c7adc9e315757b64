package io.swarm4j.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.TaskStorage;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.archive.internal.TarReader;
import io.swarm4j.archive.internal.TarWriter;
import io.swarm4j.docker.DockerRuntimeContractTest;
import io.swarm4j.docker.TlsEngine;
import io.swarm4j.docker.internal.pod.TestPods;
import io.swarm4j.internal.runtime.ContainerRuntimes;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Mount;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.time.Time;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the runtime contract tests for the containers of tests, over TLS, and in the exhaustive
 * check over the socket. This class is in the contract's package in order to replace the tests
 * whose subject differs.
 */
@Tag("integration")
@Tag("engines")
class PodRuntimeContractTest extends RuntimeContract {
  @RegisterExtension static final TlsEngine ENGINE = new TlsEngine();

  private static ContainerRuntimes runtimes;

  @BeforeAll
  static void openSession() {
    runtimes =
        TestPods.open(
            Repetitions.of(ENGINE.overTls(), ENGINE.overSocket()),
            Duration.ofMinutes(1),
            ENGINE.helperImage());
  }

  @AfterAll
  static void closeSession() {
    if (runtimes != null) {
      runtimes.close();
    }
  }

  @Override
  protected Runtime open(Time time, Path dir, Map<String, HealthCallback> callbacks) {
    return runtimes.create(null, time, null);
  }

  @Override
  protected ContainerSpec program(TestProgram program, String... args) {
    return ContainerSpec.of("swarm4j/base")
        .withCommand(DockerRuntimeContractTest.command(program))
        .withArgs(List.of(args));
  }

  /** The task reports no process id, because the engine may be on another machine. */
  @Test
  @Override
  void runningTaskHasAnIdentityAndAProcess() throws Exception {
    ContainerStatus status = await(create(TestProgram.SLEEPER).start());

    assertThat(status.id()).isNotBlank();
    assertThat(status.pid()).isZero();
  }

  /** A test cannot register callbacks for its containers. */
  @Test
  @Override
  void callbackProbesAskTheEmbeddingProgram() throws Exception {
    assertThat(
            await(
                    ready(TestProgram.SLEEPER)
                        .probe(new Probe.Callback("good"), Duration.ofMinutes(1)))
                .output())
        .contains("no health callback is registered");
  }

  /**
   * A test cannot lower the size at which the log is rotated, so this checks the limit that the
   * engine was given. {@link DockerRuntimeContractTest} checks that the engine obeys such a limit.
   */
  @Test
  @Override
  void keptOutputIsBoundedAndTheLastOfItStays() throws Exception {
    String id = await(create(TestProgram.SLEEPER).start()).id();

    assertThat(ENGINE.host().docker("inspect", "-f", "{{json .HostConfig.LogConfig.Config}}", id))
        .contains("\"max-size\":\"10485760\"", "\"max-file\":\"3\"");
    assertThat(run(TestTask.of(program(TestProgram.FLOOD, "5000")))).hasSize(5000);
  }

  @Test
  void volumeOfTheSessionIsReadDuringAPauseAndReplacedAfterTheTask() throws Exception {
    VolumeStorage storage = VolumeStorage.Provider.of(runtime(), "", false).getFirst();
    VolumeStorage.Name volume = new VolumeStorage.Name("", null, "rows");
    ContainerSpec spec =
        program(TestProgram.SLEEPER).withMounts(List.of(Mount.volume("rows", "/data")));
    Container first = ready(TestTask.of(spec));
    TaskStorage files = (TaskStorage) first;
    TarEntry row = TarEntry.of("row", TarEntry.Kind.FILE, 0600, Instant.EPOCH).withSize(1);
    files.unpack("/data", sink -> sink.add(row, new ByteArrayInputStream(new byte[] {'a'})));
    ByteArrayOutputStream tar = new ByteArrayOutputStream();

    await(files.pause());
    TarWriter.write(storage.read(volume), tar);
    await(first.stop(Duration.ofSeconds(1)));
    VolumeStorage.Layout layout = storage.describe(volume).orElseThrow();
    storage.delete(volume);
    storage.create(volume, layout, new TarReader(new ByteArrayInputStream(tar.toByteArray())));

    List<String> rows = new ArrayList<>();
    ((TaskStorage) ready(TestTask.of(spec)))
        .read("/data/row")
        .forEach((_, content) -> rows.add(new String(content.readAllBytes(), UTF_8)));
    assertThat(rows).containsExactly("a");
  }
}
