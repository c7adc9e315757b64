package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.Authority;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.security.internal.Certificates;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the Engine API's {@code TLSInfo}, which has the root certificate that a node trusts and
 * the issuer of the node's certificate.
 */
final class TlsJson {
  private final List<X509Certificate> roots = new ArrayList<>();

  /**
   * Creates a converter for the current root certificate and, during a rotation, the new root
   * certificate.
   *
   * @param authority the swarm's certificate authority, or null if its nodes need no certificates
   */
  TlsJson(@Nullable Authority authority) {
    if (authority != null) {
      roots.add(Certificates.parse(authority.root()).getFirst());
      Authority.Rotation rotation = authority.rotation();
      if (rotation != null) {
        roots.add(Certificates.parse(rotation.root()).getFirst());
      }
    }
  }

  ObjectNode ofSwarm() {
    ObjectNode node = Json.object();
    if (!roots.isEmpty()) {
      putRoot(node, roots.getFirst());
      putIssuer(node, roots.getFirst());
    }
    return node;
  }

  /**
   * Returns the Engine API's {@code TLSInfo} object for a node. The node reports only the
   * fingerprints of its trusted root and of its certificate's issuer, so this method looks them up
   * among the swarm's root certificates. If a fingerprint matches none of them, the corresponding
   * fields are omitted.
   */
  ObjectNode of(NodeDescription.@Nullable Trust trust) {
    ObjectNode node = Json.object();
    if (trust != null) {
      for (X509Certificate root : roots) {
        if (Certificates.fingerprint(root).equals(trust.root())) {
          putRoot(node, root);
        }
        if (Certificates.fingerprint(root.getPublicKey()).equals(trust.issuer())) {
          putIssuer(node, root);
        }
      }
    }
    return node;
  }

  private static void putRoot(ObjectNode target, X509Certificate root) {
    target.put("TrustRoot", Certificates.pem(List.of(root)));
  }

  private static void putIssuer(ObjectNode target, X509Certificate issuer) {
    target
        .put("CertIssuerSubject", base64(issuer.getSubjectX500Principal().getEncoded()))
        .put("CertIssuerPublicKey", base64(issuer.getPublicKey().getEncoded()));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
