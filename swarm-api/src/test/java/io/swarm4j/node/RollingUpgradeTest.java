package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.Repetitions;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades the nodes of a released version to this build, one by one, while the swarm is in use. No
 * confirmed write may be lost, and the tasks of the other nodes must keep running. The upgraded
 * node's own tasks stop with it, because they are its child processes.
 */
@Timeout(600)
@Tag("slow")
class RollingUpgradeTest {
  private static final int REPLICAS = 4;
  private static final int WRITES_BEFORE_KILL = 12;

  /**
   * Under load, version 0.1.0 can fail to form a swarm and leave it half-formed, so the test tries
   * again.
   */
  private static final int TRIES_OF_FIRST_RELEASE = 5;

  /**
   * The pause between two writes. Without it, the writes would take the CPU from a starting node.
   */
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** A unique argument for {@code sleep}, by which this test recognizes its own processes. */
  private final String seconds = "86" + ProcessHandle.current().pid() + ".125";

  private final String today = System.getProperty("java.class.path");
  private final List<NodeProcess> managers = new ArrayList<>();
  private final List<NodeProcess> workers = new ArrayList<>();
  private final List<String> confirmed = new ArrayList<>();
  private final AtomicBoolean over = new AtomicBoolean();
  private final AtomicReference<NodeProcess> replaced = new AtomicReference<>();

  /** Counts the writes that precede the next kill. */
  private volatile CountDownLatch burst = new CountDownLatch(0);

  /** Whether the writer omits its pauses, so that a kill meets a write in flight. */
  private volatile boolean isKilling;

  @TempDir Path root;
  private String released;
  private String options;

  private void assemble(String version, String... names) throws Exception {
    released = released(version);
    Path silent = Files.writeString(root.resolve("logback.xml"), "<configuration/>");
    // The long heartbeat period lets an upgraded node return before its tasks are rescheduled.
    // Logging is off.
    options = "JAVA_TOOL_OPTIONS=-Dheartbeat=10 -Dlogback.configurationFile=" + silent;
    int tries = 0;
    while (!isAssembled(root.resolve("try" + ++tries), names)) {
      assertThat(tries)
          .as("tries to assemble a swarm")
          .isLessThan(version.equals("0.1.0") ? TRIES_OF_FIRST_RELEASE : 1);
      end();
      managers.clear();
      workers.clear();
    }
  }

  private boolean isAssembled(Path folder, String... names) throws IOException {
    Files.createDirectory(folder);
    for (String name : names) {
      (name.startsWith("m") ? managers : workers)
          .add(
              new NodeProcess(
                  folder, name, "127.0.0.1:0", seconds, List.of("env", options), released));
    }
    all().forEach(NodeProcess::awaitReady);
    NodeProcess first = managers.get(0);
    boolean well = first.tryAsk("init").startsWith("OK");
    for (NodeProcess node : all().subList(1, all().size())) {
      if (well) {
        String role = managers.contains(node) ? "MANAGER" : "WORKER";
        String token = first.tryAsk("token " + role).replaceFirst("^OK ", "");
        well = node.tryAsk("join " + token + " " + first.ask("address")).startsWith("OK");
      }
    }
    return well
        && first.tryAsk("create web " + REPLICAS).startsWith("OK")
        && first.tryAsk("settled web " + REPLICAS).equals("OK true");
  }

  /**
   * Returns a class path with the release's classes, the test classes and the current libraries.
   */
  private String released(String version) throws Exception {
    String resource = "/io/swarm4j/compatibility/released/" + version + "/program.jar";
    Path jar = root.resolve("program.jar");
    try (InputStream in = RollingUpgradeTest.class.getResourceAsStream(resource)) {
      assertThat(in).as("the jar that '.ci/released-jar %s' builds", version).isNotNull();
      Files.copy(in, jar);
    }
    String tests =
        Path.of(NodeProgram.class.getProtectionDomain().getCodeSource().getLocation().toURI())
            .toString();
    return jar
        + File.pathSeparator
        + tests
        + File.pathSeparator
        + Arrays.stream(today.split(File.pathSeparator))
            .filter(each -> each.endsWith(".jar"))
            .filter(each -> !Path.of(each).getFileName().toString().startsWith("swarm-"))
            .collect(Collectors.joining(File.pathSeparator));
  }

  private List<NodeProcess> all() {
    List<NodeProcess> all = new ArrayList<>(managers);
    all.addAll(workers);
    return all;
  }

  @AfterEach
  void end() {
    all().forEach(NodeProcess::close);
    sleepers().forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
  }

  private Set<Long> sleepers() {
    return ProcessHandle.allProcesses()
        .filter(process -> process.info().commandLine().orElse("").endsWith("sleep " + seconds))
        .map(ProcessHandle::pid)
        .collect(Collectors.toSet());
  }

  /**
   * Writes continuously through each manager in turn, skipping the manager that is being upgraded.
   */
  private void write() {
    for (int count = 1; !over.get(); count++) {
      NodeProcess manager = managers.get(count % managers.size());
      synchronized (manager) {
        if (manager != replaced.get() && manager.tryAsk("config c" + count).startsWith("OK")) {
          confirmed.add("c" + count);
        }
      }
      burst.countDown();
      if (!isKilling) {
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private void replace(NodeProcess node, String version) throws InterruptedException {
    Set<Long> elsewhere = sleepers();
    elsewhere.removeIf(node::hasStarted);
    isKilling = true;
    burst = new CountDownLatch(WRITES_BEFORE_KILL);
    burst.await();
    replaced.set(node);
    synchronized (node) {
      node.kill();
      isKilling = false;
      node.start(version);
      node.awaitReady();
    }
    replaced.set(null);
    NodeProcess witness = managers.get(node == managers.get(0) ? 1 : 0);
    synchronized (witness) {
      assertThat(witness.ask("settled web " + REPLICAS)).as("after " + node.name).isEqualTo("true");
    }
    assertThat(sleepers()).as("tasks of all but " + node.name).containsAll(elsewhere);
  }

  @Test
  void aNodeThatIsToJoinDrainedStaysOutWhileTheLeaderWouldGiveItTasks() throws Exception {
    assemble("0.1.0", "m1");
    NodeProcess first = managers.get(0);
    String entry = first.ask("token WORKER") + " " + first.ask("address");
    try (NodeProcess late =
        new NodeProcess(root, "late", "127.0.0.1:0", seconds, List.of("env", options), today)) {
      late.awaitReady();

      assertThat(late.tryAsk("join-drained " + entry))
          .startsWith("ERR this node cannot join with the availability drain: the leader has an");
      assertThat(sleepers()).noneMatch(late::hasStarted);
      assertThat(late.tryAsk("join " + entry)).startsWith("OK");
    }
  }

  /**
   * Returns the releases to upgrade from. The default is the newest release, and in the exhaustive
   * check also the oldest, so that the test does not take longer with each release.
   */
  static List<String> releases() {
    return List.of(
        System.getProperty("swarm4j.upgrade.from", Repetitions.of("0.11.0", "0.11.0,0.1.0"))
            .split(","));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void upgradeAndDowngradeLoseNoConfirmedWrite(String version) throws Exception {
    assemble(version, "m1", "m2", "m3", "w1");
    Thread writer = new Thread(this::write, "writer");
    writer.setDaemon(true);
    writer.start();

    for (NodeProcess node : all()) {
      replace(node, today);
    }
    replace(managers.get(1), released);
    replace(workers.get(0), released);
    replace(managers.get(1), today);
    over.set(true);
    writer.join();

    assertThat(confirmed).isNotEmpty();
    for (NodeProcess manager : managers) {
      assertThat(manager.ask("configs").split(",")).contains(confirmed.toArray(String[]::new));
    }
  }
}
