package io.swarm4j.security;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Signs the certificates of nodes. An implementation is either the swarm's own certificate
 * authority, or an external authority that does not share its root key. Implementations must be
 * thread-safe and must not block.
 */
@FunctionalInterface
public interface CertificateIssuer {

  /**
   * Issues a certificate for a node's public key.
   *
   * @param request a PKCS #10 certificate request in DER format. Only its public key may be
   *     trusted, because the request proves possession of that key. The subject must be taken from
   *     {@code identity}
   * @param identity the identity of the node, which the requesting manager has established
   * @param life the requested lifetime of the certificate
   * @return a stage that completes with the node's certificate, followed by the chain to the
   *     swarm's root. It fails with a {@link io.swarm4j.model.SwarmException} if the request is
   *     rejected or the authority is unreachable
   */
  CompletionStage<List<X509Certificate>> issue(
      byte[] request, NodeIdentity identity, Duration life);
}
