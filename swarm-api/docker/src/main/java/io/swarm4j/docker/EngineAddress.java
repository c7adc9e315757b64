package io.swarm4j.docker;

import com.github.dockerjava.core.LocalDirectorySSLConfig;
import io.swarm4j.model.Check;
import io.swarm4j.model.UnavailableException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The address at which a Docker Engine serves its API.
 *
 * @param uri the address, in the form {@code unix:///path/of/socket} or {@code tcp://host:port}. On
 *     Windows, it may also be {@code npipe:////./pipe/name}
 * @param certificates the directory that contains {@code ca.pem}, {@code cert.pem} and {@code
 *     key.pem} for mutual TLS, or null to connect without TLS
 */
public record EngineAddress(URI uri, @Nullable Path certificates) {

  /** The default address of the engine on this machine, {@code unix:///var/run/docker.sock}. */
  public static final EngineAddress LOCAL = of("unix:///var/run/docker.sock");

  public EngineAddress {
    Check.of("EngineAddress")
        .that(
            isUnix(uri) || isPipe(uri) || ("tcp".equals(uri.getScheme()) && uri.getPort() > 0),
            "uri",
            uri,
            "unix:///path/of/socket or tcp://host:port")
        .orThrow();
  }

  /**
   * Returns the address of an engine that is reached without TLS.
   *
   * @param uri the address, in the form {@code unix:///path/of/socket} or {@code tcp://host:port}
   * @throws IllegalArgumentException if {@code uri} is not a valid URI
   * @throws io.swarm4j.model.InvalidSpecException if the URI has neither of these forms
   */
  public static EngineAddress of(String uri) {
    return new EngineAddress(URI.create(uri), null);
  }

  /**
   * Returns a TLS context that uses the files in {@link #certificates}, or null if this address has
   * no certificates.
   *
   * @throws UnavailableException if one of the three files is missing or unusable
   */
  public @Nullable SSLContext tls() {
    if (certificates == null) {
      return null;
    }
    for (String name : List.of("ca.pem", "cert.pem", "key.pem")) {
      // For a missing file, docker-java returns no context, which would mean plain text.
      if (!Files.isReadable(certificates.resolve(name))) {
        throw new UnavailableException(unusable(name + " is missing or unreadable"));
      }
    }
    try {
      return Objects.requireNonNull(
          new LocalDirectorySSLConfig(certificates.toString()).getSSLContext());
    } catch (RuntimeException invalid) {
      throw new UnavailableException(unusable("a file is not a valid certificate or key"), invalid);
    }
  }

  private String unusable(String cause) {
    return "the TLS certificates in "
        + certificates
        + " for the engine at "
        + uri
        + " cannot be used, because "
        + cause
        + "; put ca.pem, cert.pem and key.pem into that directory, or name another one, for example with DOCKER_CERT_PATH";
  }

  private static boolean isPipe(URI uri) {
    return "npipe".equals(uri.getScheme()) && uri.getPath() != null && !uri.getPath().isEmpty();
  }

  private static boolean isUnix(URI uri) {
    return "unix".equals(uri.getScheme()) && uri.getPath() != null && !uri.getPath().isEmpty();
  }

  @Override
  public String toString() {
    return uri.toString();
  }
}
