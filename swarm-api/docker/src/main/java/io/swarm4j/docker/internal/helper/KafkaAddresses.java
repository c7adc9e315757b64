package io.swarm4j.docker.internal.helper;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.View;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the ports of localhost in the responses of a Kafka broker on one connection. A broker
 * advertises the port that the compose file publishes, but a test may have moved it to a free port.
 * The broker's settings are left alone, because they can be in any variable or file, and some
 * images derive their listeners from them.
 *
 * <p>Kafka writes an address as a host name followed by a port of four bytes, or of two in
 * DescribeQuorum, so only the headers of messages are parsed. The same bytes could be a user's
 * data. A connection is therefore changed only if it begins with the request ApiVersions, as that
 * of every Kafka client does, and only in the responses that advertise brokers. {@link
 * KafkaRecords} skips the records in those responses.
 */
public final class KafkaAddresses {
  private static final List<ByteBuffer> HOSTS =
      List.of(US_ASCII.encode("localhost"), US_ASCII.encode("127.0.0.1"));
  private static final Pattern MOVED = Pattern.compile("(\\d{1,5})=(\\d{1,5})");
  private static final int HOST_BYTES = 9;
  private static final int API_VERSIONS = 18;
  private static final int MAX_FIRST_REQUEST = 1024;

  /**
   * The requests Metadata, FindCoordinator, DescribeQuorum, DescribeCluster and ShareAcknowledge.
   */
  private static final Set<Integer> ASK_FOR_BROKERS = Set.of(3, 10, 55, 60, 79);

  private static final int DESCRIBE_QUORUM = 55;
  private static final int PRODUCE = 0;
  private static final int FETCH = 1;
  private static final int SHARE_FETCH = 78;
  private static final int FIRST_PRODUCE_WITH_BROKERS = 10;

  /** How many requests Produce are remembered. Those with {@code acks=0} are never answered. */
  private static final int MAX_PRODUCES = 1024;

  private final Map<Integer, Integer> replacements;

  /** The header of a request has its size, type, version and correlation id. */
  private final Messages requests = new Messages(12);

  /** The header of a response has its size and correlation id. */
  private final Messages responses = new Messages(8);

  /** The responses that may advertise brokers and have yet to arrive, by correlation id. */
  private final Map<Integer, KafkaRecords> awaited = new ConcurrentHashMap<>();

  /** The correlation ids of the awaited responses whose ports have two bytes. */
  private final Set<Integer> shortPorts = ConcurrentHashMap.newKeySet();

  private final Deque<Integer> produces = new ArrayDeque<>();

  private volatile boolean isKafka;
  private boolean hasBegun;
  private @Nullable KafkaRecords current;
  private int portBytes = Integer.BYTES;
  private byte[] heldBack = new byte[0];

  /**
   * Takes the port at which the test reaches a broker, for each port that a broker may advertise.
   */
  KafkaAddresses(Map<Integer, Integer> replacements) {
    this.replacements = replacements;
  }

  /**
   * Returns the port of localhost for each port that a broker of a service may advertise. A broker
   * also advertises the ports of the other brokers of its stack.
   */
  public static Map<Integer, Integer> replacementsFor(ServiceSpec service, View view) {
    Map<Integer, Integer> ports = new HashMap<>();
    Set<Integer> published = new HashSet<>();
    for (Service each : view.services()) {
      each.spec().endpoint().ports().forEach(port -> published.add(port.published()));
      MOVED
          .matcher(each.spec().task().container().env().getOrDefault("SWARM_MOVED_PORTS", ""))
          .results()
          .forEach(
              pair -> ports.put(Integer.valueOf(pair.group(1)), Integer.valueOf(pair.group(2))));
    }
    // A port that only the test's properties name is published without having been moved.
    for (PortSpec port : service.endpoint().ports()) {
      if (port.published() != 0 && !published.contains(port.target())) {
        ports.putIfAbsent(port.target(), port.published());
      }
    }
    return ports;
  }

  /** Examines data from the client. Must be called by one thread. */
  void sent(ByteBuffer data) {
    if (!replacements.isEmpty() && (isKafka || !hasBegun)) {
      requests.split(data, this::requested, (_, _, _) -> {});
    }
  }

  private void requested(ByteBuffer header) {
    int type = header.getShort(4);
    if (!hasBegun) {
      hasBegun = true;
      isKafka =
          Integer.compareUnsigned(header.getInt(0), MAX_FIRST_REQUEST) < 0
              && type == API_VERSIONS
              && header.get(6) == 0;
    } else if (isKafka) {
      KafkaRecords response = responseTo(type, header.getShort(6));
      if (response != null) {
        awaited.put(header.getInt(8), response);
      }
      if (type == DESCRIBE_QUORUM) {
        shortPorts.add(header.getInt(8));
      } else if (type == PRODUCE) {
        produces.add(header.getInt(8));
        if (produces.size() > MAX_PRODUCES) {
          awaited.remove(produces.remove());
        }
      }
    }
  }

  private static @Nullable KafkaRecords responseTo(int type, int version) {
    return switch (type) {
      case FETCH -> KafkaRecords.ofFetch(version);
      case SHARE_FETCH -> KafkaRecords.ofShareFetch(version);
      case PRODUCE -> version >= FIRST_PRODUCE_WITH_BROKERS ? KafkaRecords.none() : null;
      default -> ASK_FOR_BROKERS.contains(type) ? KafkaRecords.none() : null;
    };
  }

  /**
   * Replaces the ports in data from the broker, and returns the data to pass on. The last bytes of
   * an incomplete list of brokers are held back until the next call, because an address can be
   * split between two calls.
   */
  ByteBuffer received(ByteBuffer data) {
    if (!isKafka) {
      return data;
    }
    int held = heldBack.length;
    ByteBuffer all =
        held == 0 ? data : ByteBuffer.allocate(held + data.limit()).put(heldBack).put(data).flip();
    heldBack = new byte[0];
    responses.split(
        all.slice(held, all.limit() - held),
        header -> {
          current = awaited.remove(header.getInt(4));
          portBytes = shortPorts.remove(header.getInt(4)) ? Short.BYTES : Integer.BYTES;
        },
        (at, count, complete) -> {
          if (current != null) {
            int from = at + current.skip(all.slice(held + at, count));
            int start = from == 0 ? 0 : held + from;
            int end = held + at + count;
            replacePorts(all.slice(start, end - start));
            if (!complete) {
              heldBack = new byte[Math.min(end - start, HOST_BYTES + portBytes - 1)];
              all.get(end - heldBack.length, heldBack).limit(end - heldBack.length);
            }
          }
        });
    return all;
  }

  private void replacePorts(ByteBuffer data) {
    for (int port = HOST_BYTES; port + portBytes <= data.limit(); port++) {
      if ((portBytes == Short.BYTES || data.getShort(port) == 0)
          && HOSTS.contains(data.slice(port - HOST_BYTES, HOST_BYTES))) {
        int low = port + portBytes - Short.BYTES;
        int advertised = data.getChar(low);
        data.putShort(low, replacements.getOrDefault(advertised, advertised).shortValue());
      }
    }
  }

  private interface BodyParts {
    /** Receives the position and length of a part, and whether it completes its message. */
    void accept(int at, int count, boolean complete);
  }

  /** Divides one direction of a connection into messages, each of which begins with its size. */
  private static final class Messages {
    private final ByteBuffer header;
    private long bodyLeft;

    Messages(int headerBytes) {
      header = ByteBuffer.allocate(headerBytes);
    }

    void split(ByteBuffer data, Consumer<ByteBuffer> onHeader, BodyParts onPartOfBody) {
      int at = 0;
      while (at < data.limit()) {
        if (bodyLeft > 0) {
          int count = (int) Math.min(bodyLeft, data.limit() - at);
          onPartOfBody.accept(at, count, count == bodyLeft);
          at += count;
          bodyLeft -= count;
        } else if (header.put(data.get(at++)).position() >= Integer.BYTES) {
          long left = Integer.toUnsignedLong(header.getInt(0)) + Integer.BYTES - header.position();
          if (!header.hasRemaining()) {
            onHeader.accept(header);
            bodyLeft = left;
            header.clear();
          } else if (left == 0) {
            header.clear(); // A raw SASL token can be shorter than a header.
          }
        }
      }
    }
  }
}
