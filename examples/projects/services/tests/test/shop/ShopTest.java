package shop;

import static io.swarm4j.junit.SwarmTest.Kind.IN_JVM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.junit.SwarmTest;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the whole shop on a swarm of three nodes. The stack is deployed once and shared by all
 * tests.
 */
@SwarmTest(kind = IN_JVM, stack = "shop.yml", setup = QuickFailover.class, awaitSeconds = 300)
class ShopTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @Test
  void anOrderPassesThroughAllServices(Swarm swarm) throws Exception {
    Shop shop = new Shop(swarm);

    String order = shop.order("teapot");

    assertThat(order).contains("\"item\":\"teapot\",\"cents\":600");
    assertThat(shop.get("/orders")).contains(order);
    awaitEnsemble(shop);
  }

  @Test
  void aRollingUpdateLosesNoOrder(Swarm swarm) throws Exception {
    Shop shop = new Shop(swarm);
    List<String> confirmed = new ArrayList<>();

    swarm.services().update("shop_orders", spec -> spec.withEnv("SHOP_RELEASE", "2"));
    var update = swarm.services().awaitConvergedAsync("shop_orders", LIMIT).toCompletableFuture();
    while (!update.isDone()) {
      confirmed.add(shop.order("cup")); // A failed request throws and fails the test.
      Thread.sleep(50);
    }

    update.join();
    assertThat(shop.get("/release")).isEqualTo("2");
    assertThat(shop.get("/orders")).contains(confirmed);
  }

  @Test
  void theShopSurvivesTheLossOfANode(Swarm swarm, Faults faults) throws Exception {
    Shop shop = new Shop(swarm);
    String before = shop.order("saucer");
    NodeId victim =
        swarm.services().tasks("shop_orders").stream()
            .filter(Task::isDesiredAlive)
            .map(Task::nodeId)
            .filter(node -> !node.equals(swarm.nodes().get("m1").id()))
            .findFirst()
            .orElseThrow();

    // The node stays off until the test ends.
    faults.powerOff(swarm.nodes().get(victim.toString()).hostname());
    await().atMost(LIMIT).until(() -> swarm.view().node(victim).status().state() == NodeState.DOWN);
    swarm.stacks().awaitConverged("shop", LIMIT);

    assertThat(swarm.stacks().tasks("shop"))
        .filteredOn(Task::isDesiredAlive)
        .hasSize(8)
        .noneMatch(task -> victim.equals(task.nodeId()));
    awaitEnsemble(shop);
    assertThat(shop.get("/orders")).contains(before);
    assertThat(shop.order("spoon")).contains("spoon");
  }

  @Test
  void zooKeeperElectsAnotherLeaderWhenItsLeaderIsCutOff(Swarm swarm, Faults faults)
      throws Exception {
    Shop shop = new Shop(swarm);
    awaitEnsemble(shop);
    int leader = shop.zooKeeperModes().indexOf("leader");
    List<String> others = new ArrayList<>(List.of("zk.1", "zk.2", "zk.3"));
    String deposed = others.remove(leader);

    try (var cut = faults.partition(List.of(deposed), others)) {
      await().atMost(LIMIT).untilAsserted(() -> assertOthersLead(shop, leader));
      assertThat(shop.order("sugar")).contains("sugar");
    }

    awaitEnsemble(shop);
    assertThat(shop.zooKeeperModes().get(leader)).isEqualTo("follower");
  }

  /**
   * Shows that only a partition reveals the gateway's missing timeout. After a crash or a reset the
   * gateway gets an error immediately, so it does not wait.
   */
  @Test
  void onlyAPartitionShowsThatTheGatewayWaitsForEver(Swarm swarm, Faults faults) throws Exception {
    Shop shop = new Shop(swarm);
    Faults.Link link = faults.between("gateway", "orders");

    try (var reset = link.reset()) {
      assertThat(shop.send("GET", "/release", LIMIT).statusCode()).isEqualTo(502);
    }
    try (var cut = link.partition()) {
      assertThatThrownBy(() -> shop.send("GET", "/release", Duration.ofSeconds(3)))
          .isInstanceOf(HttpTimeoutException.class);
    }
  }

  @Test
  void withATimeOutTheGatewayAnswersDuringAPartition(Swarm swarm, Faults faults) throws Exception {
    swarm.services().update("shop_gateway", spec -> spec.withEnv("ORDERS_TIMEOUT", "PT1S"));
    swarm.services().awaitConverged("shop_gateway", LIMIT);
    Shop shop = new Shop(swarm);

    try (var cut = faults.between("gateway", "orders").partition()) {
      assertThat(shop.send("GET", "/release", LIMIT).statusCode()).isEqualTo(504);
    } finally {
      swarm.services().rollback("shop_gateway"); // The other tests share this swarm.
    }
  }

  private static void assertOthersLead(Shop shop, int cutOff) throws Exception {
    List<String> modes = shop.zooKeeperModes();
    assertThat(modes.get(cutOff)).isEqualTo("none");
    assertThat(modes).containsExactlyInAnyOrder("none", "leader", "follower");
  }

  private static void awaitEnsemble(Shop shop) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(shop.zooKeeperModes())
                    .containsExactlyInAnyOrder("leader", "follower", "follower"));
  }
}
