package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.Node.NodeRole;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of the certificate authority that issues certificates to the nodes of a swarm.
 *
 * @param root the root certificate that all nodes trust, in PEM format
 * @param key the private key of the root in PKCS #8 format, or an empty payload if an external
 *     authority signs the certificates
 * @param secrets the secrets of the join tokens that admit new nodes. Each role has exactly one
 *     reusable secret
 * @param rotation the root rotation that is in progress, or null if there is none
 */
@RecordBuilder
public record Authority(
    String root, Payload key, List<JoinSecret> secrets, @Nullable Rotation rotation)
    implements AuthorityBuilder.With {

  /**
   * Creates the state of an authority. A null list of secrets is treated as empty.
   *
   * @param root the root certificate that all nodes trust, in PEM format
   * @param key the private key of the root in PKCS #8 format, or an empty payload if an external
   *     authority signs the certificates
   * @param secrets the secrets of the join tokens that admit new nodes
   * @param rotation the root rotation that is in progress, or null if there is none
   */
  public Authority {
    secrets = Copies.list(secrets);
  }

  /**
   * Returns a copy of this authority with the given root rotation, or without a rotation if the
   * argument is null.
   */
  @Override
  public Authority withRotation(@Nullable Rotation next) {
    return new Authority(root, key, secrets, next);
  }

  /**
   * {@return the reusable join secret for a role, which admits any number of nodes}
   *
   * @param role the role of the nodes that the secret admits
   * @throws NotFoundException if the role has no reusable secret
   */
  public JoinSecret standing(NodeRole role) {
    return secrets.stream()
        .filter(secret -> secret.role() == role && !secret.singleUse())
        .findFirst()
        .orElseThrow(() -> new NotFoundException("there is no join token for role " + role));
  }

  /**
   * {@return a copy of this authority with the given join secret added} A reusable secret replaces
   * the existing reusable secret of its role.
   *
   * @param added the secret to add
   */
  public Authority with(JoinSecret added) {
    List<JoinSecret> all = new ArrayList<>();
    for (JoinSecret present : secrets) {
      if (added.singleUse() || present.singleUse() || present.role() != added.role()) {
        all.add(present);
      }
    }
    all.add(added);
    return withSecrets(all);
  }

  /**
   * {@return a copy of this authority without the given join secret}
   *
   * @param used the secret to remove
   */
  public Authority without(JoinSecret used) {
    return withSecrets(secrets.stream().filter(secret -> !secret.equals(used)).toList());
  }

  /**
   * The secret part of a join token, which admits new nodes to the swarm.
   *
   * @param role the role that the admitted nodes receive
   * @param secret 16 cryptographically random bytes
   * @param expires the time at which the secret becomes invalid, or null if it never expires
   * @param singleUse whether the secret becomes invalid after it has admitted one node
   */
  public record JoinSecret(
      NodeRole role, Payload secret, @Nullable Instant expires, boolean singleUse) {}

  /**
   * A replacement of the swarm's root certificate that is in progress.
   *
   * @param root the new root certificate, in PEM format
   * @param key the private key of the new root, in PKCS #8 format
   * @param crossSigned a certificate for the new root's key that the current root has signed, in
   *     PEM format. It lets nodes that trust only the current root accept certificates from the new
   *     root
   * @param since the time at which the rotation began
   */
  public record Rotation(String root, Payload key, String crossSigned, Instant since) {}
}
