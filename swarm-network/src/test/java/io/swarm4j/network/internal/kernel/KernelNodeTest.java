package io.swarm4j.network.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node;
import io.swarm4j.model.OverlayKey;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.network.internal.allocator.AllocatorFixture;
import io.swarm4j.network.internal.allocator.AllocatorOptions;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how one node's data plane follows changes in the swarm, using a fake kernel that records
 * its commands.
 */
class KernelNodeTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Loop loop = time.newLoop("node");
  private final List<String> told = new ArrayList<>();
  private final AllocatorFixture swarm =
      new AllocatorFixture(
          AllocatorOptions.DEFAULT.withAddressForEveryNode(true).withCoolDown(Duration.ZERO));
  private final Network network = swarm.overlay("backend", "10.0.9.0/24");
  private final Node self = swarm.node("m1", "10.77.0.1");
  private final Service web = swarm.service(AllocatorFixture.spec("web", "backend"));
  private KernelNode node;
  private String refused = "";
  private String interfaces = "2: eth0 inet 10.77.0.1/24 brd 10.77.0.255 scope global eth0";

  @BeforeEach
  void begin() {
    KernelPlane plane =
        KernelPlane.builder(Ip.parse("10.77.0.1"), time.newLoop("kernel"))
            .commands(this::answer)
            .build();
    node = new KernelNode(self.id(), plane, loop, swarm.view(), overlays -> {});
  }

  private String answer(List<String> command, String input) {
    String line = String.join(" ", command);
    if (!refused.isEmpty() && (line + " " + input).contains(refused)) {
      throw new KernelException("Operation not supported");
    }
    told.add(line + " " + input);
    return line.contains(" addr show") ? interfaces : "";
  }

  private void follow() {
    loop.execute(() -> node.reset(swarm.view()));
  }

  private CompletableFuture<Map<NetworkId, Overlay>> ready(Task task) {
    CompletableFuture<Map<NetworkId, Overlay>> ready = node.ready(task).toCompletableFuture();
    time.settle();
    return ready;
  }

  private Ip address() {
    return swarm.view().node(self.id()).attachments().get(0).address();
  }

  private String bridge() {
    return "s4jb" + swarm.view().network(network.id()).vni();
  }

  @Test
  void aTaskThatComesAsTheLastOfItsNetworkLeavesGetsTheAddressThatTheNodeHasFromThenOn() {
    Task first = swarm.reach(swarm.task(web, 1), TaskState.ASSIGNED);
    Ip former = address();
    follow();
    assertThat(ready(first).join().get(network.id()).address()).isEqualTo(former);

    swarm.delete(first);
    Task second = swarm.reach(swarm.task(web, 1), TaskState.ASSIGNED);
    assertThat(address()).isNotEqualTo(former);
    CompletableFuture<?> early = ready(second);
    assertThat(early).as("the node's network is of an earlier state").isNotDone();

    follow();
    assertThat(ready(second).join().get(network.id()).address()).isEqualTo(address());
    assertThat(early).isCompleted();
    assertThat(told)
        .as("the bridge has moved")
        .anyMatch(line -> line.contains("addr add " + address() + "/24 dev " + bridge()));
  }

  @Test
  void aStateWithALowerRevisionReplacesTheWholeConfiguration() {
    swarm.reach(swarm.task(web, 1), TaskState.ASSIGNED);
    long revision = swarm.view().revision();
    loop.execute(
        () -> node.reset(View.of(revision + 1_000_000, List.of(swarm.view().cluster(), self))));
    time.settle();
    told.clear();

    follow();
    time.settle();

    assertThat(told)
        .anyMatch(line -> line.contains("addr add " + address() + "/24 dev " + bridge()));
    assertThat(node.appliedRevision()).isEqualTo(revision);
  }

  @Test
  void aTaskOfANetworkWithIpv6WaitsForBothAddressesOfTheNode() {
    Network dual = swarm.network(NetworkSpecBuilder.builder().name("dual").ipv6(true).build());
    Service six = swarm.service(AllocatorFixture.spec("six", "dual"));
    Task task = swarm.reach(swarm.task(six, 1), TaskState.ASSIGNED);
    follow();
    Overlay overlay = ready(task).join().get(dual.id());
    assertThat(swarm.view().node(self.id()).attachments())
        .extracting(Attachment::address)
        .contains(overlay.address(), overlay.ipv6().address());
    assertThat(told)
        .anyMatch(
            line -> line.contains("addr replace " + overlay.ipv6() + " dev " + overlay.bridge()));

    Task later = swarm.reach(swarm.task(six, 2), TaskState.ASSIGNED);
    follow();
    ready(later).join();
    assertThat(swarm.view().node(self.id()).attachments())
        .as("a change takes no address from the node")
        .extracting(Attachment::address)
        .contains(overlay.address(), overlay.ipv6().address());
  }

  @ParameterizedTest
  @CsvSource({
    "xfrm, CONFIG_INET_ESP",
    "table bridge, CONFIG_NF_TABLES_BRIDGE",
    "'tc ', CONFIG_NET_CLS_BPF"
  })
  void onlyTasksOfEncryptedNetworksAreRefusedWhileTheHostLacksAFeature(
      String command, String feature) {
    refused = command;
    Network secret =
        swarm.network(NetworkSpecBuilder.builder().name("secret").encrypted(true).build());
    List<OverlayKey> keys = List.of(new OverlayKey(1, Payload.of("key"), Instant.EPOCH));
    swarm.run(tx -> tx.put(tx.cluster().withOverlayKeys(keys)));
    Service db = swarm.service(AllocatorFixture.spec("db", "secret"));
    Task encrypted = swarm.reach(swarm.task(db, 1), TaskState.ASSIGNED);
    Task plain = swarm.reach(swarm.task(web, 1), TaskState.ASSIGNED);
    String device = "link add s4jx" + swarm.view().network(secret.id()).vni();
    follow();

    assertThatThrownBy(() -> ready(encrypted).getNow(null))
        .hasMessageContainingAll("network secret", feature, "Operation not supported");
    assertThat(ready(plain).getNow(null)).containsOnlyKeys(network.id());
    assertThat(told).noneMatch(line -> line.contains(device));

    refused = "";
    time.advance(Duration.ofMinutes(1));
    assertThat(ready(encrypted).getNow(null)).containsKey(secret.id());
    assertThat(told).anyMatch(line -> line.contains(device));
  }

  @Test
  void existingRulesAreKeptUntilTheStateIsKnown() {
    loop.execute(() -> node.reset(View.EMPTY));
    node.started(new TaskId(1, 1), new NetworkNamespace("/proc/1/ns/net"));
    time.advance(Duration.ofSeconds(10));
    assertThat(told).noneMatch(line -> line.startsWith("nft -f"));

    follow();
    time.settle();
    assertThat(told).anyMatch(line -> line.startsWith("nft -f"));
  }

  @Test
  void connectedCompletesWhenTheTaskStartsOrAfterATimeout() {
    follow();
    TaskId quick = new TaskId(1, 1);
    CompletableFuture<?> first = node.connected(quick).toCompletableFuture();
    CompletableFuture<?> never = node.connected(new TaskId(2, 2)).toCompletableFuture();
    time.advance(Duration.ofSeconds(1));
    assertThat(first).isNotDone();

    node.started(quick, new NetworkNamespace("/proc/self/ns/net"));
    time.settle();
    assertThat(first).isCompleted();
    assertThat(node.connected(quick)).isCompleted();
    assertThat(never).isNotDone();

    time.advance(Duration.ofSeconds(3));
    assertThat(never).isCompleted();
  }

  @Test
  void waitForATasksNetworksIsCancelledWhenTheTaskEnds() {
    Task task = swarm.reach(swarm.task(web, 1), TaskState.ASSIGNED);
    CompletableFuture<?> waiting = ready(task);
    node.ended(task.id());
    time.settle();
    assertThat(waiting).isCancelled();
  }

  @Test
  void missingInterfaceIsReportedUntilItAppears() {
    PortSpec port = new PortSpec("", Protocol.TCP, 80, 5004, PublishMode.INGRESS, List.of("eth7"));
    Service lost =
        swarm.service(
            AllocatorFixture.spec("lost", "backend").withEndpoint(EndpointSpec.publish(port)));
    swarm.start(swarm.task(lost, 1));
    follow();
    time.advance(Duration.ofSeconds(3));
    assertThat(node.missing()).containsExactly(new MissingInterface(lost.id(), "eth7", 5004));

    interfaces += "\n3: eth7 inet 10.78.0.1/24 scope global eth7";
    time.advance(Duration.ofSeconds(2));
    assertThat(node.missing()).isEmpty();
    assertThat(told).anyMatch(line -> line.contains("10.78.0.1 . 6 . 5004"));
  }
}
