package io.swarm4j.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.NetworkSpec.IpPool;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OverlappingPoolsTest {

  private static NetworkSpec network(String... subnets) {
    return NetworkSpec.overlay("n").withPools(Stream.of(subnets).map(IpPool::of).toList());
  }

  @Test
  void adjacentSubnetsInAnyOrderAreAccepted() {
    assertThat(network("10.0.1.0/24", "fd00::/64", "10.0.0.0/24", "10.0.2.0/23").pools())
        .hasSize(4);
  }

  @Test
  void eachSubnetInsideAnotherIsFound() {
    assertThatThrownBy(() -> network("10.1.9.0/24", "10.2.0.0/24", "10.1.0.0/16", "10.1.0.0/24"))
        .hasMessageContainingAll("pools[2].subnet: '10.1.0.0/16'", "not overlap 10.1.9.0/24")
        .hasMessageContaining("pools[3].subnet: '10.1.0.0/24'");
  }
}
