package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades the nodes of the previous release to this build, one by one, while the swarm is in use.
 * No confirmed write may be lost, and the tasks of the other nodes must keep running. The upgraded
 * node's own tasks stop with it, because they are its child processes.
 */
@Timeout(600)
@Tag("slow")
class RollingUpgradeTest {
  private static final String RELEASES = "/io/swarm4j/compatibility/released/";

  private static final int REPLICAS = 4;
  private static final int WRITES_BEFORE_KILL = 12;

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

  @BeforeEach
  void findRelease() throws Exception {
    released = released();
  }

  /** Starts a node of the previous release. The names of managers begin with "m". */
  private void start(String name) throws IOException {
    Path silent = Files.writeString(root.resolve("logback.xml"), "<configuration/>");
    // The long heartbeat period lets an upgraded node return before its tasks are rescheduled.
    // Logging is off.
    String options = "JAVA_TOOL_OPTIONS=-Dheartbeat=10 -Dlogback.configurationFile=" + silent;
    (name.startsWith("m") ? managers : workers)
        .add(
            new NodeProcess(root, name, "127.0.0.1:0", seconds, List.of("env", options), released));
  }

  private void assemble(String... names) throws IOException {
    for (String name : names) {
      start(name);
    }
    all().forEach(NodeProcess::awaitReady);
    managers.getFirst().ask("init");
    joinAndDeploy();
  }

  /**
   * Lets the previous release run a swarm at level 11, which it restores from a backup of 0.11.0.
   */
  private void assembleUnfinished() throws IOException {
    Properties properties = new Properties();
    try (InputStream backup = open("0.11.0/backup");
        InputStream keys = open("0.11.0/release.properties")) {
      Files.copy(backup, root.resolve("m1.backup"));
      properties.load(keys);
    }
    Files.writeString(root.resolve("m1.key"), properties.getProperty("backupKey"));
    for (String name : List.of("m1", "m2", "m3", "w2")) {
      start(name);
    }
    all().forEach(NodeProcess::awaitReady);
    assertThat(managers.getFirst().ask("level 11")).isEqualTo("true");
    // The backup's worker never returns, and these nodes lack the image of the backup's services.
    managers.getFirst().ask("clear w1");
    joinAndDeploy();
  }

  private void joinAndDeploy() {
    NodeProcess first = managers.getFirst();
    all().stream().skip(1).forEach(this::join);
    first.ask("create sleepers " + REPLICAS);
    assertThat(first.ask("settled sleepers " + REPLICAS)).isEqualTo("true");
  }

  private void join(NodeProcess node) {
    NodeProcess first = managers.getFirst();
    String token = first.ask(managers.contains(node) ? "token MANAGER" : "token WORKER");
    node.ask("join " + token + " " + first.ask("address"));
  }

  /**
   * Returns a class path with the release's classes, the test classes and the current libraries.
   */
  private String released() throws Exception {
    Path jar = root.resolve("program.jar");
    try (InputStream in = open("0.12.0/program.jar")) {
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

  private static InputStream open(String name) {
    InputStream in = RollingUpgradeTest.class.getResourceAsStream(RELEASES + name);
    assertThat(in).as(name).isNotNull();
    return in;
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
      assertThat(witness.ask("settled sleepers " + REPLICAS))
          .as("after " + node.name)
          .isEqualTo("true");
    }
    assertThat(sleepers()).as("tasks of all but " + node.name).containsAll(elsewhere);
  }

  @Test
  void upgradeAndDowngradeLoseNoConfirmedWrite() throws Exception {
    assemble("m1", "m2", "m3", "w1");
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

  @Test
  void upgradedManagerOfAnUnfinishedSwarmRefusesWritesUntilItLeadsAndMigrates() throws Exception {
    assembleUnfinished();
    String nodes = managers.getFirst().ask("nodes");
    NodeProcess leader =
        managers.stream()
            .filter(each -> nodes.contains(each.name + ":READY:LEADER"))
            .findFirst()
            .orElseThrow();
    List<NodeProcess> followers = managers.stream().filter(each -> each != leader).toList();
    NodeProcess upgraded = followers.getFirst();
    NodeProcess lagging = followers.getLast();

    upgraded.kill();
    upgraded.start(today);
    upgraded.awaitReady();

    // Only a node that has registered receives the new task of a service that is pinned to it.
    assertThat(leader.ask("run-on " + upgraded.name)).isEqualTo("Converged");
    assertThat(upgraded.tryAsk("config refused")).startsWith("ERR").contains("finish-upgrade");
    assertThat(leader.ask("level 11")).isEqualTo("true");

    // One follower misses a write, so only the upgraded manager can win the next election.
    lagging.kill();
    leader.ask("config before");
    leader.kill();
    lagging.start();
    lagging.awaitReady();
    assertThat(upgraded.ask("level 12")).isEqualTo("true");
    leader.start();
    leader.awaitReady();

    for (NodeProcess manager : managers) {
      assertThat(manager.ask("level 12")).as(manager.name).isEqualTo("true");
      manager.ask("config after-" + manager.name);
      assertThat(manager.ask("configs").split(","))
          .contains("before", "after-" + manager.name)
          .doesNotContain("refused");
    }
    for (NodeProcess node : List.of(leader, lagging, workers.getFirst())) {
      assertThat(upgraded.ask("run-on " + node.name)).as(node.name).isEqualTo("Converged");
    }
  }
}
