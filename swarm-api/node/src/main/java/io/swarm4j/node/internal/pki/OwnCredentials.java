package io.swarm4j.node.internal.pki;

import io.swarm4j.model.NodeDescription;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds a node's current TLS credentials, and saves new credentials to disk before they are used.
 * This class is thread-safe.
 */
public final class OwnCredentials implements NodeTls.Source {
  private final NodeDirectory directory;
  private volatile NodeCredentials current;
  private volatile @Nullable Described described;

  private record Described(NodeCredentials credentials, NodeDescription.Trust trust) {}

  public OwnCredentials(NodeDirectory directory, NodeCredentials current) {
    this.directory = directory;
    this.current = current;
  }

  @Override
  public NodeCredentials credentials() {
    return current;
  }

  /** Saves the renewed credentials, and uses them from now on. */
  public synchronized void replace(NodeCredentials renewed) {
    directory.save(renewed);
    current = renewed;
  }

  /** Replaces the trusted root certificates, and returns whether they have changed. */
  public synchronized boolean trust(Trust roots) {
    if (roots.equals(current.trust())) {
      return false;
    }
    replace(new NodeCredentials(current.key(), current.chain(), roots));
    return true;
  }

  /**
   * Returns the root fingerprint, issuer and expiry of the node's certificate, which the node
   * reports to the managers.
   */
  @SuppressWarnings("ReferenceEquality") // Changed credentials are a new object.
  public NodeDescription.Trust describe() {
    NodeCredentials now = current;
    Described known = described;
    if (known == null || known.credentials != now) {
      known = new Described(now, describe(now));
      described = known;
    }
    return known.trust;
  }

  private static NodeDescription.Trust describe(NodeCredentials now) {
    List<java.security.cert.X509Certificate> roots = now.trust().roots();
    return new NodeDescription.Trust(
        Certificates.fingerprint(roots.getFirst()), issuer(now), now.expires());
  }

  /**
   * Returns the fingerprint of the public key that signed the node's certificate, or an empty
   * string if that key is neither in the chain nor among the trusted roots.
   */
  private static String issuer(NodeCredentials credentials) {
    for (var candidate :
        java.util.stream.Stream.concat(
                credentials.chain().stream().skip(1), credentials.trust().roots().stream())
            .toList()) {
      try {
        credentials.certificate().verify(candidate.getPublicKey());
        return Certificates.fingerprint(candidate.getPublicKey());
      } catch (java.security.GeneralSecurityException another) {
        // This candidate did not sign the node's certificate, so the loop tries the next candidate.
      }
    }
    return "";
  }
}
