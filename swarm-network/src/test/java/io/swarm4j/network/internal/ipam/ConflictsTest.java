package io.swarm4j.network.internal.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Fault;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.allocator.AllocatorFixture;
import io.swarm4j.testing.Feature;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConflictsTest {
  private final AllocatorFixture swarm = new AllocatorFixture();

  private static NetworkSpec network(String name, String subnet) {
    return NetworkSpecBuilder.builder().name(name).pools(List.of(IpPool.of(subnet))).build();
  }

  @ParameterizedTest
  @CsvSource({
    "0.0.0.0/1, 0.0.0.0/8",
    "127.9.0.0/24, 127.0.0.0/8",
    "169.254.0.0/16, 169.254.0.0/16",
    "169.254.7.0/24, 169.254.0.0/16",
    "239.1.0.0/16, 224.0.0.0/4",
    "255.255.255.0/24, 255.255.255.255/32",
    "::/64, ::/127",
    "fe80:0:0:7::/64, fe80::/10",
    "ff05::/64, ff00::/8"
  })
  void aSubnetInAReservedRangeIsRefused(String subnet, String range) {
    assertThat(SubnetConflicts.check(swarm.view(), network("b", subnet), null, List.of()))
        .anySatisfy(fault -> {
          assertThat(fault.path()).isEqualTo("pools[0].subnet");
          assertThat(fault.accepted()).contains("outside of " + range);
        });
  }

  @Test
  @Feature("K02")
  void aSubnetThatOverlapsAnotherNetworkOrAForeignRouteIsRefused() {
    Network backend = swarm.overlay("backend", "10.0.9.0/24");
    List<Subnet> routes = List.of(Subnet.parse("10.0.2.0/24"));

    assertThat(SubnetConflicts.check(swarm.view(), network("b", "10.0.9.128/25"), null, routes))
        .singleElement()
        .satisfies(fault -> {
          assertThat(fault.code()).isEqualTo(Fault.Code.IN_USE);
          assertThat(fault.path()).isEqualTo("pools[0].subnet");
          assertThat(fault.accepted()).contains("of network 'backend'");
        });
    assertThat(SubnetConflicts.check(swarm.view(), network("b", "10.0.2.0/24"), null, routes))
        .singleElement()
        .satisfies(fault -> assertThat(fault.accepted()).contains("a route outside the swarm"));
    assertThat(SubnetConflicts.check(swarm.view(), backend.spec(), backend.id(), routes)).isEmpty();
    assertThat(SubnetConflicts.check(swarm.view(), network("b", "10.0.8.0/24"), null, routes))
        .isEmpty();
  }
}
