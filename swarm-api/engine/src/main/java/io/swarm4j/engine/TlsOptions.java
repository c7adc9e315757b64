package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.swarm4j.model.SwarmException;
import io.swarm4j.security.Certificates;
import io.swarm4j.security.internal.JdkTls;
import io.swarm4j.security.internal.PrivateKeys;
import io.swarm4j.store.seal.FileErrors;
import io.swarm4j.text.internal.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The PEM files that configure TLS for a TCP port of {@link EngineApi} or {@link MonitorApi}.
 *
 * <pre>{@code
 * TlsOptions tls = new TlsOptions(Path.of("server.pem"), Path.of("server.p8"), Path.of("ca.pem"));
 * }</pre>
 *
 * <p>See {@code docs/java-api.md} in the manual.
 *
 * @param certificate the server's certificate, followed by any intermediate certificates
 * @param key the server's private key in PKCS #8, PKCS #1 or SEC 1 format, without a passphrase
 * @param clientAuthority the root certificates that client certificates must chain to. If null, the
 *     handshake accepts any client that can reach the port.
 */
public record TlsOptions(Path certificate, Path key, @Nullable Path clientAuthority) {

  SslContext context() {
    return context(ClientAuth.REQUIRE);
  }

  /**
   * Reads the files and builds the server's TLS context.
   *
   * @param clients whether a client certificate is required or optional. This is ignored if there
   *     is no {@link #clientAuthority}.
   */
  SslContext context(ClientAuth clients) {
    List<X509Certificate> chain = read(certificate, Certificates::parse);
    PrivateKey own = read(key, PrivateKeys::parse);
    if (!PrivateKeys.arePair(own, chain.getFirst().getPublicKey())) {
      throw new SwarmException(
          key
              + " is not the private key of the first certificate in "
              + certificate
              + " ("
              + chain.getFirst().getSubjectX500Principal()
              + "); use the key for which that certificate was issued");
    }
    warnUnlessValid(certificate, chain.getFirst());
    try {
      SslContextBuilder builder =
          SslContextBuilder.forServer(own, chain)
              .sslProvider(SslProvider.JDK)
              .sslContextProvider(JdkTls.provider())
              .protocols("TLSv1.3", "TLSv1.2");
      if (clientAuthority != null) {
        builder.trustManager(read(clientAuthority, Certificates::parse)).clientAuth(clients);
      }
      return builder.build();
    } catch (SSLException | IllegalArgumentException unusable) {
      throw new SwarmException(
          "TLS cannot be set up from " + files() + ": " + unusable.getMessage(), unusable);
    }
  }

  /**
   * Logs a warning if the certificate has expired or is not valid yet. This is not an error,
   * because a node must run its tasks even if a certificate renewal was missed.
   */
  private static void warnUnlessValid(Path file, X509Certificate certificate) {
    try {
      certificate.checkValidity();
    } catch (CertificateException outdated) {
      LoggerFactory.getLogger(TlsOptions.class)
          .warn(
              "clients will reject the certificate in {}, which has expired or is not valid yet"
                  + " (valid from {} until {}); renew the certificate, or correct the system clock",
              file,
              certificate.getNotBefore().toInstant(),
              certificate.getNotAfter().toInstant());
    }
  }

  private static <T> T read(Path file, Function<String, T> parser) {
    String refusal = "cannot read " + file + ", which TLS needs: ";
    try {
      return parser.apply(new String(TextFile.pem(file), US_ASCII));
    } catch (IOException unreadable) {
      throw new SwarmException(refusal + FileErrors.reason(unreadable, file), unreadable);
    } catch (SwarmException unfit) {
      throw new SwarmException(refusal + unfit.getMessage(), unfit);
    }
  }

  private List<Path> files() {
    return clientAuthority == null
        ? List.of(certificate, key)
        : List.of(certificate, key, clientAuthority);
  }
}
