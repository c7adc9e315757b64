package io.swarm4j.raft.internal.ratis;

import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/** Chooses who does TLS between nodes. Unless told, Ratis's server insists on its BoringSSL. */
public final class TlsProvider {

  private TlsProvider() {}

  /**
   * BoringSSL where it loads: a handshake of Java 17 takes several times as long, which decides
   * whether thousands of nodes can connect at once. Else the JDK.
   */
  public static SslProvider available() {
    TransportInitializer.run();
    return OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
  }
}
