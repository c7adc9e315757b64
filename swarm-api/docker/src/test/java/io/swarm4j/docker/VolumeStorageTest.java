package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.internal.TaskStorage;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.agent.internal.VolumeStorage.Layout;
import io.swarm4j.agent.internal.VolumeStorage.Name;
import io.swarm4j.agent.internal.VolumeStorage.User;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.archive.internal.ContentDigest;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.archive.internal.TarReader;
import io.swarm4j.archive.internal.TarWriter;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Polling;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how a server's runtime reads, creates and deletes the volumes of its engine. */
@Tag("integration")
@Timeout(120)
class VolumeStorageTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  private static final String IMAGE = "localhost/db:1";
  private static final Name ROWS = new Name("", null, "rows");
  private static final Name COPY = new Name("", null, "copy");
  private static final Layout PLAIN =
      new Layout(Map.of("io.swarm4j.transfer", "t1"), List.of(), "");

  /** Prints the attributes of all files in the current folder, apart from the times of folders. */
  private static final String LIST =
      "find . -type d | sort | xargs stat -c '%n %a %u:%g'; find . ! -type d | sort | xargs stat -c '%N %F %a %u:%g %h %s %Y'";

  private final DockerHosts.Host host = HOSTS.host(0);
  private final DockerRuntime runtime = newRuntime();
  private final VolumeStorage storage = VolumeStorage.Provider.of(runtime, "", false).getFirst();

  @TempDir Path folder;

  @BeforeAll
  static void makeImage() {
    ComposeFixture.makeImage(
        HOSTS.host(0), IMAGE, "VOLUME /db/in/data", "CMD [\"sleep\", \"600\"]");
  }

  @AfterEach
  void close() {
    runtime.close();
    String helpers = helpers();
    new ComposeFixture(host, folder).close();
    assertThat(helpers).isEmpty();
  }

  private DockerRuntime newRuntime() {
    return DockerRuntime.builder(new RealTime(), "first")
        .engine(EngineAddress.of(host.uri()))
        .pull(PullPolicy.NEVER)
        .build();
  }

  private String helpers() {
    return host.docker("ps", "-aq", "-f", "label=io.swarm4j.files").strip();
  }

  private List<String> volumes() {
    return host.docker("volume", "ls", "-q").lines().toList();
  }

  private Container start(String volume) {
    Container task =
        runtime.create(
            TestTask.of(ContainerSpec.of(IMAGE).withMounts(List.of(Mount.volume(volume, "/db"))))
                .context());
    task.start().toCompletableFuture().join();
    return task;
  }

  /** Runs a line of the shell in the volume's folder of a task, whose container stays. */
  private String inTask(String volume, String line) {
    Container task = start(volume);
    String output =
        host.docker(
            "exec", task.start().toCompletableFuture().join().id(), "sh", "-ec", "cd /db; " + line);
    task.stop(Duration.ZERO).toCompletableFuture().join();
    return output.strip();
  }

  private static Archive file(String path) {
    return sink ->
        sink.add(
            TarEntry.of(path, TarEntry.Kind.FILE, 0644, Instant.EPOCH).withSize(1),
            new ByteArrayInputStream(new byte[] {'x'}));
  }

  private static void drain(Archive archive) throws IOException {
    archive.forEach((_, _) -> {});
  }

  @Test
  void copyHasTheFilesOwnersAndPartsOfItsOriginal() throws IOException {
    String original =
        inTask(
            "rows",
            "echo a > a; ln a b; ln -s /etc l; mkfifo p; echo c > in/data/c; ln in/data/c in/data/d;"
                + " chown -hR 70:3000000 .; chmod 700 .; chmod 750 in/data; chmod 4755 a; touch -t 200101010101 a; "
                + LIST);
    Layout layout = storage.describe(ROWS).orElseThrow();
    assertThat(layout).isEqualTo(new Layout(Map.of(), List.of("in/data"), ""));

    storage.create(COPY, new Layout(PLAIN.labels(), layout.parts(), ""), storage.read(ROWS));

    assertThat(storage.describe(COPY)).contains(new Layout(PLAIN.labels(), layout.parts(), ""));
    assertThat(ContentDigest.of(storage.read(COPY)))
        .hasToString(ContentDigest.of(storage.read(ROWS)).toString());
    assertThat(inTask("copy", LIST)).isEqualTo(original);
    storage.delete(ROWS);
    storage.delete(ROWS);
    assertThat(volumes()).hasSize(2).allMatch(name -> name.startsWith("copy"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"gnu", "posix"})
  void archivesAreExchangedWithGnuTar(String format) throws IOException {
    String name = "n".repeat(120);
    host.shell(
        "set -e; cd "
            + folder
            + "; mkdir in out; cd in; mkdir "
            + name
            + "; echo a > "
            + name
            + "/"
            + name
            + "; ln "
            + name
            + "/"
            + name
            + " z; ln -s "
            + name
            + "/"
            + name
            + " l; echo b > $(printf 'caf\\351');"
            + " chown -hR 3000000:71 .; chmod 700 .; tar --format="
            + format
            + " --sort=name -cf ../in.tar .");
    try (InputStream in = Files.newInputStream(folder.resolve("in.tar"));
        OutputStream out = Files.newOutputStream(folder.resolve("out.tar"))) {
      storage.create(ROWS, PLAIN, new TarReader(in));
      TarWriter.write(storage.read(ROWS), out);
    }

    host.shell("cd " + folder + " && tar -C out --numeric-owner -xpf out.tar && diff -r in out");
    assertThat(host.shell("cd " + folder + "/out; (" + LIST + ") | cat -v"))
        .isEqualTo(host.shell("cd " + folder + "/in; (" + LIST + ") | cat -v"));
  }

  @Test
  void readingFailsForAMissingVolumeOrPartAndCreatesNeither() throws IOException {
    assertThat(storage.describe(ROWS)).isEmpty();
    assertThatThrownBy(() -> drain(storage.read(ROWS))).hasMessageContaining("rows is missing");
    assertThat(volumes()).isEmpty();

    storage.create(ROWS, new Layout(Map.of(), List.of("in/data"), ""), file("a"));
    volumes().stream()
        .filter(name -> name.contains(".part-"))
        .forEach(part -> host.docker("volume", "rm", part));
    assertThatThrownBy(() -> drain(storage.read(ROWS)))
        .hasMessageContainingAll("rows.part-", "is missing");
    assertThat(volumes()).containsExactly("rows");
  }

  @Test
  void partOfUnknownFolderIsNeitherDroppedNorOverwritten() {
    host.docker("volume", "create", "rows.part-0123456789ab");
    assertThatThrownBy(() -> storage.create(ROWS, PLAIN, file("a")))
        .hasMessageContaining("already has a volume rows.part-0123456789ab");
    assertThat(volumes()).hasSize(1);

    host.docker("volume", "create", "rows");
    assertThatThrownBy(() -> drain(storage.read(ROWS)))
        .hasMessageContaining("whose folder is unknown");
  }

  @Test
  void layoutCannotLeaveTheVolumeOrForgeLabels() throws IOException {
    for (String part : List.of("", "/a", "a/", "../a", "a/../b", "a\nb")) {
      assertThatThrownBy(
              () -> storage.create(ROWS, new Layout(Map.of(), List.of(part), ""), file("a")))
          .hasMessageContaining("is not a folder below");
    }
    Map<String, String> forged =
        Map.of(
            "io.swarm4j.alias",
            "0".repeat(64),
            "io.swarm4j.scope.id",
            "x",
            "io.swarm4j.has.part-0123456789ab",
            "a");
    storage.create(ROWS, new Layout(forged, List.of(), ""), file("a"));

    assertThat(host.docker("volume", "inspect", "rows")).doesNotContain(forged.keySet());
  }

  @Test
  void aliasIsReadFromItsAnonymousVolume() throws IOException {
    Name anonymous = new Name("", null, "a".repeat(64));
    storage.create(anonymous, PLAIN, file("a"));
    host.docker("volume", "create", "--label", "io.swarm4j.alias=" + anonymous.name(), "rows");

    storage.create(COPY, storage.describe(ROWS).orElseThrow(), storage.read(ROWS));
    storage.delete(ROWS);

    assertThat(volumes()).containsExactly("copy");
    assertThat(inTask("copy", "cat a")).isEqualTo("x");
  }

  @Test
  void volumeWithDriverOptionsIsForeign() throws IOException {
    host.docker("volume", "create", "-o", "type=tmpfs", "-o", "device=tmpfs", "rows");

    assertThat(storage.describe(ROWS).orElseThrow().foreign()).contains("device");
  }

  @Test
  void runningTaskIsAUserThatPreventsReadingUnlessItIsPaused() throws IOException {
    Container task = start("rows");
    assertThat(storage.users(ROWS))
        .extracting(User::task, User::writes)
        .containsExactly(tuple(task.task().toString(), true));
    assertThatThrownBy(() -> drain(storage.read(ROWS))).hasMessageContaining("could write");
    assertThatThrownBy(() -> storage.delete(ROWS)).hasMessageContaining("stop that container");
    assertThat(volumes()).hasSize(2);

    ((TaskStorage) task).pause().toCompletableFuture().join();
    assertThat(storage.users(ROWS)).extracting(User::writes).containsExactly(false);
    drain(storage.read(ROWS));
    assertThatThrownBy(() ->
            storage
                .read(ROWS)
                .forEach((_, _) -> task.stop(Duration.ZERO).toCompletableFuture().join()))
        .hasMessageContaining("could write");
  }

  @Test
  void readingFailsIfAContainerHasComeAndGoneMeanwhile() throws IOException {
    storage.create(ROWS, PLAIN, _ -> {});

    assertThatThrownBy(() ->
            storage
                .read(ROWS)
                .forEach((_, _) ->
                    host.docker(
                        "run", "--rm", "--network=none", "-v", "rows:/v", "swarm4j/base", "true")))
        .hasMessageContaining("could write");
  }

  @Test
  void newPartDoesNotHideTheFilesOfAForeignArchive() throws IOException {
    storage.create(ROWS, PLAIN, file("in/data/a"));

    if (host.docker("version", "-f", "{{.Server.Version}}").startsWith("20.")) {
      assertThatThrownBy(() -> start("rows"))
          .hasMessageContaining("docker volume create --label io.swarm4j.part=in/data");
    } else {
      assertThat(inTask("rows", "cat in/data/a")).isEqualTo("x");
    }
    assertThat(volumes()).containsExactly("rows");
  }

  @Test
  void nextProcessRemovesTheHelperOfACrashedOne() throws IOException {
    storage.create(ROWS, PLAIN, file("a"));
    host.docker(
        "create",
        "--name",
        "swarm4j-files-0",
        "--label",
        "io.swarm4j.files=first",
        "-v",
        "rows:/v",
        IMAGE);

    try (DockerRuntime _ = newRuntime()) {
      Polling.until("the removal of the helper", () -> helpers().isEmpty());
    }
  }
}
