package io.swarm4j.network.internal.kernel;

import static io.swarm4j.network.internal.allocator.AllocatorFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.allocator.AllocatorFixture;
import io.swarm4j.network.internal.allocator.AllocatorOptions;
import io.swarm4j.network.internal.kernel.KernelConfig.Isolation;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelConfig.Target;
import io.swarm4j.network.internal.kernel.KernelConfig.VirtualService;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the kernel configuration that isolates the tasks of different scopes. */
class IsolationPlannerTest {
  private static final ServiceSpec WEB =
      spec("web", "app").withEndpoint(EndpointSpec.publish(PortSpec.ingress(0, 80)));
  private static final ServiceSpec ROUTER =
      spec("router")
          .withLabels(Map.of(NetworkLookup.ROUTER_LABEL, "true"))
          .withEndpoint(EndpointSpec.publish(PortSpec.host(443, 443)));

  private final AllocatorFixture swarm =
      new AllocatorFixture(AllocatorOptions.DEFAULT.withAddressForEveryNode(true));
  private final Map<TaskId, NetworkNamespace> namespaces = new TreeMap<>();
  private Node node;
  private Task plain;

  @BeforeEach
  void begin() {
    swarm.ingress();
    swarm.overlay("app");
    node = swarm.node("m1", "10.77.0.1");
    plain = run(swarm.service(WEB));
  }

  private Task run(Service service) {
    Task task = swarm.start(swarm.task(service, 1));
    namespaces.put(task.id(), NetworkNamespace.named(task.id().toString()));
    return task;
  }

  private Task signUp(String scope) {
    swarm.network(scope, NetworkSpec.overlay("app"));
    return run(swarm.service(scope, WEB));
  }

  private KernelPlanner planner() {
    KernelPlanner planner = new KernelPlanner(node.id(), View.EMPTY);
    planner.reset(swarm.view());
    return planner;
  }

  private KernelConfig config() {
    return planner().config(swarm.view(), namespaces);
  }

  private List<Ip> reachedBy(Task task) {
    return config().tasks().stream()
        .filter(local -> local.id().equals(task.id().toString()))
        .flatMap(local -> local.services().stream())
        .flatMap((VirtualService service) -> service.endpoints().stream())
        .toList();
  }

  private static Ip address(Task task, int network) {
    return task.attachments().get(network).address();
  }

  private static List<String> rules(Isolation isolation) {
    return new IsolationTable(isolation, 4789)
        .create().stream().filter(command -> command.startsWith("add rule")).toList();
  }

  @Test
  void withoutScopesThereIsNothing() {
    run(swarm.service(ROUTER));

    assertThat(config().isolation()).isEqualTo(Isolation.NONE);
  }

  @Test
  void onlyRoutersTranslateTheAddressesOfScopesOnTheIngressNetwork() {
    Task acme = signUp("acme");
    Task globex = signUp("globex");
    Task router = run(swarm.service(ROUTER));

    assertThat(reachedBy(acme)).containsExactly(address(acme, 0));
    assertThat(reachedBy(plain)).containsExactlyInAnyOrder(address(plain, 0), address(plain, 1));
    assertThat(reachedBy(router)).contains(address(acme, 1), address(globex, 1));
    Isolation isolation = config().isolation();
    assertThat(isolation.links().values())
        .containsExactlyInAnyOrder(address(acme, 1), address(globex, 1));
    assertThat(isolation.callers()).hasSize(2).contains(address(router, 0));
    assertThat(isolation.routers()).extracting(PublishedPort::port).containsExactly(443);
    assertThat(isolation.mesh()).hasSize(3);
    assertThat(config().published())
        .as("a port of the task's own node leads to its own network")
        .flatExtracting(PublishedPort::targets)
        .contains(new Target(address(acme, 0), 80), new Target(address(plain, 1), 80));
  }

  @Test
  void aServiceThatLosesItsLabelIsNoCallerAnyMore() {
    signUp("acme");
    Task task = run(swarm.service(ROUTER));
    Service router = swarm.view().service(task.serviceId());
    KernelPlanner planner = planner();

    Service after = swarm.update(router, ROUTER.withLabels(Map.of()));

    assertThat(planner.apply(List.of(new Change(router, after)), swarm.view())).isTrue();
    assertThat(planner.config(swarm.view(), namespaces).isolation().callers())
        .doesNotContain(address(task, 0));
  }

  @Test
  void aSignUpAddsElementsAndNoRule() {
    signUp("acme");
    Isolation before = config().isolation();
    signUp("globex");
    Isolation after = config().isolation();

    assertThat(rules(after)).isEqualTo(rules(before));
    assertThat(new IsolationTable(before, 4789).changesTo(new IsolationTable(after, 4789)))
        .hasSize(2)
        .allMatch(command -> command.startsWith("add element"));
  }

  @Test
  void allAddressesOfNodesAndTheSubnetsOfTheirEnginesAreKnown() {
    signUp("acme");
    KernelPlanner planner = planner();
    Node before = swarm.view().node(node.id());
    List<Subnet> own =
        Stream.of(
                "192.0.2.7/32",
                "2001:db8::7/128",
                "172.17.5.0/24",
                "172.17.0.0/16",
                "172.18.0.0/16")
            .map(Subnet::parse)
            .toList();

    Node after =
        swarm.run(tx -> tx.put(before.withDescription(before.description().withOwnRanges(own))));

    assertThat(planner.apply(List.of(new Change(before, after)), swarm.view())).isTrue();
    assertThat(config().isolation().nodes())
        .extracting(Ip::toString)
        .containsExactly("10.77.0.1", "192.0.2.7", "2001:db8::7");
    assertThat(config().isolation().engines()).containsExactly(own.get(3), own.get(4));
  }

  @Test
  void rulesDropTrafficToLinkLocalAddresses() {
    signUp("acme");

    assertThat(rules(config().isolation()))
        .anyMatch(rule -> rule.endsWith("leaving ip daddr 169.254.0.0/16 drop"));
  }
}
