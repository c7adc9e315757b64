package io.swarm4j.network.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.EndpointSpec.EndpointMode;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.ManagerStatus;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.network.internal.allocator.AllocatorFixture;
import io.swarm4j.network.internal.allocator.AllocatorOptions;
import io.swarm4j.network.internal.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.internal.kernel.KernelConfig.Target;
import io.swarm4j.store.Change;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Checks a node's kernel configuration while the leader waits for this node or for another one. */
class AwaitedNodesTest {
  private final AllocatorFixture swarm =
      new AllocatorFixture(AllocatorOptions.DEFAULT.withAddressForEveryNode(true));
  private final Network ingress = swarm.ingress();
  private final Network back = swarm.overlay("back");
  private final Network vault =
      swarm.network(NetworkSpecBuilder.builder().name("vault").encrypted(true).build());
  private final Node self = node("h1", "10.77.0.1");
  private final Node second = node("h2", "10.77.0.2");
  private final Node third = node("h3", "10.77.0.3");
  private final Service web =
      swarm.service(AllocatorFixture.spec("web", "back").withPort(8080, 80));
  private final KernelPlanner planner = new KernelPlanner(self.id(), swarm.view());
  private int slots;

  private Node node(String name, String address) {
    Node node = swarm.node(name, address);
    return swarm.run(tx ->
        tx.put(
            tx.node(node.id()).withDescription(node.description().withDataPathAddress(address))));
  }

  private Task run(Service service, Node node) {
    Task task = swarm.task(service, ++slots);
    swarm.run(tx ->
        tx.put(
            tx.task(task.id())
                .with()
                .nodeId(node.id())
                .status(TaskStatus.of(TaskState.RUNNING, tx.now(), ""))
                .build()));
    planner.reset(swarm.view());
    return swarm.now(task);
  }

  private boolean change(Node node, UnaryOperator<Node> change) {
    Node before = swarm.view().node(node.id());
    Node after = swarm.run(tx -> tx.put(change.apply(before)));
    return planner.apply(List.of(new Change(before, after)), swarm.view());
  }

  private static Node in(NodeState state, Node node) {
    return node.withStatus(node.status().to(state, "", node.status().since()));
  }

  private boolean crash(Node node) {
    return change(
        node,
        it -> in(NodeState.DISCONNECTED, it).withDescription(CrashNotice.add(it.description())));
  }

  private KernelConfig config(Task local) {
    return planner.config(swarm.view(), Map.of(local.id(), NetworkNamespace.named("task")));
  }

  private LocalTask container(Task local) {
    return config(local).tasks().get(0);
  }

  private static Ip on(Network network, List<Attachment> attachments) {
    return attachments.stream()
        .filter(each -> each.network().equals(network.id()))
        .findFirst()
        .orElseThrow()
        .address();
  }

  private Ip on(Network network, Node node) {
    return on(network, swarm.view().node(node.id()).attachments());
  }

  private void assertBalancedTo(Task client, Task... expected) {
    assertThat(config(client).published().get(0).targets())
        .extracting(Target::address)
        .containsExactlyInAnyOrderElementsOf(
            List.of(expected).stream().map(task -> on(ingress, task.attachments())).toList());
    assertThat(container(client).services().stream().flatMap(each -> each.endpoints().stream()))
        .filteredOn(
            address -> swarm.view().network(back.id()).pools().get(0).subnet().contains(address))
        .containsExactlyInAnyOrderElementsOf(
            List.of(expected).stream().map(task -> on(back, task.attachments())).toList());
  }

  @Test
  void theContainersOfACrashedNodeLeaveTheBalancersUntilItReturns() {
    Task own = run(web, self);
    Task other = run(web, second);

    assertThat(crash(second)).isTrue();
    assertBalancedTo(own, own);

    assertThat(change(second, it -> in(NodeState.READY, it))).isTrue();
    assertBalancedTo(own, own, other);
  }

  @Test
  void aSilentTaskIsAvoidedBeforeAnyOtherAndTheLastTasksStay() {
    Task client =
        run(
            swarm.service(
                AllocatorFixture.spec("client", "back")
                    .withEndpoint(new EndpointSpec(EndpointMode.DNSRR, List.of()))),
            self);
    Task crashed = run(web, second);
    Task silent = run(web, third);
    crash(second);

    planner.avoid(Set.of(silent.id()));
    assertBalancedTo(client, crashed);

    change(second, it -> in(NodeState.READY, it));
    planner.avoid(Set.of(silent.id(), crashed.id()));
    assertBalancedTo(client, crashed, silent);
  }

  @Test
  void queriesGoToANodeOnTheContainersNetworksOnlyAfterTheHandover() {
    Task own = run(web, self);
    run(web, second);
    assertThat(container(own).detour()).isNull();

    planner.handOverNames();

    ToOtherNode detour = (ToOtherNode) container(own).detour();
    assertThat(detour.asked()).containsExactlyInAnyOrder(on(ingress, self), on(back, self));
    assertThat(detour.server()).isIn(on(ingress, second), on(back, second));
    assertThat(planner.outlooks()).isEmpty();
  }

  @Test
  void aWorkerThatLacksOneOfTheNetworksIsNotAskedButAManagerIs() {
    Task own = run(web, self);
    planner.handOverNames();
    assertThat(container(own).detour()).isNull();

    change(third, it -> it.withManager(new ManagerStatus(false, true, "10.77.0.3:2377")));

    assertThat(((ToOtherNode) container(own).detour()).server()).isEqualTo(on(ingress, third));
  }

  @Test
  void aContainerWithAnEncryptedNetworkAsksOnlyThroughThatNetwork() {
    Service db = swarm.service(AllocatorFixture.spec("db", "back", "vault"));
    Task own = run(db, self);
    run(web, third);
    change(third, it -> it.withManager(new ManagerStatus(false, true, "10.77.0.3:2377")));
    planner.handOverNames();
    assertThat(container(own).detour()).isNull();

    run(db, second);

    assertThat(((ToOtherNode) container(own).detour()).server()).isEqualTo(on(vault, second));
  }

  @Test
  void theChoiceOutlastsAnElectionButNotTheRestartOfTheChosenNode() {
    Task own = run(web, self);
    run(web, second);
    planner.handOverNames();
    NameDetour first = container(own).detour();
    run(web, third);

    change(second, it -> in(NodeState.UNKNOWN, it));
    assertThat(container(own).detour()).isEqualTo(first);

    change(
        second,
        it -> it.withDescription(RestartNotice.add(it.description(), Duration.ofMinutes(1))));
    assertThat(((ToOtherNode) container(own).detour()).server())
        .isIn(on(ingress, third), on(back, third));

    crash(third);
    assertThat(container(own).detour()).isNull();
  }
}
