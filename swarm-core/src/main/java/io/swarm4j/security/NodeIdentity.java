package io.swarm4j.security;

import io.swarm4j.model.ClusterId;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.SwarmException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.TreeMap;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * The identity of a node, as encoded in the subject of its certificate. As in Docker, CN is the
 * node's id, OU is its role, and O is the swarm's id.
 */
public record NodeIdentity(NodeId node, NodeRole role, ClusterId cluster) {
  private static final String MANAGER = "swarm-manager";
  private static final String WORKER = "swarm-worker";

  /** Returns the distinguished name that is the subject of the node's certificate. */
  public String subject() {
    String unit = role == NodeRole.MANAGER ? MANAGER : WORKER;
    return "CN=" + node + ",OU=" + unit + ",O=" + cluster;
  }

  /**
   * Extracts the node identity from a certificate, without verifying the certificate.
   *
   * @throws PermissionDeniedException if the subject of the certificate does not identify a node
   */
  public static NodeIdentity of(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    try {
      Map<String, String> parts = new TreeMap<>();
      for (Rdn part : new LdapName(subject).getRdns()) {
        parts.put(part.getType(), String.valueOf(part.getValue()));
      }
      return new NodeIdentity(
          NodeId.parse(parts.getOrDefault("CN", "")),
          role(parts.getOrDefault("OU", "")),
          ClusterId.parse(parts.getOrDefault("O", "")));
    } catch (InvalidNameException | SwarmException unfit) {
      throw new PermissionDeniedException(
          "the certificate of " + subject + " does not identify a swarm node", unfit);
    }
  }

  private static NodeRole role(String unit) {
    return switch (unit) {
      case MANAGER -> NodeRole.MANAGER;
      case WORKER -> NodeRole.WORKER;
      default -> throw new SwarmException("the certificate names the unknown node role " + unit);
    };
  }
}
