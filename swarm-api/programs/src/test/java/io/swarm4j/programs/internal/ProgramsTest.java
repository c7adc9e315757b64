package io.swarm4j.programs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.ServiceSpec;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the environment of programs apart from the network, and checks that programs leave nothing
 * behind.
 */
@Tag("slow")
class ProgramsTest {
  private static final String JAVA = JavaCommand.OWN_HOME.resolve("bin/java").toString();

  @TempDir Path folder;

  private static String handle(Swarm swarm, String service, int port) throws IOException {
    URI uri = swarm.services().uri(service, port);
    try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void aJarAndACommandRunSideBySideInTwoSwarmsWithTheSameNames() throws IOException {
    Path jar = Jars.listener(folder.resolve("a listener.jar"));
    Swarm.Builder builder =
        Swarm.builder()
            .image("jar", Program.jar(jar).withArgs("0.0.0.0", "7100", "jar"))
            .image(
                "command",
                Program.command(
                    JAVA,
                    "-jar",
                    "" + jar,
                    "${address}",
                    "${port}",
                    "${address}:${port}",
                    "jar:7100"));
    String file =
        """
        services:
          jar: {image: jar, ports: ["7100"]}
          command: {image: command, ports: ["7100"]}
        """;
    try (Swarm one = builder.start();
        Swarm other = builder.start()) {
      for (Swarm swarm : List.of(one, other)) {
        Peers.deploy(swarm, file);

        assertThat(handle(swarm, "s_jar", 7100)).isEqualTo("jar");
        assertThat(handle(swarm, "s_command", 7100)).matches("127[.\\d]+:\\d+ 127[.\\d]+:\\d+");
      }
      assertThat(one.services().uri("s_jar", 7100))
          .isNotEqualTo(other.services().uri("s_jar", 7100));
    }
  }

  @Test
  void pathsOfAContainerLeadToSecretsConfigsAndVolumes() throws IOException {
    String file =
        """
        services:
          app:
            image: peer
            ports: ["7080"]
            command: [/run/secrets/token, /etc/app.conf, /data/notes, "$${SWARM_VOLUMES_DIR}/s_data/notes"]
            secrets: [token]
            configs: [{source: settings, target: /etc/app.conf}]
            volumes: ["data:/data"]
        secrets:
          token: {file: FOLDER/token}
        configs:
          settings: {file: FOLDER/settings}
        volumes:
          data: {}
        """;
    Files.writeString(folder.resolve("token"), "a secret");
    Files.writeString(folder.resolve("settings"), "a config");
    try (Swarm swarm = Swarm.builder().image("peer", Peers.PROGRAM).start()) {
      Peers.deploy(swarm, file.replace("FOLDER", "" + folder));
      Peers.ask(swarm, "app", "write,2,kept");

      assertThat(Stream.of(0, 1, 2, 3).map(argument -> Peers.ask(swarm, "app", "read," + argument)))
          .containsExactly("a secret", "a config", "kept", "kept");
    }
  }

  @Test
  void registeringAnImageNameTwiceIsRefused() {
    Swarm.Builder builder = Swarm.builder().image("web", Program.command("true"));

    assertThatThrownBy(() -> builder.image("web:latest", Program.command("false")))
        .isInstanceOf(InvalidSpecException.class);
    assertThatThrownBy(() -> builder.image("web", task -> {}).start())
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("web");
  }

  @Test
  void aSwarmThatIsClosedLeavesNoProcessAndNoFolder() throws Exception {
    leavesNothing(owner -> owner.getOutputStream().close());
  }

  @Test
  void programsEndWithAJvmThatIsKilledAlsoIfTheyAreFrozen() throws Exception {
    leavesNothing(Process::destroyForcibly);
  }

  private interface End {
    void of(Process owner) throws IOException;
  }

  private void leavesNothing(End end) throws Exception {
    Path temporary = Files.createDirectory(folder.resolve("tmp"));
    Process owner =
        new ProcessBuilder(
                JAVA,
                "-XX:TieredStopAtLevel=1",
                "-XX:+PerfDisableSharedMem",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                Owner.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (BufferedReader output = owner.inputReader(UTF_8)) {
      assertThat(output.lines().anyMatch("ready"::equals)).isTrue();
      List<ProcessHandle> processes = owner.descendants().toList();
      assertThat(processes).as("two tasks and their guard").hasSize(3);
      assertThat(temporary).isNotEmptyDirectory();

      end.of(owner);

      assertThat(owner.waitFor(1, TimeUnit.MINUTES)).isTrue();
      processes.forEach(
          process -> assertThat(process.onExit()).succeedsWithin(Duration.ofMinutes(1)));
      assertThat(temporary).isEmptyDirectory();
    } finally {
      owner.destroyForcibly();
    }
  }

  /** A program that runs two tasks, one of them frozen, until its standard input is closed. */
  static final class Owner {
    private Owner() {}

    public static void main(String[] args) throws IOException {
      Swarm swarm = Swarm.builder().image("sleep", Program.command("sleep", "600")).start();
      swarm.services().create(ServiceSpec.of("idle", "sleep").withReplicas(2));
      swarm.services().awaitConverged("idle", Peers.LIMIT);
      swarm.tasks().signal("idle.1", "STOP").toCompletableFuture().join();
      System.out.println("ready");
      System.in.readAllBytes();
      swarm.close(Duration.ofMillis(100));
    }
  }
}
