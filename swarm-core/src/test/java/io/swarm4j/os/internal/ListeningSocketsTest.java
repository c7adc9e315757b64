package io.swarm4j.os.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListeningSocketsTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @EnabledOnOs(OS.LINUX)
  void aServerIsFoundAtItsOwnAddressWithoutAConnection(boolean onlyIpv4) throws IOException {
    try (ServerSocketChannel server =
        onlyIpv4
            ? ServerSocketChannel.open(StandardProtocolFamily.INET)
            : ServerSocketChannel.open()) {
      server.bind(loopback(7, 0)).configureBlocking(false);
      int port = server.socket().getLocalPort();

      assertThat(ListeningSockets.include(loopback(7, port))).contains(true);
      assertThat(ListeningSockets.include(loopback(8, port))).contains(false);
      assertThat(server.accept()).isNull();
    }
  }

  @Test
  void aServerOnAllAddressesCountsAndAConnectionDoesNot(@TempDir Path dir) throws IOException {
    Path table =
        Files.writeString(
            dir.resolve("tcp"),
            """
              sl  local_address rem_address   st tx_queue rx_queue
               0: 00000000:0050 00000000:0000 0A 00000000:00000000
               1: 00000000:0051 00000000:9C40 01 00000000:00000000
            """);

    assertThat(ListeningSockets.include(loopback(7, 80), List.of(table))).contains(true);
    assertThat(ListeningSockets.include(loopback(7, 81), List.of(table))).contains(false);
  }

  @Test
  void tablesThatAreMissingOrEmptyGiveNoAnswer(@TempDir Path dir) throws IOException {
    Path empty = Files.writeString(dir.resolve("tcp"), "  sl  local_address rem_address   st\n");

    assertThat(ListeningSockets.include(loopback(7, 80), List.of(empty, dir.resolve("tcp6"))))
        .isEmpty();
  }

  private static InetSocketAddress loopback(int last, int port) throws IOException {
    return new InetSocketAddress(
        InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last}), port);
  }
}
