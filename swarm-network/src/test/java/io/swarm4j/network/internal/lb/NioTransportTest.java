package io.swarm4j.network.internal.lb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class NioTransportTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void aLoopbackAddressThatEndsIn255CanBeBound() throws IOException {
    Assumptions.assumeTrue(Files.exists(Path.of("/proc/net/if_inet6")), "the kernel has IPv6");
    InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral("127.1.2.255"), 0);
    Transport transport = new NioTransport();

    try (ListenSocket streams = transport.listen(address);
        PacketSocket packets = transport.bindPacket(address)) {
      assertThat(streams.localAddress().getAddress()).isEqualTo(address.getAddress());
      assertThat(packets.localAddress().getAddress()).isEqualTo(address.getAddress());
    }
  }
}
