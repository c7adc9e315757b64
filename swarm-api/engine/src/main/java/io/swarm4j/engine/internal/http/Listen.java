package io.swarm4j.engine.internal.http;

import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** An address on which an {@link HttpServer} listens. */
public sealed interface Listen {

  /** A Unix socket that only the user who runs this process can open. */
  record Unix(Path path) implements Listen {}

  /**
   * A TCP address.
   *
   * @param address the address to bind, with port 0 for any free port
   * @param tls the TLS context that encrypts connections and verifies client certificates, or null
   *     for plain text
   */
  record Tcp(InetSocketAddress address, @Nullable SslContext tls) implements Listen {}
}
