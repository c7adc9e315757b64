package io.swarm4j.node.internal.pki;

import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.model.Authority;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.security.CertificateIssuer;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Failures;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Issues node certificates with the root key from the swarm's state. If the state has no root key,
 * the node's external certificate authority issues them instead. Local signing runs on a separate
 * executor, so that callers do not block.
 */
public final class SwarmAuthority implements CertificateIssuer {
  private static final long ANSWER_SECONDS = 30;

  private final Supplier<@Nullable Authority> state;
  private final @Nullable CertificateIssuer external;
  private final BlockingWork work;
  private final Time time;

  public SwarmAuthority(
      Supplier<@Nullable Authority> state,
      @Nullable CertificateIssuer external,
      BlockingWork work,
      Time time) {
    this.state = state;
    this.external = external;
    this.work = work;
    this.time = time;
  }

  @Override
  public CompletionStage<List<X509Certificate>> issue(
      byte[] request, NodeIdentity identity, Duration life) {
    Authority authority = state.get();
    if (authority == null) {
      return CompletableFuture.failedFuture(
          new UnavailableException("this swarm has no certificate authority"));
    }
    if (isExternal(authority)) {
      return external == null
          ? CompletableFuture.failedFuture(notGiven())
          : external.issue(request, identity, life);
    }
    return work.call(() -> signer(authority, time).issue(request, identity, life));
  }

  private static UnavailableException notGiven() {
    return new UnavailableException(
        "the key of the root certificate is kept by an external authority, but this manager has"
            + " none configured; start it with the same external authority as the other managers");
  }

  /**
   * Requests a certificate from an external authority, and blocks until it responds. This is used
   * for a node whose manager is not running yet.
   *
   * @param external the external authority, or null if none is configured
   * @throws SwarmException if the authority rejects the request
   * @throws UnavailableException if there is no authority, or if it fails in another way or does
   *     not respond within 30 seconds
   */
  public static List<X509Certificate> ask(
      @Nullable CertificateIssuer external, byte[] request, NodeIdentity identity, Duration life) {
    if (external == null) {
      throw notGiven();
    }
    try {
      return external
          .issue(request, identity, life)
          .toCompletableFuture()
          .get(ANSWER_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      Throwable cause = Failures.cause(Objects.requireNonNullElse(failed.getCause(), failed));
      if (cause instanceof SwarmException refusal) {
        throw refusal;
      }
      throw new UnavailableException("the external authority failed: " + cause, cause);
    } catch (TimeoutException silent) {
      throw new UnavailableException(
          "the external authority did not sign the certificate within " + ANSWER_SECONDS + " s",
          silent);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new UnavailableException(
          "the thread was interrupted while it waited for the external authority", interrupted);
    }
  }

  /**
   * Returns whether the swarm's state lacks the signing key, so that an external authority must
   * issue certificates.
   */
  public static boolean isExternal(Authority authority) {
    Authority.Rotation rotation = authority.rotation();
    return (rotation == null ? authority.key() : rotation.key()).size() == 0;
  }

  /**
   * Returns the certificate authority that issues new certificates. During a rotation this is the
   * new root, with a chain that leads to the old root through the cross-signed certificate.
   */
  public static CertificateAuthority signer(Authority authority, Time time) {
    X509Certificate root = Certificates.parse(authority.root()).getFirst();
    Authority.Rotation rotation = authority.rotation();
    if (rotation == null) {
      return new CertificateAuthority(
          root, Certificates.readKey(authority.key().bytes()), List.of(root), time);
    }
    List<X509Certificate> path = new ArrayList<>(Certificates.parse(rotation.crossSigned()));
    path.add(root);
    return new CertificateAuthority(
        Certificates.parse(rotation.root()).getFirst(),
        Certificates.readKey(rotation.key().bytes()),
        path,
        time);
  }

  /**
   * Returns the root certificates that nodes must trust. During a rotation these are both the old
   * and the new root.
   */
  public static Trust trust(Authority authority) {
    List<X509Certificate> roots = new ArrayList<>(Certificates.parse(authority.root()));
    Authority.Rotation rotation = authority.rotation();
    if (rotation != null) {
      roots.addAll(Certificates.parse(rotation.root()));
    }
    return new Trust(roots);
  }
}
