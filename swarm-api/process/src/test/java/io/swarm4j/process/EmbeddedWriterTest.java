package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.TestJvm;
import io.swarm4j.time.internal.Times;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Freezes and kills an application that runs a host process as a single writer, in a locale with
 * other digits. Each writer takes a file lock and records its token, so the kernel reveals an
 * overlap.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Timeout(180)
class EmbeddedWriterTest {
  private static final String WRITER =
      """
      cd "$0" && exec 9> lock
      flock -n 9 || echo overlap >> tokens
      echo "$SWARM_FENCING_TOKEN" >> tokens
      exec sleep 300
      """;

  @TempDir Path dir;
  private final List<Process> applications = new ArrayList<>();

  @AfterEach
  void closeApplications() throws Exception {
    for (Process application : applications) {
      if (application.isAlive()) {
        signal(application, "CONT");
        application.getOutputStream().close();
        application.waitFor();
      }
    }
  }

  private Process start(String... options) throws IOException {
    Process application =
        TestJvm.of(Application.class)
            .options("-Duser.language=ar", "-Duser.country=EG")
            .options(options)
            .arguments(dir.toString())
            .process()
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("log").toFile())
            .start();
    applications.add(application);
    return application;
  }

  private static void signal(Process process, String name) throws Exception {
    new ProcessBuilder("sh", "-c", "kill -s " + name + " " + process.pid()).start().waitFor();
  }

  private List<String> tokens() throws IOException {
    Path file = dir.resolve("tokens");
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  private void awaitWriters(Process application, int count) throws Exception {
    while (tokens().size() < count) {
      assertThat(application.isAlive()).as("the application runs").isTrue();
      Times.sleep(50);
    }
    assertThat(tokens()).doesNotContain("overlap").doesNotHaveDuplicates();
    assertThat(tokens().stream().map(Long::valueOf).toList()).isSorted();
  }

  @Test
  void theWriterOfAFrozenApplicationIsKilledAndLaterStartsWithAHigherToken() throws Exception {
    Process application = start("-Dfailover=true");
    awaitWriters(application, 1);

    signal(application, "STOP");
    Process lock =
        new ProcessBuilder("flock", "-w", "60", dir.resolve("lock").toString(), "true").start();
    assertThat(lock.waitFor()).as("the writer has released its lock").isZero();
    int before = tokens().size();
    signal(application, "CONT");

    awaitWriters(application, before + 1);
  }

  @Test
  void aRestartedApplicationEndsTheSurvivingWriterBeforeItStartsTheNext() throws Exception {
    Process first = start();
    awaitWriters(first, 1);

    first.destroyForcibly().waitFor();
    int before = tokens().size();

    awaitWriters(start(), before + 1);
  }

  /** Runs the swarm until the standard input is closed. */
  static final class Application {
    private Application() {}

    public static void main(String[] args) throws IOException {
      String share = args[0];
      Swarm.Builder builder =
          Swarm.builder()
              .workers(1)
              .network(false)
              .dataDirectory(Path.of(share, "swarm"))
              .runtime((node, time, loop) ->
                  ProcessRuntime.builder(time, Path.of(share, node.name())).build());
      if (Boolean.getBoolean("failover")) {
        builder.cluster(ClusterSpec.DEFAULT.withFailover(Duration.ofSeconds(5)));
      }
      try (Swarm swarm = builder.start()) {
        if (swarm.services().list().isEmpty()) {
          ServiceSpec db =
              ServiceSpec.of("db", "process")
                  .withMount(Mount.bind(share, share))
                  .withLabel("swarm4j.storage.single-writer", share);
          var container = db.task().container().withCommand(List.of("sh", "-c", WRITER, share));
          swarm.services().create(db.withTask(db.task().withContainer(container)));
        }
        var _ = System.in.read();
      }
    }
  }
}
