package io.swarm4j.model;

import java.util.List;

/**
 * The stored state of the certificate authority that issues certificates to clients of the Engine
 * API. It is separate from the nodes' {@link Authority}, so that no node of any version can mistake
 * a client for a node.
 *
 * @param root the root certificate, in PEM format
 * @param key the private key of the root, in PKCS #8 format
 * @param certificates the client certificates of the default scope. Every other {@link Scope}
 *     stores its own certificates
 * @since 0.3.0
 */
public record ClientAuthority(String root, Payload key, List<ClientCertificate> certificates) {

  /**
   * Creates the state of a client authority. A null list of certificates is treated as empty.
   *
   * @param root the root certificate, in PEM format
   * @param key the private key of the root, in PKCS #8 format
   * @param certificates the client certificates of the default scope
   */
  public ClientAuthority {
    certificates = Copies.list(certificates);
  }
}
