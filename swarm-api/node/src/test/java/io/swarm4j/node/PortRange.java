package io.swarm4j.node;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves a range of ports for the clusters of this JVM, so that a test in another JVM cannot take
 * the ports of a stopped member. The reservation is a UDP socket on the first port of the range,
 * which the system releases when the JVM exits.
 */
final class PortRange {
  private static final int LOWEST = 10_000;
  private static final int RANGES = 30;
  private static final int SIZE = 300;
  private static final int STEP = 3;
  private static final DatagramSocket RESERVATION = reserve();

  private static int offset;

  private PortRange() {}

  /** Returns the first of three consecutive ports. The range starts over when it is used up. */
  static synchronized int next() {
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
