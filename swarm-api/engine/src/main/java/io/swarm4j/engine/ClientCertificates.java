package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.callers.IssuedCertificates;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Check;
import io.swarm4j.model.ClientAuthority;
import io.swarm4j.model.ClientCertificate;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.SwarmException;
import io.swarm4j.node.internal.pki.ApiAuthority;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Issues and revokes TLS client certificates for the Engine API. Each certificate identifies a
 * {@link Caller} on the ports opened with {@link
 * EngineApi.Builder#tls(java.net.InetSocketAddress)}.
 *
 * <pre>{@code
 * ClientCertificates certificates = ClientCertificates.of(swarm);
 * certificates
 *     .issue(new Caller("ann", "acme", ScopeRole.DEPLOY), Duration.ofDays(90))
 *     .writeTo(Path.of("ann"));
 * // DOCKER_HOST=tcp://manager:2376 DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=ann docker service ls
 *
 * certificates.revoke("acme", "ann");
 * }</pre>
 *
 * <p>A certificate is valid at every manager. It is signed by a separate certificate authority, so
 * it is never accepted as a node certificate. The swarm stores the fingerprint of each certificate,
 * but not its private key.
 *
 * <p>Methods take a scope by name or id, and an empty string means the default scope. The methods
 * that issue, list and revoke certificates block. This class is thread-safe. See {@code
 * docs/securing-tenants.md} in the manual.
 *
 * @since 0.3.0
 */
public final class ClientCertificates {
  private static final Duration MAX_DURATION = Duration.ofDays(3650);
  private static final int MIN_FINGERPRINT = 12;

  private final Host host;

  private ClientCertificates(Host host) {
    this.host = host;
  }

  /**
   * Returns the API for the client certificates of a swarm.
   *
   * @param swarm the swarm, as its operator sees it
   * @return the API for the certificates of all scopes
   * @throws io.swarm4j.model.PermissionDeniedException if {@code swarm} is confined to a tenant's
   *     scope
   */
  public static ClientCertificates of(Swarm swarm) {
    return new ClientCertificates(Access.host(swarm));
  }

  /**
   * Generates a private key and issues a client certificate for it. Earlier certificates with the
   * same name remain valid. The first call in a swarm also creates the certificate authority for
   * clients.
   *
   * @param caller the name, scope and role that the certificate grants
   * @param life how long the certificate is valid, from one second to 3650 days
   * @return the certificate and its private key. The key cannot be retrieved again.
   * @throws NotFoundException if the caller's scope does not exist
   * @throws io.swarm4j.model.InvalidSpecException if {@code life} is out of range
   */
  public Issued issue(Caller caller, Duration life) {
    Check.of("certificate")
        .that(
            life.toSeconds() >= 1 && life.compareTo(MAX_DURATION) <= 0,
            "life",
            life,
            "from one second to " + MAX_DURATION.toDays() + " days")
        .orThrow();
    Scope scope = scope(host.view(), caller.scope());
    ApiAuthority authority = new ApiAuthority(authority(), host.options().time());
    KeyPair key = CertificateAuthority.newKey();
    Instant end = authority.time().now().plus(life);
    X509Certificate certificate =
        authority.client(key.getPublic(), caller.name(), scope == null ? null : scope.id(), end);
    ClientCertificate added =
        new ClientCertificate(
            caller.name(),
            caller.role(),
            Certificates.fingerprint(certificate),
            certificate.getNotAfter().toInstant());
    host.join(
        host.submit(tx -> {
          Scope present = scope == null ? null : scope(tx, scope.id().toString());
          List<ClientCertificate> all = new ArrayList<>(IssuedCertificates.of(tx, present));
          all.add(added);
          IssuedCertificates.put(tx, present, all.stream().distinct().toList());
          return added;
        }));
    return new Issued(
        authority.stored().root(),
        Certificates.pem(List.of(certificate)),
        Certificates.pem(key.getPrivate()));
  }

  /**
   * Returns the swarm's certificate authority for clients, and creates the authority on first use.
   */
  private ClientAuthority authority() {
    ClientAuthority known = host.view().cluster().clientAuthority();
    if (known != null) {
      return known;
    }
    ClientAuthority fresh = ApiAuthority.create(host.options().time());
    return host.join(
        host.submit(tx -> {
          ClientAuthority present = tx.cluster().clientAuthority();
          if (present == null) {
            tx.put(tx.cluster().withClientAuthority(fresh));
          }
          return present == null ? fresh : present;
        }));
  }

  /**
   * Returns the certificates of a scope that have not been revoked, oldest first. The list may
   * include expired certificates.
   *
   * @param scope the name or id of the scope, or an empty string for the default scope
   * @return the name, role, fingerprint and expiry time of each certificate
   * @throws NotFoundException if the scope does not exist
   */
  public List<ClientCertificate> list(String scope) {
    View view = host.view();
    return IssuedCertificates.of(view, scope(view, scope));
  }

  /**
   * Revokes the certificates of a scope that have the given name or fingerprint. Every manager
   * rejects the next request with a revoked certificate, and closes its open streams within about a
   * second.
   *
   * @param scope the name or id of the scope, or an empty string for the default scope
   * @param which a caller's name, which revokes all certificates with that name, or at least the
   *     first 12 digits of a fingerprint
   * @return the revoked certificates
   * @throws NotFoundException if the scope does not exist, or no certificate matches
   */
  public List<ClientCertificate> revoke(String scope, String which) {
    return host.join(
        host.submit(tx -> {
          Scope present = scope(tx, scope);
          List<ClientCertificate> kept = new ArrayList<>(IssuedCertificates.of(tx, present));
          List<ClientCertificate> revoked =
              kept.stream().filter(each -> matchesNameOrFingerprint(each, which)).toList();
          if (revoked.isEmpty()) {
            throw new NotFoundException(
                (present == null ? "the default scope" : "scope " + present.name())
                    + " has no certificate with the name or fingerprint "
                    + which);
          }
          kept.removeAll(revoked);
          IssuedCertificates.put(tx, present, kept);
          return revoked;
        }));
  }

  private static boolean matchesNameOrFingerprint(ClientCertificate certificate, String which) {
    return certificate.name().equals(which)
        || (which.length() >= MIN_FINGERPRINT && certificate.fingerprint().startsWith(which));
  }

  private static @Nullable Scope scope(State state, String reference) {
    Scope scope = reference.isEmpty() ? null : IssuedCertificates.scope(state, reference);
    if (scope == null && !reference.isEmpty()) {
      throw NotFoundException.of("scope", reference);
    }
    return scope;
  }

  /**
   * A newly issued client certificate, with the other PEM-encoded credentials that a client needs
   * to connect.
   *
   * @param authority the root certificate with which the client verifies the managers
   * @param certificate the client's certificate
   * @param key the client's private key, which must be kept secret
   */
  public record Issued(String authority, String certificate, String key) {

    /**
     * Writes the credentials to {@code ca.pem}, {@code cert.pem} and {@code key.pem} in a
     * directory, for use as {@code DOCKER_CERT_PATH}. Only the current user can read the files.
     *
     * @param directory the target directory, which is created if it does not exist
     * @throws ConflictException if the directory already contains one of the three files
     * @throws SwarmException if a file cannot be written
     */
    public void writeTo(Path directory) {
      List<Path> files =
          Stream.of("ca.pem", "cert.pem", "key.pem").map(directory::resolve).toList();
      for (Path file : files) {
        if (Files.exists(file)) {
          throw new ConflictException(file + " exists; choose another directory, or remove it");
        }
      }
      try {
        Files.createDirectories(directory);
        SafeFile.write(files.get(0), authority.getBytes(US_ASCII));
        SafeFile.write(files.get(1), certificate.getBytes(US_ASCII));
        SafeFile.write(files.get(2), key.getBytes(US_ASCII));
      } catch (IOException failed) {
        throw new SwarmException(
            "cannot write to " + directory + ": " + FileErrors.reason(failed, directory), failed);
      }
    }

    /**
     * Returns the fingerprint of the certificate, as {@link ClientCertificates#list} reports it.
     *
     * @return the fingerprint, which {@link ClientCertificates#revoke} accepts
     */
    public String fingerprint() {
      return Certificates.fingerprint(Certificates.parse(certificate).getFirst());
    }

    /** Returns a description that contains the fingerprint but not the private key. */
    @Override
    public String toString() {
      return "certificate " + fingerprint();
    }
  }
}
