package io.swarm4j.node;

import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.nodes.ClusterApi;
import io.swarm4j.model.Authority;
import io.swarm4j.model.Authority.JoinSecret;
import io.swarm4j.model.Check;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Payload;
import io.swarm4j.node.internal.membership.JoinService;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.RootChange;
import io.swarm4j.security.JoinToken;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads and rotates the join tokens, the root certificate and the unlock key. A method that changes
 * the state blocks until the change is committed.
 *
 * @param awaitUnlockKey blocks until a key opens this manager's files
 */
record SwarmSecurity(Host host, Time time, Consumer<Payload> awaitUnlockKey) {

  private Cluster change(UnaryOperator<Cluster> change) {
    return host.join(host.submit(tx -> tx.put(change.apply(tx.cluster()))));
  }

  private static Authority authority(Cluster cluster) {
    return Objects.requireNonNull(cluster.authority(), "the cluster has no certificate authority");
  }

  private Authority authority() {
    return JoinService.authority(host.view());
  }

  String joinToken(NodeRole role) {
    return token(authority(), authority().standing(role));
  }

  String issue(NodeRole role, @Nullable Instant expires, boolean singleUse) {
    JoinSecret secret = new JoinSecret(role, JoinToken.newSecret(), expires, singleUse);
    return token(authority(change(with(secret))), secret);
  }

  private static UnaryOperator<Cluster> with(JoinSecret secret) {
    return cluster -> cluster.withAuthority(authority(cluster).with(secret));
  }

  private static String token(Authority authority, JoinSecret secret) {
    return JoinToken.of(Certificates.parse(authority.root()).getFirst(), secret.secret()).text();
  }

  String root() {
    return authority().root();
  }

  boolean isRootChanging() {
    return authority().rotation() != null;
  }

  void rotateRoot(CertificateAuthority next) {
    UnaryOperator<Cluster> change = changing(next);
    host.join(host.submit(tx -> tx.put(change.apply(tx.cluster()))));
  }

  private UnaryOperator<Cluster> changing(CertificateAuthority next) {
    Authority begun = begun(next);
    return cluster -> cluster.withAuthority(authority(cluster).withRotation(begun.rotation()));
  }

  /**
   * Returns a copy of the swarm's certificate authority in which the rotation to the root
   * certificate of {@code next} has begun. Throws an exception if that certificate is already the
   * current root.
   */
  private Authority begun(CertificateAuthority next) {
    Authority begun = RootChange.begin(authority(), next, time);
    Check.of("Authority")
        .that(
            !begun.root().equals(Objects.requireNonNull(begun.rotation()).root()),
            "root",
            "the current root certificate",
            "a different root certificate: cannot update to a cert with an identical key")
        .orThrow();
    return begun;
  }

  Optional<String> unlockKey() {
    return Optional.ofNullable(host.view().cluster().unlockKey()).map(this::handOut);
  }

  String rotateUnlockKey() {
    UnlockKey fresh = UnlockKey.create(Chance.secure());
    change(with(fresh));
    return handOut(fresh.payload());
  }

  private String handOut(Payload unlockKey) {
    awaitUnlockKey.accept(unlockKey);
    return UnlockKey.of(unlockKey).text();
  }

  private static UnaryOperator<Cluster> with(UnlockKey fresh) {
    return cluster -> {
      if (cluster.unlockKey() == null) {
        throw new ConflictException(
            "the managers are not locked, so there is no unlock key to rotate; enable autolock"
                + " first");
      }
      return cluster.withUnlockKey(fresh.payload());
    };
  }

  private CertificateAuthority authority(NewSecrets.Root root) {
    return root.certificate().isEmpty()
        ? CertificateAuthority.create(time)
        : CertificateAuthority.of(root.certificate(), root.key(), time);
  }

  /**
   * Updates the cluster spec and rotates the requested join tokens, unlock key and root
   * certificate, all in one transaction.
   */
  void update(long version, ClusterSpec spec, NewSecrets secrets) {
    List<UnaryOperator<Cluster>> changes = new ArrayList<>();
    for (NodeRole role : secrets.tokens()) {
      changes.add(with(new JoinSecret(role, JoinToken.newSecret(), null, false)));
    }
    if (secrets.unlockKey()) {
      changes.add(with(UnlockKey.create(Chance.secure())));
    }
    NewSecrets.Root root = secrets.root();
    if (root != null) {
      changes.add(changing(authority(root)));
    }
    host.join(
        new ClusterApi(host)
            .update(
                version,
                spec,
                cluster -> {
                  Cluster changed = cluster;
                  for (UnaryOperator<Cluster> change : changes) {
                    changed = change.apply(changed);
                  }
                  return changed;
                }));
  }
}
