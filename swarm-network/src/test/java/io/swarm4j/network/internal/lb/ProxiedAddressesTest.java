package io.swarm4j.network.internal.lb;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.swarm4j.model.Ip;
import io.swarm4j.network.internal.lb.ProxiedAddresses.MalformedException;
import io.swarm4j.testing.FuzzTest;
import io.swarm4j.testing.Mutations;
import io.swarm4j.time.Chance;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

class ProxiedAddressesTest {

  private static List<byte[]> headers() {
    List<byte[]> headers = new ArrayList<>();
    headers.add("PROXY UNKNOWN\r\n".getBytes(US_ASCII));
    for (String address : List.of("192.0.2.7", "2001:db8::7")) {
      InetSocketAddress client = new InetSocketAddress(Ip.parse(address).toInetAddress(), 40_000);
      for (ProxyProtocol version : List.of(ProxyProtocol.V1, ProxyProtocol.V2)) {
        ByteBuf header = Unpooled.buffer();
        ProxyHeader.write(version, client, client, header);
        headers.add(ByteBufUtil.getBytes(header));
      }
    }
    return headers;
  }

  @FuzzTest
  void whateverAClientBeginsWithIsAHeaderOrRefusedOrAwaitsMore() throws Exception {
    Chance chance = Chance.seeded(6);
    List<byte[]> headers = headers();
    LongAdder read = new LongAdder();
    Mutations.repeat(
        20_000,
        () -> {
          byte[] header = headers.get(chance.nextInt(headers.size()));
          ByteBuf bytes = Unpooled.wrappedBuffer(Mutations.of(header, chance));
          try {
            if (ProxiedAddresses.read(bytes) == null) {
              assertThat(bytes.readerIndex()).isZero();
              assertThat(bytes.readableBytes()).isLessThan(ProxiedAddresses.MAX_LENGTH);
            } else {
              assertThat(bytes.readerIndex()).isPositive();
              read.increment();
            }
          } catch (MalformedException refused) {
            assertThat(refused.getMessage()).isNotEmpty();
          }
        });
    assertThat(read.sum()).isPositive();
  }
}
