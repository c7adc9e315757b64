package io.swarm4j.raft.internal.ratis;

import io.swarm4j.model.SwarmException;
import io.swarm4j.security.internal.JdkTls;
import java.security.Provider;
import java.util.List;
import java.util.Locale;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SupportedCipherSuiteFilter;

/**
 * Chooses the provider, the protocol and the cipher suites of every connection between nodes. Each
 * choice is explicit, because the JVM's defaults belong to the application, and because by default
 * the Ratis server works only with its bundled BoringSSL library.
 */
public final class TlsProvider {

  private static final String PROPERTY = "swarm4j.tls.provider";

  /**
   * The cipher suites of the JDK's provider, in the order of preference. The JDK uses the
   * processor's AES instructions only in code that the optimizing compiler has compiled. In a JVM
   * that is new or runs without that compiler, AES-GCM is several times slower than ChaCha20, and
   * one large log entry delays the heartbeats behind it until the leader steps down.
   */
  private static final List<String> JDK_CIPHERS =
      List.of("TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384");

  /** AES-GCM is about ten times faster than ChaCha20 once the JVM has optimized it. */
  private static final List<String> JDK_CIPHERS_FOR_THROUGHPUT =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /**
   * The only protocol. {@code PeerAuthenticator} prevents resumed sessions only in this version.
   */
  private static final String PROTOCOL = "TLSv1.3";

  private TlsProvider() {}

  /** Configures a connection that carries heartbeats. */
  public static SslContextBuilder configure(SslContextBuilder builder) {
    return configure(builder, JDK_CIPHERS);
  }

  /** Configures a connection that carries the traffic of tasks. */
  public static SslContextBuilder configureForThroughput(SslContextBuilder builder) {
    return configure(builder, JDK_CIPHERS_FOR_THROUGHPUT);
  }

  private static SslContextBuilder configure(SslContextBuilder builder, List<String> jdkCiphers) {
    SslProvider provider = available();
    Provider jdk = JdkTls.provider();
    if (provider != SslProvider.JDK || jdk == null) {
      // Another provider keeps gRPC's suites. Conscrypt selects no certificate if it gets only
      // ours.
      return GrpcSslContexts.configure(builder, provider).protocols(PROTOCOL);
    }
    return GrpcSslContexts.configure(builder, jdk)
        .protocols(PROTOCOL)
        .ciphers(jdkCiphers, SupportedCipherSuiteFilter.INSTANCE);
  }

  /** Configures the connections that Ratis opens. */
  public static GrpcTlsConfig.Builder configure(GrpcTlsConfig.Builder builder) {
    SslProvider provider = available();
    builder.setSslProvider(provider).setProtocols(PROTOCOL);
    Provider jdk = provider == SslProvider.JDK ? JdkTls.provider() : null;
    if (jdk == null) {
      return builder;
    }
    return builder
        .setJsseProviderName(jdk.getName())
        .setCipherSuites(JDK_CIPHERS)
        .setCipherSuiteFilter(SupportedCipherSuiteFilter.INSTANCE);
  }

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
