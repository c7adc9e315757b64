package io.swarm4j.model;

import java.util.List;

/**
 * The certificate authority of the Engine API, as stored. It is separate from the {@link Authority}
 * of the nodes, so that no node of any version takes a client for a node.
 *
 * @param root its certificate, PEM
 * @param key its private key, PKCS#8
 * @param certificates those of the default scope; every other {@link Scope} has its own
 */
public record ClientAuthority(String root, Payload key, List<ClientCertificate> certificates) {

  public ClientAuthority {
    certificates = Copies.list(certificates);
  }
}
