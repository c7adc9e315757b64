package io.swarm4j.engine.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.swarm4j.engine.TlsOptions;
import io.swarm4j.model.SwarmException;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.JdkTls;
import io.swarm4j.security.internal.PrivateKeys;
import io.swarm4j.text.internal.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.LoggerFactory;

/** Reads the files of {@link TlsOptions}, and builds the TLS context of a server from them. */
public final class TlsContexts {
  private TlsContexts() {}

  public static SslContext of(TlsOptions options) {
    return of(options, ClientAuth.REQUIRE);
  }

  /**
   * Reads the files and builds the server's TLS context.
   *
   * @param clients whether a client certificate is required or optional. This is ignored if there
   *     is no {@link TlsOptions#clientAuthority}.
   */
  public static SslContext of(TlsOptions options, ClientAuth clients) {
    Path certificate = options.certificate();
    Path key = options.key();
    Path clientAuthority = options.clientAuthority();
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
          "TLS cannot be set up from "
              + Stream.of(certificate, key, clientAuthority).filter(Objects::nonNull).toList()
              + ": "
              + unusable.getMessage(),
          unusable);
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
}
