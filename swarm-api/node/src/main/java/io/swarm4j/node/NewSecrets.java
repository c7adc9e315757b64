package io.swarm4j.node;

import io.swarm4j.model.Node.NodeRole;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the secrets of a swarm that {@link SwarmNode#update} replaces.
 *
 * @param tokens the roles whose join tokens are replaced; the new tokens never expire
 * @param unlockKey whether the unlock key is replaced
 * @param root the root certificate to rotate to, or null to keep the current one
 */
public record NewSecrets(Set<NodeRole> tokens, boolean unlockKey, @Nullable Root root) {
  /**
   * Creates a selection with an immutable copy of the roles.
   *
   * @param tokens the roles whose join tokens are replaced; the new tokens never expire
   * @param unlockKey whether the unlock key is replaced
   * @param root the root certificate to rotate to, or null to keep the current one
   */
  public NewSecrets {
    tokens = Set.copyOf(tokens);
  }

  /**
   * A new root certificate for the swarm, with its private key.
   *
   * @param certificate the certificate in PEM format, or an empty string to have a new certificate
   *     and key generated
   * @param key the EC or RSA private key of the certificate, in PEM format and without a passphrase
   */
  public record Root(String certificate, String key) {
    /** Returns a fixed text, so that the private key never appears in logs. */
    @Override
    public String toString() {
      return "Root";
    }
  }
}
