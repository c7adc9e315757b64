package io.swarm4j.node.internal.pki;

import io.swarm4j.model.Authority;
import io.swarm4j.model.Authority.JoinSecret;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.security.JoinToken;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Time;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reconciler that rotates the swarm's root certificate without downtime.
 *
 * <p>When a rotation begins, the old root cross-signs the new root, so that nodes accept
 * certificates from both. The leader then asks up to thirty nodes every three seconds to renew
 * their certificates. When all nodes have a certificate from the new root, the old root is
 * discarded and the join tokens are replaced. As in Docker, a node that is down blocks the rotation
 * until it returns or is removed.
 */
public final class RootChange implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(RootChange.class);
  private static final int BATCH = 30;
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private final Consumer<NodeId> renew;
  private @Nullable Control control;
  private Timer next = Timer.NONE;

  /**
   * Creates the reconciler.
   *
   * @param renew asks a node to renew its certificate, and must not block
   */
  public RootChange(Consumer<NodeId> renew) {
    this.renew = renew;
  }

  /**
   * Starts a rotation of the swarm's root certificate. Returns a copy of {@code authority} that
   * records the root certificate of {@code to} as the new root. A rotation that was already in
   * progress is replaced.
   *
   * @throws ConflictException if the key of the current root is kept by an external authority
   */
  public static Authority begin(Authority authority, CertificateAuthority to, Time time) {
    Authority settled = authority.withRotation(null);
    if (SwarmAuthority.isExternal(settled)) {
      throw new ConflictException(
          "the root certificate cannot be rotated, because its key, which must sign the new root,"
              + " is kept by an external authority");
    }
    CertificateAuthority present = SwarmAuthority.signer(settled, time);
    return authority.withRotation(
        new Authority.Rotation(
            Certificates.pem(List.of(to.root())),
            new Payload(to.key().getEncoded()),
            Certificates.pem(List.of(present.crossSign(to.root()))),
            time.now()));
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    proceed(tx);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.latest() instanceof Node
          || (change.before() instanceof Cluster before
              && change.after() instanceof Cluster after
              && hasBegun(before, after))) {
        proceed(tx);
        return;
      }
    }
  }

  private static boolean hasBegun(Cluster before, Cluster after) {
    return rotation(after) != null && !after.equals(before);
  }

  private static Authority.@Nullable Rotation rotation(Cluster cluster) {
    Authority authority = cluster.authority();
    return authority == null ? null : authority.rotation();
  }

  private void proceed(Transaction tx) {
    Authority.Rotation rotation = rotation(tx.cluster());
    if (rotation == null) {
      next.cancel();
      return;
    }
    List<Node> behind = behind(tx, rotation);
    if (behind.isEmpty()) {
      finish(tx, rotation);
    } else {
      next.cancel();
      Control present = control;
      if (present != null) {
        next = present.after(PAUSE, this::askNext);
      }
    }
  }

  private void askNext(Transaction tx) {
    Authority.Rotation rotation = rotation(tx.cluster());
    if (rotation != null) {
      behind(tx, rotation).stream()
          // Asks only ready nodes to renew their certificates, because other nodes are not
          // connected to the leader and could not receive the request.
          .filter(node -> node.status().state() == NodeState.READY)
          .limit(BATCH)
          .forEach(node -> renew.accept(node.id()));
      proceed(tx);
    }
  }

  private static List<Node> behind(Transaction tx, Authority.Rotation rotation) {
    String wanted =
        Certificates.fingerprint(Certificates.parse(rotation.root()).getFirst().getPublicKey());
    List<Node> behind = new ArrayList<>();
    for (Node node : tx.nodes()) {
      NodeDescription.Trust trust = node.description().trust();
      if (trust == null || !trust.issuer().equals(wanted)) {
        behind.add(node);
      }
    }
    return behind;
  }

  private static void finish(Transaction tx, Authority.Rotation rotation) {
    Cluster cluster = tx.cluster();
    tx.put(
        cluster.withAuthority(new Authority(rotation.root(), rotation.key(), newSecrets(), null)));
    LOG.info(
        "the root rotation is complete: all nodes have certificates from the new root, and the join"
            + " tokens have been replaced");
  }

  /** Generates new join token secrets, one for workers and one for managers. */
  public static List<JoinSecret> newSecrets() {
    return List.of(
        new JoinSecret(NodeRole.WORKER, JoinToken.newSecret(), null, false),
        new JoinSecret(NodeRole.MANAGER, JoinToken.newSecret(), null, false));
  }

  @Override
  public void end() {
    control = null;
    next.cancel();
  }
}
