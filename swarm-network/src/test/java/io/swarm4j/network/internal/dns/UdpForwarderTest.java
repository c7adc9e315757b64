package io.swarm4j.network.internal.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import io.swarm4j.time.Chance;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the timeouts of forwarded queries, on an event loop with a manual clock. */
class UdpForwarderTest {
  private final MockTicker ticker = Ticker.newMockTicker();
  private final ManualIoEventLoop loop =
      new ManualIoEventLoop(null, Thread.currentThread(), NioIoHandler.newFactory(), ticker);

  @AfterEach
  void closeLoop() {
    var terminated = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    while (!terminated.isDone()) {
      ticker.advance(1, TimeUnit.SECONDS);
      loop.runNow();
    }
  }

  @Test
  void theThirdServerCanAnswerAfterTheFirstHasDeclinedAndTheSecondHasTimedOut() throws IOException {
    try (DatagramSocket declining = server();
        DatagramSocket silent = server();
        DatagramSocket answering = server();
        UdpForwarder forwarder = forwarder(declining, silent, answering)) {
      byte[] query = Dig.query("example.test.", DnsRecordType.A, 0);
      List<byte[]> replies = new ArrayList<>();
      forwarder.ask(query, query.length, "client", null, replies::add);

      reply(declining, DnsResponseCode.REFUSED);
      receive(silent);
      ticker.advance(2, TimeUnit.SECONDS);
      loop.runNow();
      assertThat(replies).as("replies before the third server has answered").isEmpty();
      reply(answering, DnsResponseCode.NOERROR);

      assertThat(replies).hasSize(1);
      assertThat(Dig.read(replies.get(0)).code()).isEqualTo(DnsResponseCode.NOERROR);
    }
  }

  private UdpForwarder forwarder(DatagramSocket... servers) {
    List<InetSocketAddress> addresses =
        Stream.of(servers).map(each -> (InetSocketAddress) each.getLocalSocketAddress()).toList();
    return new UdpForwarder(loop, new Upstreams(loop, () -> addresses), Chance.seeded(1));
  }

  private static DatagramSocket server() throws IOException {
    DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    socket.setSoTimeout(30_000);
    return socket;
  }

  private static DatagramPacket receive(DatagramSocket server) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[512], 512);
    server.receive(packet);
    return packet;
  }

  /** Answers the server's next query, and runs the loop until it has handled the reply. */
  private void reply(DatagramSocket server, DnsResponseCode code) throws IOException {
    DatagramPacket packet = receive(server);
    packet.getData()[2] |= (byte) 0x80;
    packet.getData()[3] = (byte) code.intValue();
    server.send(packet);
    while (loop.runNow() == 0) {
      Thread.onSpinWait();
    }
  }
}
