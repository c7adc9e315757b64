package io.swarm4j.engine.internal.callers;

import io.swarm4j.engine.Caller;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.http.Outlet;
import io.swarm4j.engine.internal.http.Peer;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.model.Scope;
import io.swarm4j.node.internal.pki.ApiAuthority;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.LostRevisions;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates the client of an Engine API request by its bearer token or TLS certificate.
 *
 * @param tokens the application's function that maps a bearer token to a caller, or null if tokens
 *     are not accepted
 * @param certificates the application's function that maps a certificate to a caller. It applies to
 *     certificates from the application's own certificate authority. If it is null, clients with
 *     such certificates get full access as operators
 */
public record Authenticator(
    @Nullable Function<String, Optional<Caller>> tokens,
    @Nullable Function<X509Certificate, Optional<Caller>> certificates) {
  private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);
  private static final Pattern BEARER = Pattern.compile("(?i)bearer +(\\S+)");

  /**
   * Returns the credential that must be verified for a request, without blocking.
   *
   * @return the credential, or null if the client is an operator by virtue of its connection, such
   *     as the Unix socket
   * @throws ApiException 401 if a required credential is missing or malformed
   */
  public @Nullable Credential credential(Request request) {
    String header = tokens == null ? null : request.header("Authorization");
    X509Certificate certificate = request.certificate();
    if (header != null) {
      Matcher bearer = BEARER.matcher(header);
      if (!bearer.matches()) {
        throw refused(
            "the Authorization header does not contain a bearer token; use the form 'Bearer"
                + " TOKEN'");
      }
      return new Credential.Token(bearer.group(1));
    } else if (certificate != null && ApiAuthority.isIssuerOf(certificate)) {
      return new Credential.Issued(certificate);
    } else if (certificate != null) {
      return certificates == null ? null : new Credential.Foreign(certificate);
    } else if (request.local() || (tokens == null && certificates == null)) {
      return null;
    }
    throw refused(
        tokens == null
            ? "this port needs a client certificate"
            : "this port needs a token in the header 'Authorization: Bearer TOKEN'");
  }

  /**
   * Restricts which requests are proxied to the node's container engine. The returned {@code
   * Outlet} proxies a request only if {@code outlet} does and the client needs no credential. Such
   * a client has full access because of how it is connected, for example through the Unix socket.
   */
  public Outlet guard(Outlet outlet) {
    return new Outlet() {
      @Override
      public @Nullable Peer of(Request head) {
        return needsNoCredential(head) ? outlet.of(head) : null;
      }

      @Override
      public String target(String asked) {
        return outlet.target(asked);
      }
    };
  }

  /**
   * Resolves a credential to the identity of a caller. This method blocks while the application's
   * check runs.
   *
   * @param state a view of all scopes
   * @throws ApiException 401 if the credential is not valid, or 503 if the application's check
   *     throws an exception
   */
  Identity identify(Credential credential, View state, Instant now) {
    return switch (credential) {
      case Credential.Token token -> inScope(ask(tokens, token.text(), "the token"), state);
      case Credential.Foreign foreign -> {
        requireCurrent(foreign.certificate(), now);
        yield inScope(ask(certificates, foreign.certificate(), "the client certificate"), state);
      }
      case Credential.Issued own -> {
        requireCurrent(own.certificate(), now);
        yield issued(own.certificate(), state);
      }
    };
  }

  /**
   * Calls the application's check for a credential. An exception is logged but not included in the
   * response, because the client has not been authenticated.
   */
  private static <T> Caller ask(
      @Nullable Function<T, Optional<Caller>> check, T shown, String what) {
    Optional<Caller> caller;
    try {
      caller = check == null ? Optional.empty() : Objects.requireNonNull(check.apply(shown));
    } catch (RuntimeException failed) {
      LOG.warn(
          "the application's authentication callback failed to check {} of a request",
          what,
          failed);
      throw new ApiException(503, what + " could not be checked; try again");
    }
    return caller.orElseThrow(() -> refused(what + " is not valid"));
  }

  private static Identity inScope(Caller caller, View state) {
    if (caller.scope().isEmpty()) {
      return new Identity(caller.name(), null, caller.role());
    }
    Scope scope = IssuedCertificates.scope(state, caller.scope());
    if (scope == null) {
      throw refused(
          "the scope " + caller.scope() + " of caller " + caller.name() + " does not exist");
    }
    return new Identity(caller.name(), scope.id(), caller.role());
  }

  private static Identity issued(X509Certificate certificate, View state) {
    String id = ApiAuthority.scopeOf(certificate);
    Scope scope = id.isEmpty() ? null : IssuedCertificates.scope(state, id);
    if (scope == null && !id.isEmpty()) {
      throw refused("the scope of the client certificate has been removed");
    }
    String fingerprint = Certificates.fingerprint(certificate);
    if (LostRevisions.of(state).suspended().contains(fingerprint)) {
      throw refused(
          "the client certificate is suspended, because the swarm was restored from a backup; ask the operator to run swarm4j volume confirm-restore");
    }
    return IssuedCertificates.of(state, scope).stream()
        .filter(each -> each.fingerprint().equals(fingerprint))
        .map(each -> new Identity(each.name(), scope == null ? null : scope.id(), each.role()))
        .findAny()
        .orElseThrow(() -> refused("the client certificate has been revoked; ask for a new one"));
  }

  /**
   * Rejects an expired certificate. The TLS handshake is not sufficient, because a connection can
   * outlive its certificate.
   */
  private static void requireCurrent(X509Certificate certificate, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    if (now.isAfter(end)) {
      throw refused("the client certificate expired at " + end + "; ask for a new one");
    }
  }

  private static ApiException refused(String why) {
    return new ApiException(401, why);
  }

  /**
   * Checks whether a request's client is an operator by virtue of its connection, such as the Unix
   * socket, so that no credential has to be verified.
   */
  public boolean needsNoCredential(Request head) {
    try {
      return credential(head) == null;
    } catch (ApiException unknown) {
      // The authentication error is raised again when the request is handled, and is sent to the
      // client then.
      return false;
    }
  }
}
