package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Covers how a program waits for the end of its swarm, and how its own end closes the swarm. */
class ProgramEndTest {
  @TempDir Path data;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void awaitClosedReturnsAfterCloseAndAfterDetach(boolean detaches) throws Exception {
    try (Swarm swarm = Swarm.builder().dataDirectory(data).closeOnExit().start()) {
      FutureTask<Swarm> wait =
          new FutureTask<>(() -> {
            swarm.awaitClosed();
            return Swarm.builder().dataDirectory(data).start();
          });
      new Thread(wait).start();

      (detaches ? (Runnable) swarm::detach : (Runnable) swarm::close).run();

      wait.get(1, TimeUnit.MINUTES).close();
      swarm.awaitClosed();
    }
  }

  @Test
  void anInterruptEndsTheWaitAndLeavesTheSwarmRunning() {
    try (Swarm swarm = Swarm.builder().start()) {
      Thread.currentThread().interrupt();

      assertThatThrownBy(swarm::awaitClosed).isInstanceOf(InterruptedException.class);
      assertThat(swarm.services().list()).isEmpty();
    }
  }

  @Test
  void startRefusesBothHooksAndADetachWithoutADataDirectory() {
    assertThatThrownBy(Swarm.builder().dataDirectory(data).closeOnExit().detachOnExit()::start)
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("either closeOnExit()");
    assertThatThrownBy(Swarm.builder().detachOnExit()::start)
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("call dataDirectory");
  }

  @Test
  void theHookStopsTheTasksWhenMainReturns() throws Exception {
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Forgetful.class.getName())
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(new String(program.getInputStream().readAllBytes(), UTF_8))
          .contains("the task has stopped");
    } finally {
      program.destroyForcibly();
    }
  }

  @Test
  void aFailedCommandThrowsWithWhatItHasPrinted() {
    assertThat(new ExecResult(0, "rows\n", "a warning").outputOrThrow()).isEqualTo("rows\n");
    assertThatThrownBy(new ExecResult(2, "rows", "no table\n")::outputOrThrow)
        .isInstanceOf(SwarmException.class)
        .hasMessage("the command exited with code 2: no table");
    assertThatThrownBy(new ExecResult(1, "usage", "")::outputOrThrow)
        .hasMessageEndingWith("1: usage");
  }

  /** A program that does not close its swarm. */
  static final class Forgetful {
    public static void main(String[] args) {
      Swarm swarm =
          Swarm.builder()
              .network(false)
              .closeOnExit()
              .image(
                  "java",
                  task -> {
                    task.awaitStop();
                    System.out.println("the task has stopped");
                  })
              .start();
      swarm.services().apply(ServiceSpec.of("java", "java"));
      swarm.services().awaitConverged("java", Duration.ofMinutes(1));
    }
  }
}
