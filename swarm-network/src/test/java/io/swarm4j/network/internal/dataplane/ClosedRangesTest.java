package io.swarm4j.network.internal.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.network.dataplane.ClosedPort;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClosedRangesTest {
  private static ClosedPort closed(int port, String cause) {
    return new ClosedPort("ftp", "m1", InetSocketAddress.createUnresolved("host", port), cause, "");
  }

  @Test
  void portsWithTheSameCauseShareOneLine() {
    List<ClosedPort> ports = new ArrayList<>(List.of(closed(21, "Permission denied")));
    IntStream.rangeClosed(10_000, 20_000)
        .forEach(port -> ports.add(closed(port, "Too many open files")));

    assertThat(ClosedRanges.describe(ports))
        .containsExactly(
            "service ftp is not reachable at host:21: Permission denied",
            "service ftp is not reachable at host:10000 and 10000 more up to port 20000: Too many open files");
  }
}
