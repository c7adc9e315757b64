package io.swarm4j.docker.internal.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.docker.HostRuntimes;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.kernel.KernelConfig;
import io.swarm4j.network.internal.kernel.KernelPlane;
import io.swarm4j.network.internal.kernel.NetworkNamespace;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.TestJvm;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the monitoring of kernel changes with the real {@code nft} and {@code ip} in a network
 * namespace.
 */
@Tag("integration")
@Timeout(180)
@Tag("engines")
class HostWatchTest {
  private static final String BURST =
      "for i in $(seq 0 9999); do echo route add 198.18.$((i / 250)).$((i % 250)) dev eth0; done"
          + " | ip -batch -; ip route flush root 198.18.0.0/16";

  private final Time time = new RealTime();
  private final Loop loop = time.newLoop("test");
  private final HostSubnets subnets = new HostSubnets();
  private Process holder;
  private NetworkNamespace host;

  @BeforeAll
  static void requireRoot() {
    DockerHosts.require();
  }

  @BeforeEach
  void makeHost() throws IOException {
    holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo up; read end").start();
    assertThat(holder.inputReader(UTF_8).readLine()).isEqualTo("up");
    host = NetworkNamespace.ofProcess(holder.pid());
    shell("ip link add eth0 up type bridge; ip addr add 192.0.2.1/24 dev eth0");
  }

  @AfterEach
  void removeHost() {
    loop.close();
    holder.destroyForcibly();
  }

  private String shell(String line) {
    return DockerHosts.run(List.of("nsenter", "--net=" + host.path(), "sh", "-ec", line));
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(Thread.currentThread().isInterrupted()).as("timed out").isFalse();
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
    }
  }

  private List<ProcessHandle> monitors() {
    return ProcessHandle.current()
        .descendants()
        .filter(child -> child.info().commandLine().orElse("").matches("\\S+( -o)? monitor.*"))
        .filter(child -> NetworkNamespace.ofProcess(child.pid()).identity().equals(host.identity()))
        .toList();
  }

  private KernelMonitor monitor(String program) {
    return program.equals("nft")
        ? KernelMonitor.ofRules(host, time, "test", loop)
        : KernelMonitor.ofRoutes(host, time, "test", loop);
  }

  /**
   * A monitor misses changes that are made before it is ready, so the test repeats each change
   * until it is reported.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nft | nft 'table ip swarm4j { chain own { accept; }; }'; nft flush ruleset
          nft | iptables-nft -A FORWARD -j DROP
          ip  | ip route add 10.1.0.0/16 dev eth0; ip route del 10.1.0.0/16
          ip  | ip rule add pref 100 table 5344; ip rule del pref 100
          ip  | ip addr add 192.0.2.2/32 dev eth0; ip addr del 192.0.2.2/32 dev eth0
          """)
  void monitorReportsChangesAndItsProcessEndsOnClose(String program, String change) {
    Semaphore told = new Semaphore(0);
    try (KernelMonitor monitor = monitor(program)) {
      monitor.start(told::release);

      await(() -> shell(change).isEmpty() && told.tryAcquire());

      assertThat(monitors()).hasSize(1);
    }
    await(() -> monitors().isEmpty());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          delete rule ip swarm4j output handle 3              | false
          delete rule inet swarm4j_scopes input handle 3      | false
          add rule ip filter FORWARD comment "swarm4j" accept | false
          '# ERROR: We lost some netlink events!'             | false
          add rule ip swarm4j turns_6_80 goto published2_tcp  | true
          delete rule ip swarm4j turns_6_80 handle 9          | true
          """)
  void theSwarmsOwnChangesOfRulesBringNoCheck(String line, boolean ignored) {
    assertThat(KernelMonitor.IGNORED_RULES.matcher(line).lookingAt()).isEqualTo(ignored);
  }

  @ParameterizedTest
  @ValueSource(strings = {"killed", "flooded"})
  void monitorNotifiesItsListenerWhenItStopsListening(String fate) {
    Semaphore told = new Semaphore(0);
    try (KernelMonitor monitor = monitor("ip")) {
      monitor.start(told::release);
      await(() -> monitor.isListening() && monitors().size() == 1);

      if (fate.equals("killed")) {
        monitors().forEach(ProcessHandle::destroyForcibly);
      } else {
        await(() -> shell(BURST).isEmpty() && !monitor.isListening());
      }

      await(() -> !monitor.isListening() && told.tryAcquire() && monitors().isEmpty());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "dead monitors", "a burst", "legacy iptables"})
  void flushedRulesAreRestoredAndNewRoutesAreDetected(String trouble) {
    String iptables = trouble.equals("legacy iptables") ? "iptables-legacy" : "iptables-nft";
    shell(iptables + " -P FORWARD DROP");
    Runnable enter = () -> HostRuntimes.enter(Path.of(host.path()));
    try (KernelPlane plane =
            KernelPlane.builder(Ip.parse("192.0.2.1"), time.newLoop("kernel"))
                .namespace(host)
                .build();
        HostWatch watch =
            new HostWatch(host, enter, plane, subnets, () -> {}, _ -> {}, time, "test")) {
      plane.apply(KernelConfig.empty(1)).toCompletableFuture().join();
      watch.start();
      await(() -> monitors().size() == 2);
      List<ProcessHandle> first = monitors();
      if (trouble.equals("dead monitors")) {
        monitors().forEach(ProcessHandle::destroyForcibly);
      } else if (trouble.equals("a burst")) {
        shell(BURST);
      }

      shell(iptables + " -F; ip route add 10.1.0.0/16 dev eth0");
      await(() -> shell(iptables + " -S").contains("s4jb"));
      shell("nft delete table ip swarm4j");
      await(() -> shell("nft list tables").contains("swarm4j"));

      List<Subnet> routes = List.of(Subnet.parse("10.1.0.0/16"), Subnet.parse("192.0.2.0/24"));
      await(() -> subnets.complete(NodeDescription.UNKNOWN).hostSubnets().equals(routes));
      if (trouble.equals("nothing")) {
        assertThat(first).allMatch(ProcessHandle::isAlive);
      }
    }
    await(() -> monitors().isEmpty());
  }

  /** A program that runs one monitor in the network namespace that its argument names. */
  static final class Node {
    public static void main(String[] args) throws IOException {
      Time time = new RealTime();
      KernelMonitor.ofRules(new NetworkNamespace(args[0]), time, "node", time.newLoop("node"))
          .start(() -> {});
      System.in.read();
    }
  }

  @Test
  void aMonitorDoesNotOutliveANodeThatIsKilled() throws Exception {
    Process node = TestJvm.of(Node.class).arguments(host.path()).process().start();
    try {
      await(() -> monitors().size() == 1);
      long monitor = monitors().get(0).pid();

      node.toHandle().destroyForcibly();

      await(() -> !NetworkNamespace.ofProcess(monitor).identity().equals(host.identity()));
    } finally {
      node.destroyForcibly();
    }
  }
}
