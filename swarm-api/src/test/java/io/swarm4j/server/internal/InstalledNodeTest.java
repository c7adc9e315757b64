package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.server.Main;
import io.swarm4j.testing.Surroundings;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes.Name;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code bin/swarm4j} in the directory layout of the archive, with the classes of this build.
 */
@Timeout(120)
@Tag("slow")
@Tag("jvms")
class InstalledNodeTest {
  private static final int ENDED_BY_SIGTERM = 128 + 15;
  static final Path ARCHIVE =
      Path.of(System.getProperty("basedir", ""))
          .toAbsolutePath()
          .resolve("server/src/main/archive");

  @TempDir Path home;
  private final List<Process> started = new ArrayList<>();

  @BeforeEach
  void install() throws IOException {
    installIn(home);
  }

  /** Lays out an installation that runs the classes of this build. */
  static void installIn(Path home) throws IOException {
    for (String file : List.of("bin/swarm4j", "conf/node.conf")) {
      Files.createDirectories(home.resolve(file).getParent());
      Files.copy(ARCHIVE.resolve(file), home.resolve(file));
    }
    assertThat(home.resolve("bin/swarm4j").toFile().setExecutable(true)).isTrue();
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Name.MANIFEST_VERSION, "1.0");
    manifest
        .getMainAttributes()
        .put(
            Name.CLASS_PATH,
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" ")));
    Path jar = Files.createDirectory(home.resolve("lib")).resolve("swarm4j.jar");
    try (OutputStream out = Files.newOutputStream(jar)) {
      new JarOutputStream(out, manifest).close();
    }
  }

  @AfterEach
  void end() {
    started.forEach(Process::destroyForcibly);
  }

  private Process start(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(home.resolve("bin/swarm4j").toString()));
    command.addAll(List.of(arguments));
    return start(command);
  }

  private Process start(List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder
        .environment()
        .putAll(
            Map.of(
                "JAVA_HOME", System.getProperty("java.home"),
                "SWARM_JAVA_OPTS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1",
                "SWARM_LOG", "WARN"));
    Process process = builder.start();
    started.add(process);
    return process;
  }

  private static Path built() throws URISyntaxException {
    return Path.of(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  /** Returns the server archive of this build. */
  static Path archive() throws URISyntaxException {
    Path archive = Path.of(built().toString().replaceFirst("\\.jar$", "") + ".tar.gz");
    Surroundings.require(Files.exists(archive), "the archive: run `./mvnw verify`");
    return archive;
  }

  private void unpack() throws Exception {
    List<String> tar =
        List.of("tar", "-xzf", archive().toString(), "-C", home.toString(), "--strip-components=1");
    assertThat(start(tar).waitFor()).isZero();
  }

  @Test
  void theArchiveHasTheNoticesOfAllCodeOfOthers() throws Exception {
    unpack();

    List<String> named =
        Stream.of(Files.readString(home.resolve("THIRD-PARTY-NOTICES")).split("\\s+"))
            .filter(word -> word.matches("\\w.*-"))
            .toList();
    for (File file : home.resolve("lib").toFile().listFiles()) {
      if (!file.getName().startsWith("swarm")) {
        assertThat(named).as(file.getName()).anyMatch(file.getName()::startsWith);
        continue;
      }
      try (JarFile jar = new JarFile(file)) {
        List<String> entries = jar.stream().map(JarEntry::getName).toList();
        if (entries.stream().anyMatch(entry -> entry.contains("/shaded/"))) {
          assertThat(entries).as(file.getName()).contains("META-INF/LICENSE", "META-INF/NOTICE");
        }
      }
    }
  }

  @Test
  void theArchiveHasTheJarsOfTheBuildAndUsesNoOthers() throws Exception {
    Path lib = home.resolve("lib");
    Files.writeString(lib.resolve("swarm-core-0.0.1.jar"), "left over, and not to be opened");

    unpack();

    try (JarFile launcher = new JarFile(lib.resolve("swarm4j.jar").toFile())) {
      String named = launcher.getManifest().getMainAttributes().getValue(Name.CLASS_PATH);
      assertThat(lib.toFile().list())
          .containsExactlyInAnyOrder((named + " swarm4j.jar swarm-core-0.0.1.jar").split(" "));
    }
    assertThat(lib.resolve(built().getFileName())).hasSameBinaryContentAs(built());
    assertThat(start("--version").inputReader(UTF_8).readLine())
        .matches("swarm4j \\d+\\.\\d+\\.\\S+");
    assertNodeStartsAndStops();
  }

  @Test
  void aClassArchiveIsUsedOnlyWithTheJarsThatItWasMadeFor() throws Exception {
    Path java = Files.createDirectories(home.resolve("jdk/bin")).resolve("java");
    Files.writeString(
        java,
        """
        #!/bin/sh
        for flag; do case $flag in -XX:AOTCacheOutput=*) : > "${flag#*=}";; esac; done
        echo "$@"
        """);
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Path library = Files.writeString(home.resolve("lib/library.jar"), "old");
    FileTime packed = Files.getLastModifiedTime(library);
    withFakeJava("prepare");
    assertThat(withFakeJava("node")).contains("-XX:AOTCache=");

    Files.setLastModifiedTime(Files.writeString(library, "new"), packed);

    assertThat(withFakeJava("node")).doesNotContain("-XX:AOTCache=");
    withFakeJava("prepare");
    assertThat(home.resolve("lib").toFile().list((folder, name) -> name.startsWith("classes-")))
        .satisfiesExactlyInAnyOrder(
            archive -> assertThat(withFakeJava("node")).contains(archive),
            archive -> assertThat(withFakeJava("node --role worker")).contains(archive));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void withoutALocaleTextIsUtf8() throws Exception {
    String script = "LC_ALL=C exec \"$0/bin/swarm4j\" \"$(printf 'gr\\303\\274ezi')\"";

    Process process = start(List.of("sh", "-c", script, home.toString()));

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8)).contains("grüezi");
  }

  private String withFakeJava(String command) throws Exception {
    String script = "JAVA_HOME=\"$0/jdk\" exec \"$0/bin/swarm4j\" " + command;
    Process process = start(List.of("sh", "-c", script, home.toString()));
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said;
  }

  @Test
  void nodeStartsFromItsConfigFileAndStopsOnSigterm() throws Exception {
    assertNodeStartsAndStops();
  }

  private void assertNodeStartsAndStops() throws Exception {
    Path file = home.resolve("conf/node.conf");
    Files.writeString(
        file,
        """
        init = true
        runtime = process
        name = m1
        listen = 127.0.0.1:0
        data = %s
        monitor = 127.0.0.1:0
        """
            .formatted(home.resolve("data")));

    Process node = start("node", "--config", file.toString());

    BufferedReader said = node.inputReader(UTF_8);
    assertThat(said.readLine()).startsWith("node m1 (").endsWith(") is a manager");
    assertThat(said.readLine()).startsWith("to add a worker:  swarm4j node --join SWMTKN-1-");
    List<String> more = said.lines().takeWhile(line -> !line.startsWith("Ctrl-C")).toList();
    assertThat(more).last().asString().startsWith("metrics: http://127.0.0.1:");
    try (InputStream metrics =
        URI.create(more.get(more.size() - 1).substring("metrics: ".length()))
            .toURL()
            .openStream()) {
      assertThat(new String(metrics.readAllBytes(), UTF_8))
          .contains("swarm_leader 1.0", "swarm_node_ready 1.0", "jvm_memory_used_bytes");
    }
    node.destroy();
    assertThat(node.waitFor()).isEqualTo(ENDED_BY_SIGTERM);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void nodeUnderSystemdNotifiesReadinessAndKeepsTokensOutOfTheJournal() throws Exception {
    Path notify = Files.writeString(home.resolve("bin/systemd-notify"), "#!/bin/sh\necho told $*");
    assertThat(notify.toFile().setExecutable(true)).isTrue();
    String unit =
        """
        export PATH="$0/bin:$PATH" NOTIFY_SOCKET="$0/notify"
        export JOURNAL_STREAM="$(stat -L -c %d:%i /proc/$$/fd/1)"
        exec swarm4j node --init --runtime process --listen 127.0.0.1:0 --data "$0/d" --engine "$0/s"
        """;

    Process node = start(List.of("sh", "-c", unit, home.toString()));

    BufferedReader said = node.inputReader(UTF_8);
    assertThat(said.lines().takeWhile(line -> !line.equals("told --ready")))
        .anyMatch(line -> line.contains("docker swarm join-token"))
        .noneMatch(line -> line.contains("SWMTKN") || line.contains("Ctrl-C"));
    assertThat(NodeSocket.ask(home.resolve("s"), "GET", "/_ping")).isEqualTo("OK");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void underSystemdARestartEndsWithTheStatusAtWhichTheUnitStartsTheNodeAgain() throws Exception {
    Path notify = Files.writeString(home.resolve("bin/systemd-notify"), "#!/bin/sh\necho told");
    assertThat(notify.toFile().setExecutable(true)).isTrue();
    String unit =
        """
        export PATH="$0/bin:$PATH" NOTIFY_SOCKET="$0/notify"
        exec swarm4j node --init --runtime process --listen 127.0.0.1:0 --data "$0/d" --engine "$0/s"
        """;
    Process first = start(List.of("sh", "-c", unit, home.toString()));
    assertThat(first.inputReader(UTF_8).lines().anyMatch("told"::equals)).isTrue();
    assertThat(Files.getPosixFilePermissions(home.resolve("s.ctl")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));

    Process restart = start("restart", "--engine", home.resolve("s").toString());

    assertThat(Files.readAllLines(ARCHIVE.resolve("systemd/swarm4j.service")))
        .contains("RestartForceExitStatus=" + first.waitFor());
    start(List.of("sh", "-c", unit, home.toString()));
    assertThat(new String(restart.getInputStream().readAllBytes(), UTF_8))
        .contains("not containers", "the node is ready");
    assertThat(restart.waitFor()).isZero();
  }

  @Test
  void inTheImageItKeepsItsTokensOutOfTheContainersLog() throws Exception {
    String container =
        """
        export SWARM4J_IMAGE=true
        exec "$0/bin/swarm4j" node --init --runtime process --listen 127.0.0.1:0 \\
          --data "$0/d" --engine "$0/s"
        """;

    Process node = start(List.of("sh", "-c", container, home.toString()));

    assertThat(node.inputReader(UTF_8).lines().takeWhile(line -> !line.startsWith("Ctrl-C")))
        .anyMatch(line -> line.contains("docker swarm join-token"))
        .noneMatch(line -> line.contains("SWMTKN"));
  }

  @Test
  void aComposeFileIsAllThatASwarmOnThisMachineNeeds() throws Exception {
    Path file =
        Files.writeString(
            home.resolve("Shop.yml"),
            """
            services:
              idle:
                image: process
                command: ["sleep", "600"]
                deploy: {replicas: 2}
            """);

    Process up = start("up", "--runtime", "process", file.toString());

    BufferedReader said = up.inputReader(UTF_8);
    assertThat(said.lines().takeWhile(line -> !line.startsWith("Ctrl-C")))
        .contains("created service shop_idle")
        .anyMatch(line -> line.startsWith("all services run"));
    List<ProcessHandle> tasks =
        up.descendants()
            .filter(each -> each.info().commandLine().orElse("").endsWith("sleep 600"))
            .toList();
    assertThat(tasks).hasSize(2);
    up.destroy();
    assertThat(up.waitFor()).isEqualTo(ENDED_BY_SIGTERM);
    assertThat(tasks).noneMatch(ProcessHandle::isAlive);
  }

  @Test
  void aStackOfProgramsNeedsNoEngine() throws Exception {
    Path file =
        Files.writeString(
            home.resolve("shop.yml"),
            """
            services:
              idle: {image: "idle:1", x-program: {command: sleep 600}}
            """);

    Process up = start("up", "--docker-host", "unix://" + home + "/absent.sock", file.toString());

    assertThat(up.inputReader(UTF_8).lines().takeWhile(line -> !line.startsWith("Ctrl-C")))
        .anyMatch(line -> line.startsWith("all services run"))
        .noneMatch(line -> line.startsWith("warning"));
    List<ProcessHandle> started = up.descendants().toList();
    up.destroy();
    assertThat(up.waitFor()).isEqualTo(ENDED_BY_SIGTERM);
    assertThat(started).isNotEmpty().noneMatch(ProcessHandle::isAlive);
  }

  @Test
  void aSwarmEndsAtOnceThoughAServiceNeverRuns() throws Exception {
    Path file =
        Files.writeString(
            home.resolve("shop.yml"),
            """
            services:
              idle:
                image: process
                command: ["sleep", "600"]
                deploy: {placement: {constraints: [node.labels.none == here]}}
            """);
    Process up = start("up", "--runtime", "process", file.toString());
    BufferedReader said = up.inputReader(UTF_8);
    assertThat(said.lines().anyMatch(line -> line.equals("created service shop_idle"))).isTrue();

    up.destroy();

    assertThat(up.waitFor(30, TimeUnit.SECONDS)).as("it does not wait for the service").isTrue();
  }

  @Test
  void aComposeFileWithMistakesStartsNothing() throws Exception {
    Path file =
        Files.writeString(
            home.resolve("shop.yml"),
            "services:\n  web:\n    imag: a\n    deploy: {replicas: x}\n");

    Process up = start("up", "--runtime", "process", "--data", home + "/data", file.toString());

    assertThat(up.inputReader(UTF_8).lines().toList())
        .anyMatch(line -> line.contains("shop.yml:2:3") && line.contains("'image' is missing"))
        .anyMatch(line -> line.contains("replicas"));
    assertThat(up.waitFor()).isEqualTo(1);
    assertThat(home.resolve("data")).doesNotExist();
  }

  @Test
  void theFileThatComesWithTheArchiveIsRight() throws Exception {
    Path file = home.resolve("conf/node.conf");
    String settings = Files.readString(file).replaceAll("(?m)^#(\\S)", "$1");
    Files.writeString(file, settings + "\nend = here\n");

    Process node = start("node", "--config", file.toString());

    assertThat(node.inputReader(UTF_8).lines().toList())
        .satisfiesExactly(
            // The file offers these settings as alternatives.
            line -> assertThat(line).contains("'join' excludes 'init'"),
            line -> assertThat(line).contains("'members' excludes 'init'"),
            line -> assertThat(line).contains("'members' excludes 'join'"),
            line -> assertThat(line).contains("unknown setting 'end'"));
    assertThat(node.waitFor()).isEqualTo(2);
  }
}
