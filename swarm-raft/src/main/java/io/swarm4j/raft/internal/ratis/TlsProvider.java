package io.swarm4j.raft.internal.ratis;

import io.swarm4j.model.SwarmException;
import java.util.Locale;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * Selects the TLS implementation for connections between nodes. The choice must be explicit,
 * because by default the Ratis server works only with its bundled BoringSSL library.
 */
public final class TlsProvider {

  private static final String PROPERTY = "swarm4j.tls.provider";

  private TlsProvider() {}

  /**
   * Returns the provider that the system property {@code swarm4j.tls.provider} names. The default
   * is the JDK's, because a client without a certificate may crash the JVM through the bundled
   * binding for BoringSSL (CVE-2026-116539). BoringSSL has much faster handshakes.
   *
   * @throws SwarmException if the property names an unknown provider, or one that does not load
   */
  public static SslProvider available() {
    TransportInitializer.run();
    return selected();
  }

  /** Fails as {@link #available} does, but loads no transport for the JDK's provider. */
  public static void check() {
    selected();
  }

  private static SslProvider selected() {
    String name = System.getProperty(PROPERTY, "jdk");
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "jdk" -> SslProvider.JDK;
      case "boringssl" -> boringSsl();
      default ->
          throw new SwarmException(
              "the system property " + PROPERTY + " is '" + name + "'; set it to jdk or boringssl");
    };
  }

  private static SslProvider boringSsl() {
    TransportInitializer.run();
    TransportInitializer.initialize(OpenSsl.class);
    if (!OpenSsl.isAvailable()) {
      throw new SwarmException(
          "the system property "
              + PROPERTY
              + " selects BoringSSL, whose native library does not load; it needs glibc on Linux"
              + " and a temporary directory that allows execution, so provide both, or remove the"
              + " property to use the JDK's TLS",
          OpenSsl.unavailabilityCause());
    }
    return SslProvider.OPENSSL;
  }
}
