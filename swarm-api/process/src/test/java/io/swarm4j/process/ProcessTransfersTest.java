package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.ExecResult;
import io.swarm4j.Swarm;
import io.swarm4j.archive.internal.FolderArchives;
import io.swarm4j.archive.internal.TarWriter;
import io.swarm4j.event.AuditEvent;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.stream.AccessPolicy.Access;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Copies the files and moves the volume of a real process, which starts on the node w1. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class ProcessTransfersTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  /** Lists everything that a copy must keep. */
  private static final String LISTING =
      "cd $SWARM_VOLUMES_DIR/data && find . -printf '%p %y %m %U:%G %n %T@ %l\\n' | sort && cat a/big | cksum";

  private static final String FILES =
      """
      cd $SWARM_VOLUMES_DIR/data && mkdir -p a/empty 'ü b' && head -c 3000000 /dev/urandom > a/big &&
      ln a/big hard && ln -s /etc/passwd out && ln -s /etc etc && ln -s a/big in &&
      touch -d 2001-02-03T04:05:06.789Z 'ü b/old' && chmod 2750 a && chmod 700 . && { chown 70:71 a/big || true; } &&
      touch -h -d 2002-01-01T00:00:00Z out etc in
      """;

  @TempDir Path dir;
  private final List<Access> accesses = new CopyOnWriteArrayList<>();
  private Swarm swarm;

  @BeforeEach
  void start() {
    swarm =
        Swarm.builder()
            .workers(2)
            .network(false)
            .access(access -> {
              accesses.add(access);
              return access.actor().equals("guest") ? Optional.of("no guests") : Optional.empty();
            })
            .runtime((node, time, loop) ->
                ProcessRuntime.builder(time, dir.resolve(node.name())).build())
            .start();
    List<String> others = List.of("m1", "w2");
    others.forEach(node -> swarm.nodes().availability(node, Node.Availability.PAUSE));
    // The check fails while the process is stopped.
    HealthCheck check =
        new HealthCheck(
            new HealthCheck.Probe.Shell("! grep -q '^State:.T' /proc/$(cat pid)/status"),
            Duration.ofMillis(20),
            LONG,
            1,
            null,
            null);
    swarm
        .services()
        .create(
            ServiceSpec.of("db", "process")
                .withVolume("data", "/data")
                .withContainer(container ->
                    container
                        .withCommand(List.of("sh", "-c", "echo $$ > pid; exec sleep 600"))
                        .withHealth(check)));
    swarm.services().awaitConverged("db", LONG);
    others.forEach(node -> swarm.nodes().availability(node, Node.Availability.ACTIVE));
    shell(FILES);
  }

  @AfterEach
  void close() {
    swarm.close();
  }

  private String shell(String script) {
    ExecResult result = swarm.tasks().exec("db.1", List.of("sh", "-c", script), LONG);
    assertThat(result.exitCode()).as(result.toString()).isZero();
    return result.output();
  }

  private void awaitState(boolean stopped) {
    shell(
        "until %s grep -q '^State:.T' /proc/$(cat pid)/status; do sleep 0.01; done"
            .formatted(stopped ? "" : "!"));
  }

  private void stopDatabase() {
    swarm.services().scale("db", 0);
    assertThat(
            swarm.await(
                view -> view.tasks().stream().allMatch(task -> task.state().isTerminal()), LONG))
        .isTrue();
  }

  @Test
  void aMoveKeepsOwnersModesTimesAndLinks() {
    String before = shell(LISTING);

    swarm.volumes().move("data", "w2");
    swarm.services().awaitConverged("db", LONG);

    assertThat(shell("echo $SWARM_VOLUMES_DIR")).startsWith(dir.resolve("w2").toString());
    assertThat(shell(LISTING)).isEqualTo(before);
    swarm.volumes().move("data", "w1");
    swarm.services().awaitConverged("db", LONG);
    assertThat(shell(LISTING)).isEqualTo(before);
  }

  @Test
  void aRestoreBringsBackExactlyTheArchivedFiles() throws IOException {
    String before = shell(LISTING);
    Path backup = dir.resolve("data.tar");
    try (InputStream tar = swarm.volumes().archivePausingWriters("data")) {
      Files.copy(tar, backup);
    }
    shell("cd $SWARM_VOLUMES_DIR/data && rm -r a hard && touch later");
    stopDatabase();

    try (InputStream tar = Files.newInputStream(backup)) {
      swarm.volumes().restore("data", tar);
    }

    swarm.services().scale("db", 1);
    swarm.services().awaitConverged("db", LONG);
    assertThat(shell(LISTING)).isEqualTo(before);
    assertThat(shell("ls $SWARM_VOLUMES_DIR")).isEqualTo("data\n");
  }

  @Test
  void aPausedWriterStaysHealthyAndResumesWhenTheCallerGivesUp() throws IOException {
    TaskId task = swarm.tasks().get("db.1").id();

    try (InputStream tar = swarm.volumes().archivePausingWriters("data")) {
      assertThat(tar.read()).isNotNegative();
      awaitState(true);
      assertThat(swarm.await(view -> !view.task(task).status().isReady(), LONG)).isTrue();
    }

    awaitState(false);
    assertThat(swarm.await(view -> view.task(task).status().isReady(), LONG)).isTrue();
    assertThat(swarm.services().tasks("db")).hasSize(1);
  }

  @Test
  void aWriterWaitsForAnArchiveOfItsVolume() throws IOException {
    stopDatabase();

    try (InputStream tar = swarm.volumes().archive("data")) {
      swarm.services().scale("db", 1);
      assertThat(
              swarm.await(
                  view ->
                      view.tasks().stream()
                          .anyMatch(
                              task -> task.status().err().contains("transfer of volume data")),
                  LONG))
          .isTrue();
      assertThat(tar.readAllBytes().length).isGreaterThan(3_000_000);
    }

    swarm.services().awaitConverged("db", LONG);
  }

  @Test
  void anArchiveFailsIfItsPausedWriterIsStoppedMeanwhile() throws IOException {
    try (InputStream tar = swarm.volumes().archivePausingWriters("data")) {
      stopDatabase();

      assertThatThrownBy(tar::readAllBytes)
          .isInstanceOf(IOException.class)
          .hasMessageContaining("stops");
    }
  }

  @Test
  void aFileTravelsBothWaysInOneCall() throws IOException {
    Path original = Files.writeString(dir.resolve("original"), "größe");
    Path copy = dir.resolve("copy");

    swarm.tasks().copyTo("db.1", original, "/data/new/folder/file");
    swarm.tasks().copyFrom("db.1", "/data/new/folder/file", copy);

    assertThat(shell("cat $SWARM_VOLUMES_DIR/data/new/folder/file")).isEqualTo("größe");
    assertThat(copy).hasSameBinaryContentAs(original);
    swarm.tasks().copyFrom("db.1", "/data/in", copy);
    assertThat(copy).hasSize(3_000_000);
    assertThatThrownBy(() -> swarm.tasks().copyFrom("db.1", "/data/none", copy))
        .isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> swarm.tasks().copyFrom("db.1", "/data/a", copy))
        .hasMessageContaining("not a regular file");
    assertThatThrownBy(() -> swarm.tasks().copyTo("db.1", original, "/data/a"))
        .hasMessageContaining("is a folder");
  }

  @Test
  void aFolderTravelsAsAnArchive() throws IOException {
    try (InputStream tar = swarm.tasks().archive("db.1", "/data/a")) {
      swarm.tasks().extract("db.1", "/", tar);
    }

    assertThat(shell("cmp a/big $SWARM_VOLUMES_DIR/data/a/big && ls a")).isEqualTo("big\nempty\n");
  }

  @Test
  void noLinkLeadsOutOfTheTask() throws IOException {
    Path outside = Files.createDirectory(dir.resolve("outside"));
    Path secret = Files.writeString(outside.resolve("secret"), "secret");
    shell("ln -s " + outside + " $SWARM_VOLUMES_DIR/data/away");
    Path copy = dir.resolve("copy");
    ByteArrayOutputStream tar = new ByteArrayOutputStream();
    TarWriter.write(FolderArchives.read(secret, "away/planted"), tar);

    assertThatThrownBy(() -> swarm.tasks().copyFrom("db.1", "/data/away/secret", copy))
        .hasMessageContaining("out of the task");
    assertThatThrownBy(() -> swarm.tasks().copyFrom("db.1", "/data/out", copy))
        .isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> swarm.tasks().copyFrom("db.1", "/../../../../outside/secret", copy))
        .isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> swarm.tasks().copyTo("db.1", secret, "/data/away/planted"))
        .hasMessageContaining("out of the task");
    assertThatThrownBy(() ->
            swarm.tasks().extract("db.1", "/data", new ByteArrayInputStream(tar.toByteArray())))
        .hasMessageContaining("through a link");

    assertThat(copy).doesNotExist();
    assertThat(outside.resolve("planted")).doesNotExist();
  }

  @Test
  void eachCallPassesTheAccessPolicyAndAppearsInTheAuditTrail() throws IOException {
    Path file = Files.writeString(dir.resolve("file"), "text");
    List<Runnable> calls =
        List.of(
            () -> swarm.tasks().copyTo("db.1", file, "/file"),
            () -> swarm.tasks().archive("db.1", "/data"),
            () -> swarm.volumes().archivePausingWriters("data"),
            () -> swarm.volumes().restore("data", InputStream.nullInputStream()),
            () -> swarm.volumes().move("data", "w2"));
    accesses.clear();

    for (Runnable call : calls) {
      assertThatThrownBy(() ->
              Actor.as(
                  "guest",
                  () -> {
                    call.run();
                    return true;
                  }))
          .isInstanceOf(PermissionDeniedException.class)
          .hasMessageContaining("no guests");
    }
    assertThat(accesses)
        .extracting(access -> access.service().name())
        .hasSize(5)
        .containsOnly("db");
    swarm.volumes().move("data", "w2");

    assertThat(swarm.audit().events())
        .filteredOn(AuditEvent.AccessRefused.class::isInstance)
        .hasSize(5);
    assertThat(swarm.audit().events().reversed().subList(0, 2))
        .satisfiesExactly(
            end -> assertThat(((AuditEvent.InteractionEnded) end).exitCode()).isZero(),
            start -> assertThat(start.toString()).contains("move volume", "data@w2", "db.1"));
  }
}
