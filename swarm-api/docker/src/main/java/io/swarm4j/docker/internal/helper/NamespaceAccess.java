package io.swarm4j.docker.internal.helper;

import io.swarm4j.internal.runtime.PacketFaults.Connection;
import io.swarm4j.model.Ip;
import io.swarm4j.time.internal.Times;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The access of this JVM to the network namespace of a test's container. The namespace belongs
 * either to a helper, or to the container itself. Implementations are thread-safe.
 */
public sealed interface NamespaceAccess extends Carrier permits HelperContainer, BareNamespace {
  /** Returns the IPv4 addresses of the namespace, by the name of the engine's network. */
  Map<String, Ip> addresses();

  /**
   * Lists the IPv4 sockets of the namespace. This method blocks.
   *
   * @param states the states to select, as {@code /proc/net/tcp} writes them, separated by spaces
   */
  List<Connection> sockets(String protocol, String states) throws IOException;

  /** Returns a stage that completes with an explanation when the access has ended for good. */
  CompletableFuture<String> ended();

  /** Checks whether no connection is open. */
  boolean isIdle();

  /** Waits briefly for the open connections, which may still carry the last output of a task. */
  default void drain() {
    try {
      for (int polls = 20; polls > 0 && !isIdle() && !ended().isDone(); polls--) {
        Times.sleep(25);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Resets the open connections, and releases the addresses. This method blocks. */
  void close();
}
