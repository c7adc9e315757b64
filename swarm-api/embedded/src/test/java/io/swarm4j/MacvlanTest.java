package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Runtime;
import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NodeDescription.Plugin;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the managers' part of macvlan networks. Only the workers have the parent interface. */
class MacvlanTest {
  private static final Ip FIRST = Ip.parse("192.168.1.64");
  private static final NetworkSpec LAN =
      NetworkSpec.overlay("lan")
          .withDriver("macvlan")
          .withOptions(Map.of("parent", "eth1"))
          .withPools(
              List.of(
                  new IpPool(
                      Subnet.parse("192.168.1.0/24"), new Subnet(FIRST, 31), null, Map.of())));
  private static final NetworkSpec FROM_CONFIG =
      LAN.withPools(List.of()).withOptions(Map.of(Macvlan.CONFIG_FROM, "config"));

  private final VirtualTime time = new VirtualTime(1);
  private final Swarm swarm =
      Swarm.builder()
          .admission(Admission.unrestricted())
          .time(time)
          .managers(1)
          .workers(2)
          .runtime("m1", new Plane(1, "eth0"))
          .runtime("w1", new Plane(2, "eth1"))
          .runtime("w2", new Plane(3, "eth1"))
          .cluster(ClusterSpec.DEFAULT.withOrphanAfter(Duration.ofMinutes(2)))
          .start();

  private record Plane(int host, String link) implements RuntimeFactory, NodeNetwork {
    @Override
    public Runtime create(NodeOptions node, Time time, Loop loop) {
      SimulatedRuntime runtime = SimulatedRuntime.instant(loop, time.newChance());
      runtime.describeAs(
          runtime
              .describe()
              .withHostSubnets(List.of(Subnet.parse("192.168.1.0/24")))
              .withOwnRanges(List.of(Subnet.parse(address() + "/32")))
              .withPlugins(List.of(new Plugin("Network", "macvlan"), Macvlan.parentPlugin(link))));
      return runtime;
    }

    @Override
    public NodeNetwork network() {
      return this;
    }

    @Override
    public String address() {
      return "192.168.1." + host;
    }

    @Override
    public boolean supportsMacvlan() {
      return true;
    }

    @Override
    public void begin(NodeId node, Supplier<View> states, ChangeFeed feed) {}

    @Override
    public CompletionStage<List<Difference>> diagnose(boolean repair) {
      return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public long appliedRevision() {
      return Long.MAX_VALUE;
    }

    @Override
    public CompletionStage<Void> inForce(long revision) {
      return CompletableFuture.completedFuture(null);
    }
  }

  @AfterEach
  void close() {
    swarm.close();
  }

  private void deploy(NetworkSpec network, int replicas) {
    swarm.networks().create(network);
    swarm.services().create(ServiceSpec.of("web", "app").withNetwork("lan").withReplicas(replicas));
    pass(1);
  }

  private void pass(int minutes) {
    time.advance(Duration.ofMinutes(minutes));
  }

  private List<Task> tasks(TaskState state) {
    return swarm.services().tasks("web").stream()
        .filter(task -> task.isDesiredAlive() && task.state() == state)
        .toList();
  }

  private List<Ip> addresses() {
    return tasks(TaskState.RUNNING).stream()
        .map(task -> task.attachments().get(0).address())
        .toList();
  }

  @Test
  void tasksGetTheWholeRangeOnNodesWithTheParentAndFurtherTasksAreRefusedOrWait() {
    deploy(LAN, 2);

    assertThat(addresses()).containsExactlyInAnyOrder(FIRST, FIRST.plus(1));
    assertThat(tasks(TaskState.RUNNING))
        .extracting(task -> swarm.view().node(task.nodeId()).hostname())
        .containsExactlyInAnyOrder("w1", "w2");
    assertThatThrownBy(() -> swarm.services().scale("web", 3))
        .hasMessageContainingAll("at most the 2 addresses", "larger range");

    JobPolicy onRequest = JobPolicy.builder().onRequest(true).build();
    swarm
        .services()
        .create(
            ServiceSpec.of("job", "app")
                .withMode(new ServiceMode.ReplicatedJob(1, 1))
                .withJob(onRequest)
                .withNetwork("lan"));
    swarm.jobs().run("job", Map.of());
    pass(1);

    assertThat(swarm.services().tasks("job").getFirst().status().err())
        .contains("exhausted", "larger range");
  }

  @Test
  void rollingUpdateFinishesInAFullRange() {
    deploy(LAN, 2);

    swarm.services().update("web", spec -> spec.withEnv("VERSION", "2"));
    pass(3);

    assertThat(tasks(TaskState.RUNNING))
        .hasSize(2)
        .allMatch(task -> task.specVersion() == swarm.services().get("web").specVersion());
  }

  @Test
  void addressesOfTheNodesAreNotGivenToTasks() {
    deploy(LAN.withPools(List.of(IpPool.of("192.168.1.0/24"))), 1);

    assertThat(addresses()).containsExactly(Ip.parse("192.168.1.4"));
  }

  @Test
  void taskSaysThatNoNodeHasItsConfigOnlyNetwork() {
    deploy(FROM_CONFIG, 1);

    assertThat(tasks(TaskState.PENDING).get(0).status().err())
        .contains("config-only network", "3 nodes");
  }

  @Test
  void orphanedTaskKeepsItsAddressUntilItsNodeIsRemoved() {
    deploy(LAN, 2);

    swarm.nodes().halt("w1");
    pass(4);
    assertThat(swarm.services().tasks("web")).anyMatch(task -> task.state() == TaskState.ORPHANED);
    assertThat(addresses()).hasSize(1);

    swarm.nodes().remove("w1", false);
    pass(1);
    assertThat(addresses()).hasSize(2);
  }

  @Test
  void addressOnASilentNodeOutlastsItsServiceAndNetworkUntilTheNodeReturns() {
    deploy(LAN, 2);
    swarm.nodes().halt("w1");
    pass(1);
    List<Ip> free = addresses();

    swarm.services().remove("web");
    swarm.networks().remove("lan");
    deploy(LAN, 2);
    assertThat(addresses()).hasSize(1).isEqualTo(free);

    swarm.nodes().join(NodeOptions.worker("w1"));
    pass(1);
    assertThat(addresses()).hasSize(2);
  }

  @Test
  void tenantCanNeitherUseNorCreateANetworkOnTheLan() {
    Network lan = swarm.networks().create(LAN);
    Swarm tenant = swarm.scopes().create("acme", ScopeQuota.NONE);

    for (String reference : List.of("lan", lan.id().toString())) {
      assertThatThrownBy(
              () -> tenant.services().create(ServiceSpec.of("web", "app").withNetwork(reference)))
          .hasMessageContaining("an existing network");
    }
    for (NetworkSpec spec : List.of(LAN, FROM_CONFIG)) {
      assertThatThrownBy(() -> tenant.networks().create(spec))
          .hasMessageContaining("only the default scope may use the LAN");
    }
    assertThat(
            tenant
                .networks()
                .create(LAN.withLabels(Map.of("com.docker.stack.namespace", "shop")))
                .onLan())
        .isFalse();
  }

  @Test
  void networkThatMustBeEncryptedOrInternalDoesNotJoinTheLan() {
    for (NetworkSpec spec :
        List.of(LAN.withEncrypted(true), LAN.withInternal(true), FROM_CONFIG.withInternal(true))) {
      assertThatThrownBy(() -> swarm.networks().create(spec))
          .hasMessageContaining("the LAN cannot be encrypted, internal");
    }
  }

  @Test
  void networkWithoutAParentIsIgnored() {
    deploy(NetworkSpec.overlay("lan").withDriver("macvlan"), 3);

    assertThat(tasks(TaskState.RUNNING)).hasSize(3).allMatch(task -> task.attachments().isEmpty());
    assertThat(NetworkSurroundings.macvlanWarning(swarm.networks().get("lan")).orElseThrow())
        .contains("is ignored", "parent");
  }

  @Test
  void swarmWithoutTheKernelsDataPlaneIgnoresTheDriver() {
    try (Swarm plain = Swarm.builder().network(false).start()) {
      assertThat(plain.networks().create(LAN).onLan()).isFalse();
    }
  }

  @Test
  void aNetworkOnTheLanWithoutARangeGetsAWarning() {
    NetworkSpec whole =
        NetworkSpec.overlay("lan")
            .withDriver("macvlan")
            .withPools(List.of(NetworkSpec.IpPool.of("192.168.1.0/24")));

    assertThat(
            NetworkSurroundings.macvlanWarning(
                    new Network(new NetworkId(1, 1), Meta.NEW, whole, List.of(), 0, true))
                .orElseThrow())
        .contains("--ip-range");
  }
}
