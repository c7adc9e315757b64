package io.swarm4j.engine;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.seal.FileErrors;
import io.swarm4j.text.internal.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * How an endpoint proves itself over TCP, and whom it lets in; PEM files.
 *
 * @param certificate the server's certificate chain
 * @param key its private key
 * @param clientAuthority certificates that clients' certificates must descend from; null lets
 *     anybody in who reaches the port
 */
public record TlsOptions(Path certificate, Path key, @Nullable Path clientAuthority) {

  SslContext context() {
    try {
      SslContextBuilder builder =
          SslContextBuilder.forServer(pem(certificate), pem(key)).protocols("TLSv1.3", "TLSv1.2");
      if (clientAuthority != null) {
        builder.trustManager(pem(clientAuthority)).clientAuth(ClientAuth.REQUIRE);
      }
      return builder.build();
    } catch (SSLException | IllegalArgumentException unusable) {
      throw new SwarmException(
          "TLS cannot be set up from " + files() + ": " + unusable.getMessage(), unusable);
    }
  }

  private static InputStream pem(Path file) {
    try {
      return new ByteArrayInputStream(TextFile.pem(file));
    } catch (IOException unreadable) {
      throw new SwarmException(
          "cannot read " + file + ", which TLS needs: " + FileErrors.reason(unreadable, file),
          unreadable);
    }
  }

  private List<Path> files() {
    return clientAuthority == null
        ? List.of(certificate, key)
        : List.of(certificate, key, clientAuthority);
  }
}
