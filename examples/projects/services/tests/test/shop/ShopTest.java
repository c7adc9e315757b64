package shop;

import static io.swarm4j.junit.SwarmTest.Kind.IN_JVM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarm4j.Swarm;
import io.swarm4j.junit.SwarmTest;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The whole shop runs once for all of these tests, on three nodes. */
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
      confirmed.add(shop.order("cup")); // a request that fails ends the test
      Thread.sleep(50);
    }

    update.join();
    assertThat(shop.get("/release")).isEqualTo("2");
    assertThat(shop.get("/orders")).contains(confirmed);
  }

  @Test
  void theShopSurvivesTheLossOfANode(Swarm swarm) throws Exception {
    Shop shop = new Shop(swarm);
    String before = shop.order("saucer");
    NodeId victim =
        swarm.services().tasks("shop_orders").stream()
            .filter(Task::isDesiredAlive)
            .map(Task::nodeId)
            .filter(node -> !node.equals(swarm.nodes().get("m1").id()))
            .findFirst()
            .orElseThrow();

    swarm.nodes().halt(victim.toString());
    swarm.stacks().awaitConverged("shop", LIMIT);

    assertThat(swarm.stacks().tasks("shop"))
        .filteredOn(Task::isDesiredAlive)
        .hasSize(8)
        .noneMatch(task -> victim.equals(task.nodeId()));
    awaitEnsemble(shop);
    assertThat(shop.get("/orders")).contains(before);
    assertThat(shop.order("spoon")).contains("spoon");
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
