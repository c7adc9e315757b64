package io.swarm4j.engine.http;

import io.swarm4j.os.internal.HeapShare;
import java.time.Duration;

/**
 * The limits that an HTTP server enforces on its clients.
 *
 * @param headerBytes the maximum size of the request line, and separately of all headers, in bytes
 * @param bodyBytes the maximum size of a request body, in bytes
 * @param requestTime the maximum time from the first byte of a request to the last
 * @param idleTime the maximum time that a connection may stay idle between requests
 * @param connections the maximum number of concurrent connections
 * @param heldBytes the maximum total size of the bodies of all unanswered requests, in bytes.
 *     Bodies of up to 16 KiB are not counted.
 */
public record HttpLimits(
    int headerBytes,
    int bodyBytes,
    Duration requestTime,
    Duration idleTime,
    int connections,
    long heldBytes) {

  /**
   * The default limits: 16 KiB of headers, a 4 MiB body, 30 seconds to send a request, 10 minutes
   * of idle time and 8192 connections. The bodies of unanswered requests may take a sixteenth of
   * the heap, but at least 8 MiB and at most 32 MiB.
   */
  public static final HttpLimits DEFAULT =
      new HttpLimits(
          16 << 10,
          4 << 20,
          Duration.ofSeconds(30),
          Duration.ofMinutes(10),
          8192,
          HeapShare.of(16, 8 << 20, 32 << 20));
}
