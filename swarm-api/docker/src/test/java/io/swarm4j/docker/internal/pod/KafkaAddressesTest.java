package io.swarm4j.docker.internal.pod;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaAddressesTest {
  private static final String KAFKA = "0000003000120004";
  private static final String POSTGRES = "0000003000030000";

  @ParameterizedTest
  @CsvSource({
    KAFKA + ", localhost, 9092, 41000",
    KAFKA + ", 127.0.0.1, 9092, 41000",
    KAFKA + ", localhost, 9093, 9093",
    KAFKA + ", the-broker, 9092, 9092",
    POSTGRES + ", localhost, 9092, 9092"
  })
  void onlyAMovedPortOfLocalhostOnAKafkaConnectionIsReplaced(
      String firstRequest, String host, int advertised, int expected) {
    KafkaAddresses connection = new KafkaAddresses(Map.of(9092, 41000));
    ByteBuffer response =
        ByteBuffer.allocate(host.length() + 4)
            .put(host.getBytes(US_ASCII))
            .putInt(advertised)
            .flip();

    connection.sent(ByteBuffer.wrap(HexFormat.of().parseHex(firstRequest)));
    connection.sent(ByteBuffer.wrap(HexFormat.of().parseHex(KAFKA)));
    connection.received(response);

    assertThat(response.getInt(host.length())).isEqualTo(expected);
  }
}
