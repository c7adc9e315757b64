package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.callers.IssuedCertificates;
import io.swarm4j.internal.Host;
import io.swarm4j.model.Check;
import io.swarm4j.model.ClientAuthority;
import io.swarm4j.model.ClientCertificate;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.SwarmException;
import io.swarm4j.node.internal.pki.ApiAuthority;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.security.Certificates;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.seal.FileErrors;
import io.swarm4j.store.seal.SafeFile;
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
 * Issues and revokes the certificates with which clients call {@link
 * EngineApi.Builder#tls(java.net.InetSocketAddress)}. They hold at every manager, and never as the
 * certificate of a node. The swarm stores their fingerprints, not their keys.
 *
 * <p>A scope is given by its name or id; empty means the default scope. All methods block.
 * Thread-safe.
 */
public final class ClientCertificates {
  private static final Duration MAX_DURATION = Duration.ofDays(3650);
  private static final int MIN_FINGERPRINT = 12;

  private final Host host;

  private ClientCertificates(Host host) {
    this.host = host;
  }

  /**
   * Those of a swarm.
   *
   * @throws io.swarm4j.model.PermissionDeniedException if it is the {@code Swarm} of a tenant
   */
  public static ClientCertificates of(Swarm swarm) {
    return new ClientCertificates(Access.host(swarm));
  }

  /**
   * Makes a key and its certificate. Earlier certificates of the same name stay valid.
   *
   * @param life from one second to 3650 days
   * @throws NotFoundException if the caller's scope does not exist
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
        host.submit(
            tx -> {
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

  /** The swarm gets one with its first certificate. */
  private ClientAuthority authority() {
    ClientAuthority known = host.view().cluster().clientAuthority();
    if (known != null) {
      return known;
    }
    ClientAuthority fresh = ApiAuthority.create(host.options().time());
    return host.join(
        host.submit(
            tx -> {
              ClientAuthority present = tx.cluster().clientAuthority();
              if (present == null) {
                tx.put(tx.cluster().withClientAuthority(fresh));
              }
              return present == null ? fresh : present;
            }));
  }

  /** The certificates of a scope that are not revoked, oldest first. Some may have expired. */
  public List<ClientCertificate> list(String scope) {
    View view = host.view();
    return IssuedCertificates.of(view, scope(view, scope));
  }

  /**
   * Revokes certificates. Every manager refuses their next request, and ends their open streams
   * within about a second.
   *
   * @param which a name, for all certificates with it, or at least 12 digits of a fingerprint
   * @return those that were revoked
   * @throws NotFoundException if there is none
   */
  public List<ClientCertificate> revoke(String scope, String which) {
    return host.join(
        host.submit(
            tx -> {
              Scope present = scope(tx, scope);
              List<ClientCertificate> kept = new ArrayList<>(IssuedCertificates.of(tx, present));
              List<ClientCertificate> revoked =
                  kept.stream().filter(each -> isMeant(each, which)).toList();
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

  private static boolean isMeant(ClientCertificate certificate, String which) {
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
   * What a client needs, each in PEM.
   *
   * @param authority the certificate by which it recognizes the managers
   * @param certificate its own
   * @param key its private key, a secret
   */
  public record Issued(String authority, String certificate, String key) {

    /**
     * Writes {@code ca.pem}, {@code cert.pem} and {@code key.pem}, which only this user can read,
     * into a directory for {@code DOCKER_CERT_PATH}. Makes the directory if it is missing.
     *
     * @throws ConflictException if it has one of these files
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

    /** The fingerprint of the certificate, as {@link ClientCertificates#list} shows it. */
    public String fingerprint() {
      return Certificates.fingerprint(Certificates.parse(certificate).get(0));
    }

    /** Leaves the key out. */
    @Override
    public String toString() {
      return "certificate " + fingerprint();
    }
  }
}
