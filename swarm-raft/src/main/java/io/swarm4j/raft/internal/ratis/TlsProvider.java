package io.swarm4j.raft.internal.ratis;

import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * Selects the TLS implementation for connections between nodes. The choice must be explicit,
 * because by default the Ratis server works only with its bundled BoringSSL library.
 */
public final class TlsProvider {

  private TlsProvider() {}

  /**
   * Returns BoringSSL if its native library loads, or otherwise the JDK's provider. BoringSSL is
   * preferred because a handshake in Java 17 takes several times as long, which matters when
   * thousands of nodes connect at once.
   */
  public static SslProvider available() {
    TransportInitializer.run();
    return OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
  }
}
