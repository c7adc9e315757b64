package io.swarm4j.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.process.ProcessRuntime;
import io.swarm4j.server.internal.CommandLineRunner;
import io.swarm4j.server.internal.NodeSocket;
import io.swarm4j.server.internal.VolumeTransfer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the commands that move, archive and restore the volume of a host process. */
@Timeout(120)
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class VolumeCommandTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final ServiceSpec DATABASE =
      ServiceSpec.of("db", "process")
          .withVolume("data", "/data")
          .withContainer(container -> container.withCommand(List.of("sleep", "600")));

  @TempDir Path folder;
  private Path backups;
  private Path file;
  private Swarm swarm;
  private EngineApi api;

  @BeforeEach
  void start() throws IOException {
    backups = Files.createDirectory(folder.resolve("backups"));
    file = backups.resolve("data.tar");
    swarm =
        Swarm.builder()
            .workers(1)
            .network(false)
            .runtime((node, time, _) ->
                ProcessRuntime.builder(time, folder.resolve(node.name())).build())
            .start();
    api = EngineApi.of(swarm, "m1").unixSocket(folder.resolve("sock")).start();
    scale(1);
    shell("echo first > row; head -c 3000000 /dev/urandom > large");
  }

  @AfterEach
  void stop() {
    api.close();
    swarm.close();
  }

  private void scale(int replicas) {
    swarm.services().apply(DATABASE.withReplicas(replicas));
    swarm.services().awaitConverged("db", LIMIT);
  }

  private String shell(String line) {
    return swarm
        .tasks()
        .exec("db.1", List.of("sh", "-c", "cd $SWARM_VOLUMES_DIR/data; " + line), LIMIT)
        .output()
        .strip();
  }

  /** Runs a command, and returns its exit code followed by its output. */
  private String volume(Object... words) {
    StringWriter said = new StringWriter();
    CommandLine line = Main.line();
    line.setOut(new PrintWriter(said, true)).setErr(new PrintWriter(said, true));
    String[] arguments =
        Stream.of(List.of("volume"), List.of(words), List.of("--engine", folder.resolve("sock")))
            .flatMap(List::stream)
            .map(Object::toString)
            .toArray(String[]::new);
    return CommandLineRunner.execute(line, arguments) + " " + said.toString().strip();
  }

  @Test
  void volumeIsArchivedPrivatelyMovedAndRestored() throws IOException {
    String other = swarm.volumes().get("data").hostname().equals("m1") ? "w1" : "m1";

    assertThat(volume("archive", "data", file, "--pause")).startsWith("0 ").endsWith(" archived");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    shell("echo second > row");
    assertThat(volume("move", "data", other))
        .startsWith("0 ")
        .endsWith("volume data is on node " + other);
    scale(1);
    assertThat(shell("cat row")).isEqualTo("second");
    assertThat(volume("restore", "data", file)).startsWith("1 ").contains("db.1");
    scale(0);
    assertThat(volume("restore", "data", file))
        .startsWith("0 ")
        .endsWith("volume data is restored");

    scale(1);
    assertThat(shell("cat row")).isEqualTo("first");
  }

  @Test
  void refusedArchiveKeepsTheFormerFile() throws IOException {
    Files.writeString(file, "former");

    assertThat(volume("archive", "data", file)).startsWith("1 ").contains("--pause");

    assertThat(file).hasContent("former");
    assertThat(backups.toFile().list()).containsExactly("data.tar");
  }

  @Test
  void archiveThatBreaksSaysWhy() {
    NodeSocket socket = new NodeSocket();
    new CommandLine(socket).parseArgs("--engine", folder.resolve("sock").toString());
    VolumeTransfer transfer =
        new VolumeTransfer(socket, "data", "", new PrintWriter(new StringWriter()));
    OutputStream stopping =
        new ByteArrayOutputStream() {
          @Override
          public void write(byte[] bytes) {
            scale(0);
          }
        };

    assertThatThrownBy(() -> transfer.archive(true, stopping))
        .hasMessageContainingAll("incomplete", "stops");
  }

  @Test
  void mistakesAreNamed() {
    assertThat(volume("move", "data", "nowhere")).startsWith("1 ").contains("nowhere not found");
    assertThat(volume("move", "data", "w1", "--scope", "none"))
        .startsWith("1 ")
        .contains("none/data");
    assertThat(volume("archive", "data", backups))
        .startsWith("1 ")
        .contains("is not a regular file");
    assertThat(volume("restore", "data", file)).startsWith("1 the archive cannot be read");
  }
}
