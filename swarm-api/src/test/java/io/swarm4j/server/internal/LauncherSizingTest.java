package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the JVM flags that {@code bin/swarm4j} chooses. The test fakes the machine's system files.
 */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
class LauncherSizingTest {
  private static final String SERIAL = "-XX:+UseSerialGC";
  private static final String CLIENT_COMPILER = "-XX:TieredStopAtLevel=1";

  @TempDir Path home;

  @BeforeEach
  void installOnALargeMachine() throws IOException {
    write(
        "bin/swarm4j",
        Files.readString(InstalledNodeTest.ARCHIVE.resolve("bin/swarm4j"))
            .replace("/proc/", "proc/")
            .replace("/sys/", "sys/"));
    write("lib/swarm4j.jar", "");
    assertThat(write("jdk/bin/java", "#!/bin/sh\necho \"$@\"\n").toFile().setExecutable(true))
        .isTrue();
    write("proc/meminfo", "MemTotal:       16000000 kB\n");
    write("worker/node.properties", "format=1\nraft=\npeers=\n");
    write("manager/node.properties", "format=1\nraft=10.0.0.7:2378\npeers=\n");
  }

  private Path write(String file, String text) throws IOException {
    Files.createDirectories(home.resolve(file).getParent());
    return Files.writeString(home.resolve(file), text);
  }

  private List<String> flags(String arguments, Map<String, String> variables) throws Exception {
    return List.of(launch("node " + arguments, variables).split(" "));
  }

  private String launch(String arguments, Map<String, String> variables) throws Exception {
    return launch(arguments, variables, 0);
  }

  private String launch(String arguments, Map<String, String> variables, int status)
      throws Exception {
    List<String> command = new ArrayList<>(List.of("sh", "bin/swarm4j"));
    command.addAll(List.of(arguments.split(" ")));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true);
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("JAVA_HOME", home.resolve("jdk").toString());
    builder.environment().putAll(variables);
    Process process = builder.start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(said).isEqualTo(status);
    return said.strip();
  }

  /** Installs a Java that writes unusable class archives, and otherwise runs the given command. */
  private void installJava(int version, String command) throws IOException {
    write("jdk/release", "JAVA_VERSION=\"" + version + ".0.1\"\n");
    write(
        "jdk/bin/java",
        """
        #!/bin/sh
        for flag; do
          case $flag in *Output=*.new) echo junk > "${flag#*=}"; recorded=true;; esac
        done
        [ -n "$recorded" ] || exec %s "$@"
        """
            .formatted(command));
  }

  @ParameterizedTest
  @CsvSource({
    "25, SWARM_JAVA_OPTS, -Xmx1g -XX:+UseZGC -Dmail=a@b, -XX:AOTCache",
    "25, SWARM_JAVA_OPTS, -XX:AOTMode=on, -XX:AOTCache",
    "25, SWARM_JAVA_OPTS, -Xshare:off, ''",
    "25, JAVA_TOOL_OPTIONS, -Xshare:auto, ''",
    "25, JDK_JAVA_OPTIONS, -XX:SharedArchiveFile=own.jsa, ''",
    "25, _JAVA_OPTIONS, -XX:SharedClassListFile=list, ''",
    "25, SWARM_JAVA_OPTS, -XX:DumpLoadedClassList=list, ''",
    "25, SWARM_JAVA_OPTS, -XX:AOTCache=own.aot, ''",
    "25, SWARM_JAVA_OPTS, -XX:AOTMode=off, ''",
    "25, JDK_JAVA_OPTIONS, @flags, ''",
    "26, SWARM_JAVA_OPTS, -XX:VMOptionsFile=flags, ''"
  })
  void theAotCacheIsUsedUnlessTheOperatorsFlagsMayConflictWithIt(
      int version, String variable, String own, String expected) throws Exception {
    installJava(version, "echo");
    launch("prepare", Map.of());

    String archiveFlags =
        flags("--data manager", Map.of(variable, own)).stream()
            .filter(flag -> flag.contains("/lib/classes-"))
            .map(flag -> flag.substring(0, flag.indexOf('=')))
            .collect(Collectors.joining(" "));

    assertThat(archiveFlags).isEqualTo(expected);
  }

  @Test
  void prepareCreatesNoAotCacheIfTheOperatorManagesTheArchives() throws Exception {
    installJava(25, "echo");

    assertThat(launch("prepare", Map.of("SWARM_JAVA_OPTS", "-Xshare:off"))).isEmpty();

    assertThat(home.resolve("lib").toFile().list()).containsExactly("swarm4j.jar");
  }

  @Test
  void nativeAccessIsAllowed() throws Exception {
    installJava(25, "echo");

    assertThat(flags("--data manager", Map.of()))
        .contains("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 17, 21, 24})
  void anOlderJavaIsRefusedWithTheRemedy(int version) throws Exception {
    installJava(version, "echo");

    assertThat(launch("restart", Map.of(), 1))
        .endsWith(
            "has the version " + version + ".0.1: install version 25 or later, or set JAVA_HOME");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-Xmx64m", "-XX:+UseParallelGC", "-Xshare:off", "-Xshare:auto"})
  void aRealJvmStartsSilentlyDespiteAnUnusableArchive(String own) throws Exception {
    installJava(Runtime.version().feature(), "'" + System.getProperty("java.home") + "/bin/java'");
    launch("prepare", Map.of());

    String said = launch("node --data worker", Map.of("SWARM_JAVA_OPTS", own + " --version"));

    assertThat(said.lines())
        .hasSize(3)
        .allMatch(line -> line.contains(System.getProperty("java.version")));
  }

  @ParameterizedTest
  @CsvSource({
    "--data worker, true",
    "--data=worker, true",
    "--config node.conf, true",
    "--config=node.conf --data manager, false",
    "--data manager --role worker, false",
    "--data new --role worker, true",
    "--data new --init, false",
    "--config missing.conf, false"
  })
  void aWorkerIsSmallAndNoRoleHasAHeapLimitOfItsOwn(String arguments, boolean small)
      throws Exception {
    write("node.conf", "#data = manager\r\ndata-plane = kernel\r\n data = 'worker' # here\r\n");

    List<String> flags = flags(arguments, Map.of());

    assertThat(flags.contains(SERIAL)).isEqualTo(small);
    assertThat(flags).noneMatch(flag -> flag.matches("-Xmx.*|.*MaxRAM.*"));
  }

  @ParameterizedTest
  @CsvSource({
    "proc/meminfo, MemTotal: 1000000 kB, true",
    "sys/fs/cgroup/slice/unit/memory.max, 1073741824, true",
    "sys/fs/cgroup/slice/memory.max, 1073741824, true",
    "sys/fs/cgroup/slice/unit/memory.max, max, false",
    "sys/fs/cgroup/memory/memory.limit_in_bytes, 1073741824, true",
    "sys/fs/cgroup/memory/old/memory.limit_in_bytes, 9223372036854771712, false"
  })
  void aManagerIsSmallWhereMemoryIsScarce(String file, String text, boolean small)
      throws Exception {
    write("proc/self/cgroup", "4:memory:/old\n1:cpu:/\n0::/slice/unit\n");
    write(file, text + "\n");

    assertThat(flags("--data manager", Map.of()).contains(SERIAL)).isEqualTo(small);
  }

  @ParameterizedTest
  @CsvSource({"1g, true", "768m, true", "2048M, true", "4096m, false", "12g, false"})
  void managerUsesTheSerialCollectorOnlyIfMaxRamIsSmall(String memory, boolean small)
      throws Exception {
    assertThat(
            flags("--data manager", Map.of("SWARM_JAVA_OPTS", "-XX:MaxRAM=" + memory))
                .contains(SERIAL))
        .isEqualTo(small);
  }

  @Test
  void aNodeThatCarriesTrafficKeepsTheOptimizingCompiler() throws Exception {
    assertThat(flags("--data worker", Map.of())).doesNotContain(CLIENT_COMPILER);
    assertThat(flags("--data worker", Map.of("SWARM_DATA_PLANE", "kernel")))
        .contains(CLIENT_COMPILER);
  }

  @ParameterizedTest
  @CsvSource({
    "0, kernel, true",
    "0-1, kernel, true",
    "0-1, user-space, false",
    "0-15, kernel, false"
  })
  void aManagerWithAmpleMemoryLosesTheOptimizingCompilerOnlyOnFewCpus(
      String cpus, String plane, boolean loses) throws Exception {
    write("sys/devices/system/cpu/online", cpus + "\n");

    assertThat(flags("--data manager --data-plane " + plane, Map.of()).contains(CLIENT_COMPILER))
        .isEqualTo(loses);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node --data manager", "node --data worker", "doctor"})
  void everyCommandHasCompactObjectHeaders(String command) throws Exception {
    assertThat(launch(command, Map.of())).contains("-XX:+UseCompactObjectHeaders");
  }

  @ParameterizedTest
  @CsvSource({
    "SWARM_JAVA_OPTS, -XX:+UseG1GC, -XX:+UseSerialGC",
    "JAVA_TOOL_OPTIONS, -XX:+UseZGC, -XX:NewRatio=5",
    "JDK_JAVA_OPTIONS, -Xms1g, -Xms32m",
    "JAVA_TOOL_OPTIONS, -XX:-UseCompactObjectHeaders, -XX:+UseCompactObjectHeaders",
    "JDK_JAVA_OPTIONS, -XX:+UsePerfData, -XX:-UsePerfData",
    "JDK_JAVA_OPTIONS, @flags, -XX:+UseSerialGC",
    "SWARM_JAVA_OPTS, -Xmx30m, -Xms32m",
    "SWARM_JAVA_OPTS, -XX:MinHeapFreeRatio=50, -XX:MaxHeapFreeRatio=40",
    "JAVA_TOOL_OPTIONS, -XX:TieredStopAtLevel=4, -XX:TieredStopAtLevel=1"
  })
  void theOperatorsFlagsWin(String variable, String own, String leftOut) throws Exception {
    String worker = "--data worker --data-plane kernel";

    assertThat(flags(worker, Map.of(variable, "-Xmx2g -Dmail=a@b"))).contains(leftOut);
    assertThat(flags(worker, Map.of(variable, own))).doesNotContain(leftOut);
  }
}
