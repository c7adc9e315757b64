package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests how networks are sized, and which requests want too many addresses. */
class AddressDemandTest {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  @AutoClose
  private final Swarm swarm =
      Swarm.builder()
          .time(new VirtualTime(1))
          .workers(2)
          .cluster(ClusterSpec.DEFAULT.withAddressPools(List.of(Subnet.parse("10.8.0.0/20"))))
          .runtime((_, time, loop) -> SimulatedRuntime.instant(loop, time.newChance()))
          .start();

  private void deploy(int services, IntFunction<String> keys, String rest) {
    String text =
        IntStream.range(0, services)
            .mapToObj(i -> "  s" + i + ": {image: app" + keys.apply(i) + "}\n")
            .collect(Collectors.joining("", "services:\n", rest));
    swarm.stacks().deployText(text, ComposeOptions.builder("shop").build());
  }

  private Subnet subnetOf(String network) {
    return swarm.networks().get(network).pools().getFirst().subnet();
  }

  private void create(String name, int replicas) {
    swarm.services().create(ServiceSpec.of(name, "app").withNetwork("net").withReplicas(replicas));
  }

  @Test
  void aStackOf200ServicesGetsASubnetWithRoomToDouble() {
    deploy(200, _ -> "", "");

    swarm.stacks().awaitConverged("shop", LIMIT);
    assertThat(subnetOf("shop_default").prefix()).isEqualTo(22);
  }

  @Test
  void aNetworkKeepsItsSubnetAndRefusesOnlyGrowthBeyondIt() {
    swarm.networks().create(NetworkSpec.overlay("net"));
    create("web", 1);
    Subnet first = subnetOf("net");
    swarm.services().scale("web", 252);
    swarm.services().awaitConverged("web", LIMIT);
    long revision = swarm.view().revision();

    assertThatThrownBy(() -> swarm.services().scale("web", 253))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("'net'", "253 addresses", "instead of 254");
    assertThatThrownBy(() -> create("other", 0)).isInstanceOf(InvalidSpecException.class);

    assertThat(swarm.view().revision()).isEqualTo(revision);
    swarm.services().update("web", spec -> spec.withLabel("still", "changeable"));
    swarm.services().scale("web", 250);
    create("other", 1);
    swarm.services().awaitConverged("other", LIMIT);
    assertThat(subnetOf("net")).isEqualTo(first);
  }

  @Test
  void aNetworkThatIsNamedByItsIdCountsToo() {
    Network net =
        swarm
            .networks()
            .create(NetworkSpec.overlay("net").withPools(List.of(IpPool.of("10.9.0.0/29"))));
    swarm
        .services()
        .create(ServiceSpec.of("web", "app").withNetwork(net.id().toString()).withReplicas(3));

    assertThatThrownBy(() -> create("other", 1)).hasMessageContaining("5 addresses");
    assertThatThrownBy(() -> swarm.networks().remove("net")).hasMessageContaining("in use by");
  }

  @Test
  void aNetworkTakesAllOfThePoolsIfTwiceItsDemandDoesNotFit() {
    swarm.networks().create(NetworkSpec.overlay("net"));

    assertThatThrownBy(() -> create("web", 4093)).hasMessageContaining("a free /19 subnet");
    create("web", 2100);

    assertThat(subnetOf("net").prefix()).isEqualTo(20);
  }

  @Test
  void aStackWithMoreNetworksThanThePoolsHoldIsRefusedAsAWhole() {
    IntFunction<String> networks =
        count ->
            IntStream.range(0, count)
                .mapToObj(i -> "  n" + i + ": {}\n")
                .collect(Collectors.joining("", "networks:\n", ""));

    assertThatThrownBy(() -> deploy(17, i -> ", networks: [n" + i + "]", networks.apply(17)))
        .hasMessageContaining("a free /24 subnet");
    assertThat(swarm.services().list()).isEmpty();

    deploy(16, i -> ", networks: [n" + i + "]", networks.apply(16));
    swarm.stacks().awaitConverged("shop", LIMIT);
  }

  @Test
  void anIdleJobAndAConstrainedGlobalServiceWantOnlyWhatTheyRun() {
    swarm
        .networks()
        .create(NetworkSpec.overlay("net").withPools(List.of(IpPool.of("10.9.0.0/29"))));
    JobPolicy onRequest = JobPolicy.builder().onRequest(true).build();
    swarm
        .services()
        .create(
            ServiceSpec.of("job", "app")
                .withNetwork("net")
                .withMode(new ServiceMode.ReplicatedJob(50, 50))
                .withJob(onRequest));
    swarm
        .services()
        .create(
            ServiceSpec.of("agent", "app")
                .withNetwork("net")
                .withMode(new ServiceMode.Global())
                .withConstraint("node.hostname==w1"));

    create("web", 1);

    swarm.services().awaitConverged("web", LIMIT);
    assertThatThrownBy(() -> swarm.services().scale("web", 2)).hasMessageContaining("instead of 6");
  }
}
