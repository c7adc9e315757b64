package io.swarm4j.engine.http;

import io.swarm4j.store.internal.HeapShare;
import java.time.Duration;

/**
 * What clients may ask of a server.
 *
 * @param headerBytes most bytes of request line and headers, each
 * @param bodyBytes most bytes of a request's body
 * @param requestTime longest time from a request's first byte to its last
 * @param idleTime longest time that a connection may wait for its next request
 * @param connections most connections at a time
 * @param heldBytes most bytes of large bodies, of all requests together that are not answered yet
 */
public record HttpLimits(
    int headerBytes,
    int bodyBytes,
    Duration requestTime,
    Duration idleTime,
    int connections,
    long heldBytes) {

  /** 16 KiB, 4 MiB, 30 s, 10 min, 8192, and 32 MiB, or down to 8 MiB in a small heap. */
  public static final HttpLimits DEFAULT =
      new HttpLimits(
          16 << 10,
          4 << 20,
          Duration.ofSeconds(30),
          Duration.ofMinutes(10),
          8192,
          HeapShare.of(16, 8 << 20, 32 << 20));

  /** With room for eight of the largest bodies. */
  public HttpLimits(
      int headerBytes, int bodyBytes, Duration requestTime, Duration idleTime, int connections) {
    this(headerBytes, bodyBytes, requestTime, idleTime, connections, 8L * bodyBytes);
  }
}
