package io.swarm4j.node.internal.pki;

import io.swarm4j.model.Id;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.time.Time;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the certificate of the node at the other end of a connection. The node must belong to
 * this swarm, and must be the node that the caller has named.
 *
 * <p>A caller names a node by using the node's id as the authority of its gRPC channel, which TLS
 * sees as the peer's host name. An address alone identifies nobody, because nodes get each other's
 * addresses. A caller that looks for the leader or for any manager names no node.
 *
 * @param observer receives the named node and the node that has answered, in each handshake. Like
 *     {@code own}, it must not refer to a client or server that uses this verifier
 */
public record PeerVerifier(
    NodeTls.Source own, Time time, BiConsumer<NodeId, NodeIdentity> observer) {

  PeerVerifier(NodeTls.Source own, Time time) {
    this(own, time, (_, _) -> {});
  }

  /** Returns the node that the authority of a channel names, or null if it is only an address. */
  public static @Nullable NodeId namedBy(@Nullable String authority) {
    if (authority == null || authority.length() != Id.TEXT_LENGTH) {
      return null;
    }
    try {
      return NodeId.parse(authority);
    } catch (InvalidSpecException address) {
      return null;
    }
  }

  /**
   * Returns the verified identity of the peer.
   *
   * @param authority the authority of the caller's channel, or null if the peer is the caller
   */
  NodeIdentity verify(X509Certificate[] chain, @Nullable String authority)
      throws CertificateException {
    try {
      // Compares the names first, so that a node of another swarm is reported by its name too.
      NodeId wanted = namedBy(authority);
      if (wanted != null) {
        NodeIdentity found = NodeIdentity.of(chain[0]);
        observer.accept(wanted, found);
        if (!found.node().equals(wanted)) {
          throw new WrongNodeException(wanted, found);
        }
      }
      NodeCredentials mine = own.credentials();
      NodeIdentity peer = mine.trust().identify(List.of(chain), time.now());
      if (!peer.cluster().equals(mine.identity().cluster())) {
        throw new CertificateException(
            "it belongs to swarm "
                + peer.cluster()
                + ", but this node belongs to swarm "
                + mine.identity().cluster());
      }
      return peer;
    } catch (PermissionDeniedException untrusted) {
      throw new CertificateException(untrusted.getMessage(), untrusted);
    }
  }
}
