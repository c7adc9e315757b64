package io.swarm4j.programs.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Faults;
import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.compose.ComposeOptions;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a fault warns when it has missed all or a part of its target. */
@Tag("slow")
class FaultWarningsTest {
  private static final int PORT = 7000;

  private final CompletableFuture<JvmTask> client = new CompletableFuture<>();
  private Swarm swarm;
  private Faults faults;

  @BeforeEach
  void start() {
    swarm =
        Swarm.builder()
            .workers(1)
            .faults(true)
            .image("native", Program.command("sleep", "600"))
            .image(
                "client",
                task -> {
                  client.complete(task);
                  task.awaitStop();
                })
            .image(
                "server",
                task -> {
                  task.serve(
                      PORT, caller -> caller.getInputStream().transferTo(caller.getOutputStream()));
                  task.awaitStop();
                },
                image -> image.expose(PORT))
            .start();
    faults = swarm.faults();
  }

  @AfterEach
  void close() {
    swarm.close();
  }

  private void deploy(String services) {
    swarm
        .stacks()
        .deployText(
            "services: {" + services + "}",
            ComposeOptions.builder("s").meaning(ComposeOptions.Meaning.COMPOSE).build());
    swarm.stacks().awaitConverged("s", Peers.LIMIT);
  }

  @Test
  void aPartitionWithoutTrafficWarnsEvenIfAnEarlierPartitionHadTraffic() throws Exception {
    deploy("client: {image: client}, db: {image: server}");
    try (var first = faults.between("client", "db").partition()) {
      assertThat(client.get(1, TimeUnit.MINUTES).reach("db", PORT)).isNotNull();
    }
    assertThat(faults.warnings()).isEmpty();

    faults.between("client", "db").partition().close();

    assertThat(faults.warnings()).singleElement().asString().contains("affected no connection");
  }

  private static void assertNoEcho(Socket socket) throws IOException {
    socket.setSoTimeout(300);
    socket.getOutputStream().write(7);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void aConnectionToAServiceMeetsItsFaultsButAConnectionToASlotDoesNot() throws IOException {
    deploy("db: {image: server}");
    try (Socket open = swarm.services().connect("s_db", PORT)) {
      open.getOutputStream().write(1);
      assertThat(open.getInputStream().read()).isEqualTo(1);

      try (var isolation = faults.isolation("db");
          Socket slot = swarm.services().connect("s_db.1", PORT)) {
        assertNoEcho(open);
        slot.getOutputStream().write(2);
        assertThat(slot.getInputStream().read()).isEqualTo(2);
      }

      open.setSoTimeout(0);
      assertThat(open.getInputStream().read()).isEqualTo(7);
    }
    assertThat(faults.warnings()).isEmpty();
  }

  @Test
  void aFreezeWarnsAboutATaskThatHasStartedMeanwhile() {
    deploy("db: {image: native}");
    faults.freeze("db").close();
    try (var freeze = faults.freeze("db")) {
      swarm.services().scale("s_db", 2);
      swarm.services().awaitConverged("s_db", Peers.LIMIT);
    }

    assertThat(faults.warnings())
        .singleElement()
        .asString()
        .contains("not paused a task of s_db.2");
  }

  @Test
  void aDiskLossWarnsAboutASlotThatIsDown() {
    deploy("db: {image: native, scale: 2, restart: always}");
    try (var down = faults.outage("db.2")) {
      faults.loseDisk("db");
    }

    assertThat(faults.warnings()).singleElement().asString().contains("has skipped [s_db.2]");
  }
}
