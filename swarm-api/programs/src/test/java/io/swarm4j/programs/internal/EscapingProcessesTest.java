package io.swarm4j.programs.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.stream.LogQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that faults reach child processes that have left their task's process group or session, or
 * have cleared their environment.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
@Tag("slow")
class EscapingProcessesTest {
  @ParameterizedTest
  @ValueSource(strings = {"setsid WORKER &", "setsid env -i WORKER &", "(setsid env -i WORKER &);"})
  void aWorkerStandsStillAndEndsWithItsTask(String start) throws IOException {
    Program program =
        Program.command(
            "sh",
            "-c",
            start.replace("WORKER", "/bin/sh -c 'echo $$; exec /bin/sleep 600'") + " sleep 600");
    withWorker(program, swarm -> swarm.faults().kill("db"));
    withWorker(program, swarm -> swarm.faults().powerOff("m1"));
    withWorker(program, Swarm::close);
  }

  private static void withWorker(Program program, Consumer<Swarm> end) throws IOException {
    try (Swarm swarm = Swarm.builder().faults(true).image("db", program).start()) {
      swarm.services().create(ServiceSpec.of("db", "db"));
      swarm.services().awaitConverged("db", Peers.LIMIT);
      String worker;
      try (var lines = swarm.services().logs("db", LogQuery.FOLLOW)) {
        worker = lines.next().text().strip();
      }

      try (var frozen = swarm.faults().freeze("db")) {
        assertThat(state(worker)).isIn("T", "D");
      }
      assertThat(state(worker)).isIn("S", "R", "D");
      end.accept(swarm);

      assertThat(state(worker)).isIn("Z", "X");
    }
  }

  private static String state(String pid) {
    try {
      return Files.readString(Path.of("/proc", pid, "stat")).split(" ", 4)[2];
    } catch (IOException gone) {
      return "X";
    }
  }
}
