package io.swarm4j.programs.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Convergence;
import io.swarm4j.Program;
import io.swarm4j.StackConvergence;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that waiting for a stack that cannot converge ends long before the timeout, and gives the
 * reason.
 */
@Tag("slow")
@Timeout(240)
class HopelessStacksTest {
  private static StackConvergence outcome(String file) {
    try (Swarm swarm =
        Swarm.builder()
            .publishOnLocalhost(true)
            .image("idle", Program.command("sleep", "600"))
            .image("daemon", Program.command("sh", "-c", "echo forking; setsid env -i sleep 600 &"))
            .image(
                "failing",
                Program.command("sh", "-c", "echo table payments_2024 is missing for $PW; exit 1")
                    .withEnv("PW", "Kq93TzLw5bV7"))
            .start()) {
      ComposeOptions options =
          ComposeOptions.builder("s").meaning(ComposeOptions.Meaning.COMPOSE).build();
      swarm.stacks().deploy(ComposeFile.read("compose.yml", file, options));
      return swarm.stacks().await("s", Duration.ofHours(1));
    }
  }

  @Test
  void allProblemsAreNamedTogether() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String file =
          """
          services:
            console: {image: console, restart: always}
            daemon: {image: daemon, restart: always}
            payments: {image: failing}
            app: {image: idle, depends_on: {payments: {condition: service_completed_successfully}}}
            web: {image: idle, ports: ["PORT:8080"]}
            kv: {image: idle, healthcheck: {test: "echo no pong | tr a-z A-Z; exit 1"}}
          """;
      StackConvergence outcome = outcome(file.replace("PORT", "" + taken.getLocalPort()));
      System.out.println(outcome);

      assertThat(outcome.toString())
          .contains("add a stand-in, or leave the service out", "standIns(stack)")
          .contains(
              "no such image: console",
              "gone into the background",
              "last lines of output were: forking")
          .contains("table payments_2024 is missing for (hidden", "it depends on s_payments")
          .contains(taken.getLocalPort() + " does not answer", "its health check says: NO PONG");
    }
  }

  @Test
  void aProgramThatKeepsCrashingWithNothingLeftToWaitForEndsTheWait() {
    // Without a health check, a program that needs over 300 ms to crash would count as running.
    String file = "services: {app: {image: failing, restart: always, healthcheck: {test: exit 1}}}";

    Convergence outcome = outcome(file).services().get("s_app");

    assertThat(outcome).isInstanceOf(Convergence.TimedOut.class).asString().contains("is missing");
  }

  @Test
  void anImageWithoutAProgramIsNotAnsweredWithAForcedUpdate() {
    assertThat(outcome("services: {console: {image: console}}").toString())
        .contains("register Java code or a Program for it")
        .doesNotContain("forced update");
  }
}
