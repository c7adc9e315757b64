package io.swarm4j.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Provides loopback ports to tests that must know a port before they bind it, or that bind it again
 * after a restart. Each JVM reserves its own range below the ephemeral ports, so neither the system
 * nor a test in another JVM takes such a port meanwhile. The reservation is a UDP socket on the
 * first port of the range, which the system releases when the JVM exits.
 */
public final class PortRange {
  private static final int LOWEST = 10_000;
  private static final int RANGES = 30;
  private static final int SIZE = 300;
  private static final int STEP = 3;
  private static final DatagramSocket RESERVATION = reserve();

  private static int offset;

  private PortRange() {}

  /** Returns a port that is free, and whose next port is free too. */
  public static int freePort() {
    while (true) {
      int port = next();
      if (isFree(port) && isFree(port + 1)) {
        return port;
      }
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  /** Returns the first of three consecutive ports. The range starts over when it is used up. */
  private static synchronized int next() {
    offset = offset % (SIZE - STEP) + STEP;
    return RESERVATION.getLocalPort() + offset;
  }

  private static DatagramSocket reserve() {
    int first = ThreadLocalRandom.current().nextInt(RANGES);
    for (int i = 0; ; i++) {
      try {
        return new DatagramSocket(
            LOWEST + (first + i) % RANGES * SIZE, InetAddress.getLoopbackAddress());
      } catch (SocketException taken) {
        if (i == RANGES) {
          throw new IllegalStateException("no range of ports is free; run fewer test JVMs", taken);
        }
      }
    }
  }
}
