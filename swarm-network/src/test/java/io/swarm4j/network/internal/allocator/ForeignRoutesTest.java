package io.swarm4j.network.internal.allocator;

import static io.swarm4j.network.internal.allocator.AllocatorFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.testing.Feature;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests subnet allocation on hosts that already have their own routes. */
class ForeignRoutesTest {
  private AllocatorFixture swarm = new AllocatorFixture();

  @AfterEach
  void everyAllocationHasOneLivingHolder() {
    assertThat(swarm.defects()).isEmpty();
  }

  @Test
  @Feature("K02")
  void subnetsKeepClearOfForeignRoutes() {
    swarm =
        new AllocatorFixture(
            AllocatorOptions.DEFAULT.withForeignRoutes(List.of(Subnet.parse("10.0.2.0/24"))));
    swarm.ingress();
    Network first = swarm.overlay("first");
    Network second = swarm.overlay("second");
    swarm.service(spec("a", "first", "second"));
    assertThat(swarm.now(first).pools().get(0).subnet()).isEqualTo(Subnet.parse("10.0.1.0/24"));
    assertThat(swarm.now(second).pools().get(0).subnet()).isEqualTo(Subnet.parse("10.0.3.0/24"));
  }

  @ParameterizedTest
  @CsvSource({"10.255.0.0/16, PENDING, 10.0.0.0/24", "10.255.255.0/24, NEW, 10.255.255.0/24"})
  void theIngressNetworkMakesWayForARouteUnlessSomebodyChoseItsSubnet(
      String asked, TaskState state, String subnet) {
    swarm =
        new AllocatorFixture(
            AllocatorOptions.DEFAULT.withForeignRoutes(List.of(Subnet.parse("10.255.255.254/32"))));
    List<IpPool> pools = List.of(IpPool.of(asked));
    Network ingress =
        swarm.network(
            NetworkSpecBuilder.builder().name("ingress").ingress(true).pools(pools).build());

    ServiceSpec web = ServiceSpec.of("web", "app").withPort(8080, 80);

    assertThat(swarm.task(swarm.service(web), 1).state()).isEqualTo(state);
    assertThat(swarm.now(ingress).spec().pools().get(0).subnet()).hasToString(subnet);
  }

  private void report(Node node, String... subnets) {
    List<Subnet> all = Stream.of(subnets).map(Subnet::parse).toList();
    swarm.run(
        tx -> tx.put(tx.node(node.id()).withDescription(node.description().withHostSubnets(all))));
  }

  private String subnetOfNext(String name) {
    Network network = swarm.overlay(name);
    swarm.service(spec(name, name));
    return swarm.now(network).pools().get(0).subnet().toString();
  }

  @Test
  void newSubnetsAvoidTheRoutesThatNodesCurrentlyReport() {
    Node first = swarm.node("w1", "10.0.1.20");
    Node second = swarm.node("w2", "192.0.2.2");
    report(first, "10.0.0.0/24");
    report(second, "10.0.2.128/25");
    assertThat(subnetOfNext("a")).isEqualTo("10.0.3.0/24");

    report(second, "10.0.4.0/24");
    assertThat(subnetOfNext("b")).isEqualTo("10.0.2.0/24");
    assertThat(subnetOfNext("c")).isEqualTo("10.0.5.0/24");
  }

  @Test
  void aTaskThatANodesRouteKeepsWaitingNamesTheNodeAndStartsOnceTheRouteIsGone() {
    Node node = swarm.node("w1", "192.0.2.1");
    report(node, "10.0.0.0/8");
    swarm.overlay("back");
    Task waiting = swarm.task(swarm.service(spec("web", "back")), 1);
    assertThat(waiting.status().err()).contains("node w1 has a route to 10.0.0.0/8");

    report(node, "192.0.2.0/24");

    assertThat(swarm.now(waiting).state()).isEqualTo(TaskState.PENDING);
  }

  @Test
  void noNodeGetsTheRealAddressOfAnotherOnANetworkThatOverlapsItsHost() {
    swarm = new AllocatorFixture(AllocatorOptions.DEFAULT.withAddressForEveryNode(true));
    swarm.ingress();
    Node first = swarm.node("w1", "10.0.0.3");
    report(first, "10.0.0.0/24");

    Node second = swarm.node("w2", "192.0.2.2");

    assertThat(Stream.of(first, second).map(node -> node.attachments().get(0).address().toString()))
        .containsExactly("10.0.0.2", "10.0.0.4");
  }

  @Test
  void aRouteThatTakesTheWholePoolIsNamed() {
    swarm =
        new AllocatorFixture(
            AllocatorOptions.DEFAULT.withForeignRoutes(List.of(Subnet.parse("10.0.0.0/8"))));
    swarm.overlay("back");

    Task waiting = swarm.task(swarm.service(spec("web", "back")), 1);

    assertThat(waiting.status().err()).contains("a route to 10.0.0.0/8", "--default-addr-pool");
  }
}
