package io.swarm4j.node.internal.pki;

import io.swarm4j.model.NodeId;
import io.swarm4j.security.NodeIdentity;
import java.security.cert.CertificateException;

/** Ends a TLS handshake in which another node has answered than the one that the caller named. */
public final class WrongNodeException extends CertificateException {
  private static final long serialVersionUID = 1L;

  WrongNodeException(NodeId wanted, NodeIdentity found) {
    super(
        "node "
            + found.node()
            + " of swarm "
            + found.cluster()
            + " answers at the address of node "
            + wanted);
  }
}
