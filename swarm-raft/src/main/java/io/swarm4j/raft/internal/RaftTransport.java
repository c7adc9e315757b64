package io.swarm4j.raft.internal;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** The transport through which the managers of a Raft group communicate. */
public sealed interface RaftTransport {

  /**
   * A transport for managers in one JVM, which call each other directly. No network port is opened.
   *
   * @param network the in-memory network that all managers of the group share
   */
  record InJvm(JvmNetwork network) implements RaftTransport {}

  /**
   * A transport that uses gRPC over TCP.
   *
   * @param bind the address and port to listen on
   * @param addresses the addresses of the other members, which may change at any time
   * @param tls the mutual TLS configuration, or null for plaintext, which is only suitable for
   *     tests on the loopback interface
   */
  record Tcp(InetSocketAddress bind, AddressBook addresses, @Nullable RaftTls tls)
      implements RaftTransport {}
}
