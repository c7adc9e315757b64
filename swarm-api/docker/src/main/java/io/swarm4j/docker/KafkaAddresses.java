package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * Replaces the ports of localhost in the responses of a Kafka broker on one connection. This covers
 * a broker whose advertised address is in a file of its image, where {@link MovedPorts} cannot find
 * it.
 *
 * <p>Kafka writes an address as a host name followed by a port of four bytes, so the replacement
 * needs no parser. The same bytes could be data in another protocol. A connection is therefore
 * changed only if it begins with the request ApiVersions, as that of every Kafka client does.
 */
final class KafkaAddresses {
  private static final List<ByteBuffer> HOSTS =
      List.of(US_ASCII.encode("localhost"), US_ASCII.encode("127.0.0.1"));
  private static final int HOST_BYTES = 9;
  private static final int API_VERSIONS = 18;
  private static final int MAX_FIRST_REQUEST = 1024;

  private final Map<Integer, Integer> replacements;
  private boolean decided;
  private volatile boolean isKafka;

  /**
   * Takes the port at which the test reaches a broker, for each port that a broker may advertise.
   */
  KafkaAddresses(Map<Integer, Integer> replacements) {
    this.replacements = replacements;
  }

  /** Examines data from the client. Must be called by one thread. */
  void sent(ByteBuffer data) {
    if (!decided) {
      decided = true;
      isKafka =
          data.limit() >= 8
              && Integer.compareUnsigned(data.getInt(0), MAX_FIRST_REQUEST) < 0
              && data.getShort(4) == API_VERSIONS
              && data.get(6) == 0;
    }
  }

  /** Replaces the ports in data from the broker. */
  void received(ByteBuffer data) {
    if (!isKafka || replacements.isEmpty()) {
      return;
    }
    for (int port = HOST_BYTES; port + Integer.BYTES <= data.limit(); port++) {
      if (data.getShort(port) == 0 && HOSTS.contains(data.slice(port - HOST_BYTES, HOST_BYTES))) {
        data.putInt(port, replacements.getOrDefault(data.getInt(port), data.getInt(port)));
      }
    }
  }
}
