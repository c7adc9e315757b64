package io.swarm4j.security.internal;

import io.swarm4j.security.NodeIdentity;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The key and certificates with which a node authenticates itself, and the roots that it trusts.
 *
 * @param key the node's private key
 * @param chain the node's certificate, followed by the chain to a root
 * @param trust the root certificates against which the node verifies its peers
 */
public record NodeCredentials(PrivateKey key, List<X509Certificate> chain, Trust trust) {

  public NodeCredentials {
    chain = List.copyOf(chain);
  }

  /** Returns the node's own certificate, which is the first in the chain. */
  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /** Returns the node's id, role and swarm, as stated in its certificate. */
  public NodeIdentity identity() {
    return NodeIdentity.of(certificate());
  }

  /** Returns the time at which the node's certificate expires. */
  public Instant expires() {
    return certificate().getNotAfter().toInstant();
  }

  /**
   * Returns the time at which a given fraction of the certificate's validity period has elapsed.
   *
   * @param fraction a value from 0 for the start of the period to 1 for its end
   */
  public Instant at(double fraction) {
    Instant from = certificate().getNotBefore().toInstant();
    Duration life = Duration.between(from, expires());
    return from.plusMillis((long) (life.toMillis() * fraction));
  }

  /**
   * Returns the node's identity and the expiry of its certificate, without revealing the private
   * key.
   */
  @Override
  public String toString() {
    return "NodeCredentials[" + identity() + " until " + expires() + "]";
  }
}
