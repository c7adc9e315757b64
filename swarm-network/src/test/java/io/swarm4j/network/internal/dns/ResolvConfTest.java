package io.swarm4j.network.internal.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the parsing of {@code resolv.conf}. */
class ResolvConfTest {
  @Test
  void serversDomainsAndOptions(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("resolv.conf");
    assertThat(ResolvConf.nameServers(file)).isEmpty();
    assertThat(ResolvConf.settings(file)).isEmpty();
    Files.writeString(
        file,
        """
        # search none.example
        search corp.example  example.org
          nameserver 127.0.0.1
        nameserver fe80::1%eth0
        options ndots:2 timeout:1
        """);
    assertThat(ResolvConf.nameServers(file))
        .containsExactly(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 53));
    assertThat(ResolvConf.settings(file))
        .containsExactly("search corp.example example.org", "options ndots:2 timeout:1");
  }
}
