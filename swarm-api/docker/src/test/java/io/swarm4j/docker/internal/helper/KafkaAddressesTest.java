package io.swarm4j.docker.internal.helper;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaAddressesTest {
  private static final String KAFKA = "000000080012000400000001";
  private static final String POSTGRES = "000000080003000000000001";
  private static final String METADATA = "0000000a0003000c00000002ffff";
  private static final String COORDINATOR = "0000000a000a000400000002ffff";
  private static final String FETCH = "0000000a0001000c00000002ffff";
  private static final String LATER_METADATA = "0000000a0003000c00000003ffff";

  @ParameterizedTest
  @CsvSource({
    KAFKA + METADATA + ", localhost, 9092, 41000",
    KAFKA + COORDINATOR + ", 127.0.0.1, 9092, 41000",
    KAFKA + METADATA + ", localhost, 9093, 9093",
    KAFKA + METADATA + ", the-broker, 9092, 9092",
    KAFKA + FETCH + LATER_METADATA + ", localhost, 9092, 9092",
    POSTGRES + KAFKA + METADATA + ", localhost, 9092, 9092"
  })
  void onlyAMovedPortOfLocalhostInAListOfKafkaBrokersIsReplaced(
      String requests, String host, int advertised, int expected) {
    KafkaAddresses connection = new KafkaAddresses(Map.of(9092, 41000));
    ByteBuffer responses = ByteBuffer.allocate(64).putInt(8).putInt(1).putInt(0);
    responses
        .putInt(host.length() + 8)
        .putInt(2)
        .put(host.getBytes(US_ASCII))
        .putInt(advertised)
        .flip();

    for (byte each : HexFormat.of().parseHex(requests)) {
      connection.sent(ByteBuffer.wrap(new byte[] {each}));
    }
    connection.received(responses.slice(0, 10));
    connection.received(responses.slice(10, responses.limit() - 10));

    assertThat(responses.getInt(responses.limit() - 4)).isEqualTo(expected);
  }

  @Test
  void theShortPortOfAQuorumsListenerIsReplaced() {
    KafkaAddresses connection = new KafkaAddresses(Map.of(9092, 41000));
    connection.sent(
        ByteBuffer.wrap(HexFormat.of().parseHex(KAFKA + "0000000a0037000200000002ffff")));
    ByteBuffer response =
        ByteBuffer.allocate(19)
            .putInt(15)
            .putInt(2)
            .put("localhost".getBytes(US_ASCII))
            .putShort((short) 9092)
            .flip();

    assertThat((int) connection.received(response).getChar(17)).isEqualTo(41000);
  }

  @Test
  void anAddressIsReplacedWhereverTheResponsesAreSplit() {
    byte[] responses = responses(9092);
    for (int size = 1; size <= responses.length; size++) {
      KafkaAddresses connection = new KafkaAddresses(Map.of(9092, 41000, 41000, 42000));
      connection.sent(ByteBuffer.wrap(HexFormat.of().parseHex(KAFKA + METADATA + LATER_METADATA)));
      ByteBuffer passed = ByteBuffer.allocate(responses.length);

      for (int at = 0; at < responses.length; at += size) {
        byte[] piece = Arrays.copyOfRange(responses, at, Math.min(responses.length, at + size));
        passed.put(connection.received(ByteBuffer.wrap(piece)));
      }

      assertThat(passed.array()).as("in pieces of %d bytes", size).isEqualTo(responses(41000));
    }
  }

  /** Returns two lists of two brokers each, and then a response that must keep its port. */
  private static byte[] responses(int port) {
    ByteBuffer all = ByteBuffer.allocate(3 * 34);
    for (int id = 2; id <= 4; id++) {
      all.putInt(30).putInt(id);
      for (String host : List.of("localhost", "127.0.0.1")) {
        all.put(host.getBytes(US_ASCII)).putInt(id < 4 ? port : 9092);
      }
    }
    return all.array();
  }

  @ParameterizedTest(name = "{0} {2}")
  @CsvFileSource(resources = "kafka-responses.csv")
  void theBrokerAfterTheRecordsIsReplacedAndTheRecordsStay(
      String name, short type, short version, String body) {
    String response = HexFormat.of().toHexDigits(body.length() / 2 + 5) + "0000000200" + body;
    byte[] sent = HexFormat.of().parseHex(response);
    for (int size = 1; size <= sent.length; size++) {
      KafkaAddresses connection = new KafkaAddresses(Map.of(0x2384, 0xa028));
      connection.sent(ByteBuffer.wrap(HexFormat.of().parseHex(KAFKA)));
      connection.sent(
          ByteBuffer.allocate(12).putInt(8).putShort(type).putShort(version).putInt(2).flip());
      ByteBuffer passed = ByteBuffer.allocate(sent.length);

      for (int at = 0; at < sent.length; at += size) {
        passed.put(
            connection.received(
                ByteBuffer.wrap(Arrays.copyOfRange(sent, at, Math.min(sent.length, at + size)))));
      }

      assertThat(HexFormat.of().formatHex(passed.array()))
          .as("in pieces of %d bytes", size)
          .isEqualTo(response.replaceFirst("(.*)2384", "$1a028"));
    }
  }
}
