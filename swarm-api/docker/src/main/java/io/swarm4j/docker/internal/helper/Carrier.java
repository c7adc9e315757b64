package io.swarm4j.docker.internal.helper;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;

/** Carries the traffic of this JVM to addresses on the networks of the engine. */
interface Carrier {
  /** Returns a helper that reaches an address. This method may block. */
  HelperContainer helperFor(InetSocketAddress target) throws IOException;

  /**
   * Joins {@code local} to a new connection to {@code target}, and blocks until both are closed.
   *
   * @throws IOException if no helper is available, in which case {@code local} is untouched
   */
  default void connect(SocketChannel local, InetSocketAddress target, KafkaAddresses kafka)
      throws IOException {
    helperFor(target).connect(local, target, kafka);
  }
}
