package io.swarm4j.node;

import static io.swarm4j.node.TestCluster.await;
import static io.swarm4j.node.TestCluster.awaitTrouble;
import static io.swarm4j.node.TestCluster.awaitWhole;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.swarm4j.Records;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.UnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests nodes that joined with a token, and that restart at each other's addresses. */
@Tag("slow")
@Timeout(240)
@EnabledOnOs(OS.LINUX)
class ReusedAddressesTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.swarm4j.node");
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> collector =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          logged.add(event.getFormattedMessage());
        }
      };
  private final Map<String, SwarmNode> running = new ConcurrentSkipListMap<>();
  private final String port = TestCluster.freeAddresses(1).get(0).split(":")[1];

  @TempDir Path root;

  @BeforeEach
  void collectLog() {
    collector.start();
    logger.addAppender(collector);
  }

  @AfterEach
  void close() {
    stop(running.keySet().toArray(String[]::new));
    logger.detachAppender(collector);
  }

  private SwarmNode start(String name, int address) {
    SwarmNode node =
        TestNodes.builder(root.resolve(name), name)
            .listen("127.0.0." + (address + 1) + ":" + port)
            .electionTimeout(Duration.ofSeconds(1))
            .start();
    running.put(name, node);
    return node;
  }

  /** Forms a swarm whose managers m1, m2 and so on have the addresses 1, 2 and so on. */
  private void form(int managers) {
    SwarmNode first = start("m1", 1);
    first.init();
    for (int number = 2; number <= managers; number++) {
      start("m" + number, number).join(first.joinToken(NodeRole.MANAGER), first.address());
    }
    awaitWhole(List.copyOf(running.values()));
    for (SwarmNode manager : running.values()) {
      await(() -> manager.managers().size() == managers, manager::managers);
    }
  }

  private void stop(String... names) {
    Stream.of(names)
        .map(running::remove)
        .map(node -> CompletableFuture.runAsync(node::close, work -> new Thread(work).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private Records<String> notes(String manager) {
    return running.get(manager).swarm().records("note", Records.Codec.TEXT);
  }

  private void awaitHealth(String... names) {
    for (String name : names) {
      SwarmNode node = running.get(name);
      await(() -> node.troubles().isEmpty(), node::troubles);
    }
  }

  private boolean isReachable(String manager) {
    return running.get("m1").swarm().knownView().nodes().stream()
        .filter(node -> node.hostname().equals(manager))
        .map(Node::manager)
        .anyMatch(Node.ManagerStatus::reachable);
  }

  @Test
  void twoOfFiveManagersHaveNoQuorumIfOneHasTheAddressOfAThird() {
    form(5);
    stop("m2", "m3");
    start("m3", 2);
    awaitHealth("m1", "m3");
    notes("m3").put("invoice", "open");
    await(() -> isReachable("m3") && !isReachable("m2"), () -> logged);

    SwarmNode first = running.get("m1");
    await(() -> first.warnings().toString().contains("cannot find manager m2"), first::warnings);
    assertThat(first.troubles()).as("a manager with a leader stays ready").isEmpty();

    stop("m4", "m5");

    awaitTrouble(running.get("m1"), "cannot find manager m2", "node m3 now answers");
    assertThatThrownBy(() -> notes("m1").put("invoice", "paid"))
        .isInstanceOf(UnavailableException.class);
    assertThat(logged).noneMatch(line -> line.contains("copy"));
  }

  @Test
  void managersAndAWorkerRecoverAfterAllHaveRotatedTheirAddresses() {
    form(3);
    SwarmNode first = running.get("m1");
    SwarmNode worker = start("w1", 4);
    worker.join(first.joinToken(NodeRole.WORKER), first.address());
    await(() -> worker.managers().size() == 3, worker::managers);
    notes("m1").put("invoice", "paid");
    stop("m1", "m2", "m3", "w1");

    start("m1", 2);
    start("m2", 3);
    start("m3", 4);
    start("w1", 1);

    awaitHealth("w1");
    awaitHealth("m1", "m2", "m3");
    await(() -> isReachable("m2") && isReachable("m3"), () -> logged);
    assertThat(notes("m3").get("invoice")).isEqualTo("paid");
  }

  @Test
  void managersFindEachOtherThroughAnOutdatedManagerAtTheOnlyAddressThatTheyKnow() {
    form(5);
    stop("m5");
    notes("m1").put("invoice", "paid");
    assertThat(notes("m2").get("invoice")).isEqualTo("paid");
    stop("m1", "m2", "m3", "m4");

    // Only m5 is at a known address, and it cannot win an election, because it lacks a write.
    start("m5", 1);
    start("m1", 11);
    start("m2", 12);

    awaitHealth("m1", "m2", "m5");
    assertThat(notes("m5").get("invoice")).isEqualTo("paid");
  }

  @Test
  void managerOfAnotherSwarmAtAPeersAddressIsLoggedOnceAndNamedInTheHealth() {
    form(2);
    stop("m2");
    SwarmNode stranger = start("stranger", 2);
    stranger.init();

    awaitTrouble(running.get("m1"), "cannot find manager m2", stranger.id() + " of another swarm");
    await(() -> logged.stream().anyMatch(line -> line.contains("cannot find")), () -> logged);
    start("m2", 3);

    awaitHealth("m1", "m2");
    notes("m2").put("invoice", "paid");
    assertThat(logged).filteredOn(line -> line.contains("cannot find manager m2")).hasSize(1);
    assertThat(stranger.swarm().nodes().list()).hasSize(1);
  }
}
