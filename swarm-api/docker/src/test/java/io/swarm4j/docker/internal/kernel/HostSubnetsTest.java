package io.swarm4j.docker.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Subnet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HostSubnetsTest {
  private final HostSubnets host = new HostSubnets();

  private List<Subnet> reported() {
    return host.complete(NodeDescription.UNKNOWN).hostSubnets();
  }

  @Test
  void theHalvesOfADefaultRouteAreNotReported() {
    host.routes(Stream.of("0.0.0.0/1", "128.0.0.0/1", "10.8.0.0/24").map(Subnet::parse).toList());

    assertThat(reported()).containsExactly(Subnet.parse("10.8.0.0/24"));
  }

  @Test
  void aRouterReportsItsPrivateRoutesFirstAndNotAll() {
    List<Subnet> routes = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      routes.add(new Subnet(Ip.v4(198, 18, 0, 0).plus(i * 64L), 26));
    }
    routes.add(Subnet.parse("10.0.3.0/28"));

    host.routes(routes);

    assertThat(reported()).hasSize(256).startsWith(Subnet.parse("10.0.3.0/28"));
  }
}
