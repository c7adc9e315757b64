package io.swarm4j.network.internal.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.network.internal.allocator.AllocatorFixture;
import io.swarm4j.network.internal.endpoint.EndpointTable;
import io.swarm4j.network.internal.lb.BindFailure;
import io.swarm4j.network.internal.lb.Frontend;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the plans that reuse frontends. A plan opens no sockets. */
class FrontendCacheTest {
  private final AllocatorFixture swarm = new AllocatorFixture();
  private final FrontendCache cache = new FrontendCache();
  private final EndpointTable endpoints = EndpointTable.of(swarm.view());
  private final Set<NodeId> halted = new HashSet<>();
  private final Set<NodeId> elsewhere = new HashSet<>();
  private final Set<ServiceId> down = new HashSet<>();
  private final Set<Ip> foreign = new HashSet<>();
  private final MachineAddresses machine =
      new MachineAddresses(
          true,
          address -> !foreign.contains(address),
          null,
          new Neighbours(List.of(Ip.parse("192.0.2.1")), node -> elsewhere.contains(node.id())));
  private final List<Frontend> configured = new ArrayList<>();
  private View planned = swarm.view();

  @Test
  void aChangeOfOneServiceRebuildsOnlyItsFrontends() {
    swarm.ingress();
    NodeId node = swarm.node("one", "127.0.1.1").id();
    for (int i = 0; i < 50; i++) {
      startTask(swarm.service(ServiceSpec.of("s" + i, "app").withPort(5000 + i, 80)), 1, node);
    }
    List<Frontend> before = nextPlan().frontends();

    startTask(swarm.view().serviceNamed("s7"), 2, node);

    swarm.overlay("unrelated");
    FrontendPlan plan = nextPlan();
    assertThat(plan.replaced()).hasSize(before.size() / 50);
    assertThat(plan.frontends())
        .hasSize(before.size() / 50)
        .allMatch(frontend -> frontend.backends().size() == 2);
  }

  @Test
  void theNextPlanRetriesOnlyThePortThatCouldNotBeBound() {
    swarm.ingress();
    swarm.node("one", "127.0.1.1");
    swarm.service(ServiceSpec.of("a", "app").withPort(5000, 80));
    swarm.service(ServiceSpec.of("b", "app").withPort(5001, 80));
    FrontendPlan plan = nextPlan();
    Frontend taken = plan.frontends().get(0);

    plan.retryLater(
        List.of(new BindFailure(taken.id(), taken.binds().get(0), new IOException("in use"))),
        cache);

    assertThat(nextPlan().frontends()).contains(taken).hasSize(configured.size() / 2);
    assertThat(nextPlan().frontends()).isEmpty();
  }

  @Test
  void aPlanFindsTheConflictWithTheHostPortOfAnUnchangedService() {
    swarm.overlay("backend");
    List<NodeId> nodes =
        List.of(
            swarm.node("one", "127.0.1.1").id(),
            swarm.node("two", "127.0.1.2").id(),
            swarm.node("three", "127.0.1.2").id());
    elsewhere.addAll(nodes);
    EndpointSpec port =
        EndpointSpec.publish(
            new PortSpec(
                "", PortSpec.Protocol.TCP, 80, 5000, PortSpec.PublishMode.HOST, List.of()));
    startTask(
        swarm.service(AllocatorFixture.spec("a", "backend").withEndpoint(port)), 1, nodes.get(1));
    assertThat(nextPlan().problems(List.of())).isEmpty();

    startTask(
        swarm.service(AllocatorFixture.spec("b", "backend").withEndpoint(port)), 1, nodes.get(2));

    assertThat(nextPlan().problems(List.of())).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aPlanEqualsAFullRebuildAfterRandomChanges(int seed) {
    Random random = new Random(seed);
    swarm.overlay("backend");
    swarm.node("one", "127.0.1.1");
    swarm.node("two", "127.0.1.2");
    for (int step = 0; step < 300; step++) {
      if (step == 110) {
        swarm.ingress();
      } else if (step == 210) {
        swarm.node("three", "127.0.1.2");
      } else if (step % 25 == 0) {
        swarm.service(randomSpec(random, step));
      } else {
        changeSomething(random, step);
      }

      FrontendPlan plan = nextPlan();

      FrontendPlan rebuilt =
          FrontendPlan.of(planned, EndpointTable.of(planned), machine, halted, down);
      assertThat(configured)
          .as("step %d", step)
          .containsExactlyInAnyOrderElementsOf(rebuilt.frontends());
      assertThat(plan.problems(List.of())).isEqualTo(rebuilt.problems(List.of()));
    }
    for (Service service : swarm.view().services()) {
      swarm.run(tx -> tx.put(tx.service(service.id()).withRemoved(tx.now())));
    }
    assertThat(nextPlan().frontends()).isEmpty();
    assertThat(configured).isEmpty();
    assertThat(cache.size()).isZero();
  }

  private static ServiceSpec randomSpec(Random random, int step) {
    PortSpec port =
        new PortSpec(
            "",
            random.nextBoolean() ? PortSpec.Protocol.TCP : PortSpec.Protocol.UDP,
            80,
            5000 + step,
            random.nextInt(4) == 0 ? PortSpec.PublishMode.HOST : PortSpec.PublishMode.INGRESS,
            List.of());
    return AllocatorFixture.spec("s" + step, "backend").withEndpoint(EndpointSpec.publish(port));
  }

  private void changeSomething(Random random, int step) {
    Service service = pick(random, swarm.view().services());
    NodeId node = pick(random, swarm.view().nodes()).id();
    List<Task> tasks = swarm.view().tasksOf(service.id());
    if (tasks.isEmpty()) {
      startTask(service, step, node);
      return;
    }
    switch (random.nextInt(8)) {
      case 0 -> toggle(halted, node);
      case 1 -> toggle(elsewhere, node);
      case 2 -> toggle(down, service.id());
      case 3 -> pick(random, tasks).attachments().forEach(each -> toggle(foreign, each.address()));
      case 4 -> swarm.delete(pick(random, tasks));
      case 5 ->
          swarm.update(
              service,
              service
                  .spec()
                  .withLabels(
                      Map.of("swarm4j.lb.same-node-first", String.valueOf(random.nextBoolean()))));
      default -> startTask(service, step, node);
    }
  }

  private void startTask(Service service, int slot, NodeId node) {
    Task task = swarm.task(service, slot);
    swarm.run(tx -> tx.put(tx.task(task.id()).withNodeId(node)));
    swarm.start(task);
  }

  private FrontendPlan nextPlan() {
    View view = swarm.view();
    List<StoreObject> objects = new ArrayList<>(view.tasks());
    objects.addAll(view.services());
    objects.addAll(view.networks());
    List<Change> changes = new ArrayList<>();
    for (StoreObject object : objects) {
      if (!object.equals(planned.object(object.id()))) {
        changes.add(new Change(planned.object(object.id()), object));
      }
    }
    for (Task task : planned.tasks()) {
      if (view.task(task.id()) == null) {
        changes.add(new Change(task, null));
      }
    }
    planned = view;
    cache.follow(changes, view, endpoints);
    FrontendPlan plan = FrontendPlan.of(view, endpoints, machine, halted, down, cache);
    if (plan.isWhole()) {
      configured.clear();
    }
    plan.replaced().forEach(gone -> assertThat(configured.remove(gone)).isTrue());
    configured.addAll(plan.frontends());
    return plan;
  }

  private static <T> T pick(Random random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private static <T> void toggle(Set<T> values, T value) {
    if (!values.remove(value)) {
      values.add(value);
    }
  }
}
