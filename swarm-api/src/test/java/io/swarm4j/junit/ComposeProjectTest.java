package io.swarm4j.junit;

import static io.swarm4j.junit.SwarmTest.Kind.IN_JVM;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Faults;
import io.swarm4j.Program;
import io.swarm4j.StandIn;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.junit.SwarmTest.Image;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.Extension;

/**
 * Runs an unmodified Docker Compose file, with one service that a {@link StandIn} replaces and one
 * service that has a build section.
 */
@Tag("slow")
@ExtendWith(ComposeProjectTest.FreePort.class)
@SwarmTest(
    kind = IN_JVM,
    stack = "shop/compose.yml",
    awaitSeconds = 300,
    images = @Image(name = "app", main = ComposeProjectTest.App.class))
class ComposeProjectTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Chooses free ports for the compose file's variables before the file is read. */
  static final class FreePort implements Extension {
    FreePort() {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
          ServerSocket debug = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        System.setProperty("SHOP_PORT", "" + socket.getLocalPort());
        System.setProperty("SHOP_DEBUG_PORT", "" + debug.getLocalPort());
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  /** The stand-in for the store's image, which is registered in {@code META-INF/services}. */
  public static final class Stores implements StandIn {
    @Override
    public Optional<Program> programFor(String repository, String tag) {
      if (repository.equals("example/absent")) {
        throw new UnavailableException("it is not installed: run `apt install absent`");
      }
      Program ask = Program.main(Ask.class).withJvmOptions("-Xmx32m", "-XX:TieredStopAtLevel=1");
      return repository.equals("example/store")
          ? Optional.of(
              Program.main(Store.class)
                  .withJvmOptions("-Xmx32m")
                  .withArgs(tag)
                  .withPorts(7071)
                  .withCommand("/opt/store/bin/ask", ask))
          : Optional.empty();
    }
  }

  /** A server that replies with its image tag and the contents of its initialization files. */
  public static final class Store {
    public static void main(String[] args) throws Exception {
      Path files = Path.of(System.getenv("SWARM_ROOT_DIR"), "init.d");
      Wire.serve(
          7071, () -> args[0] + " " + Wire.read(files, "1.txt") + " " + Wire.read(files, "2.txt"));
    }
  }

  /** A client that prints the response of {@link Store}. */
  public static final class Ask {
    public static void main(String[] args) throws IOException {
      System.out.println(Wire.ask(args[0], 7071));
    }
  }

  /** A server that replies with its directory and the data that the migration has written there. */
  public static final class App {
    public static void main(String[] args) throws Exception {
      Path folder = Path.of(URI.create(System.getenv("FOLDER")));
      Wire.serve(
          7070,
          () ->
              String.join(
                  "|",
                  "" + folder,
                  System.getProperty("greeting"),
                  Wire.read(folder, "runs"),
                  Wire.read(folder, "goods"),
                  Wire.ask("store", 7071)));
    }
  }

  private static final class Wire {
    static String read(Path folder, String file) throws IOException {
      return Files.readString(folder.resolve(file)).strip();
    }

    static void serve(int port, Callable<String> answer) throws Exception {
      try (ServerSocket server = new ServerSocket(port)) {
        while (true) {
          try (Socket client = server.accept()) {
            client.getOutputStream().write(answer.call().getBytes(UTF_8));
          } catch (IOException gone) {
            System.out.println(gone);
          }
        }
      }
    }

    static String ask(String host, int port) throws IOException {
      try (Socket socket = new Socket(host, port)) {
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
      }
    }
  }

  private static String askApp() throws IOException {
    return Wire.ask("localhost", Integer.getInteger("SHOP_PORT"));
  }

  @Test
  void theMigrationRunsOnceAndTheApplicationAnswersOnLocalhost(Swarm swarm) throws IOException {
    assertThat(askApp()).endsWith("|hello|run|7-alpine tea sugar|7-alpine tea sugar");
    assertThat(swarm.services().tasks("shop_migration"))
        .extracting(Task::state)
        .containsExactly(TaskState.COMPLETE);
    assertThat(swarm.stacks().services("shop")).hasSize(3);
  }

  @Test
  void aTaskThatAFaultKillsIsReplacedAlthoughItsServiceDoesNotRestart(Swarm swarm, Faults faults)
      throws IOException {
    faults.kill("app");
    swarm.services().awaitConverged("shop_app", LIMIT);

    assertThat(askApp()).contains("|hello|run|");
  }

  @Test
  void missingProgramGetsAnInstallHintEvenIfAHealthCheckNamesItsClient() {
    Stack stack =
        ComposeFile.read(
            "compose.yml",
            "services: {db: {image: example/absent, healthcheck: {test: absent-cli ping}}}",
            ComposeOptions.builder("s").meaning(ComposeOptions.Meaning.COMPOSE).build());
    try (Swarm swarm = Swarm.builder().standIns(stack).start()) {
      swarm.stacks().deploy(stack);

      assertThat(swarm.stacks().await("s", LIMIT).toString()).contains("apt install absent");
    }
  }

  @Test
  void anUnhealthyTaskKeepsRunningAndRecovers(Swarm swarm) throws IOException {
    Path sick = Files.createFile(Path.of(askApp().split("\\|", 2)[0], "sick"));
    Task store = swarm.services().tasks("shop_store").get(0);

    assertThat(
            swarm.await(
                view ->
                    view.task(store.id()).status().health().state() == TaskHealth.State.UNHEALTHY,
                LIMIT))
        .isTrue();
    assertThat(askApp()).endsWith("tea sugar");
    Files.delete(sick);
    assertThat(
            swarm.await(
                view -> view.task(store.id()).status().health().state() == TaskHealth.State.HEALTHY,
                LIMIT))
        .isTrue();
  }

  @SwarmTest(
      kind = IN_JVM,
      stack = "derived.yml",
      awaitSeconds = 300,
      images = @Image(name = "example/derived", standIn = "example/store:7"))
  void aDerivedImageRunsTheProgramOfAStandInWithItsPorts(Swarm swarm) {
    assertThat(swarm.services().tasks("derived_store").get(0).status().container().exposedPorts())
        .containsExactly(7071);
  }
}
