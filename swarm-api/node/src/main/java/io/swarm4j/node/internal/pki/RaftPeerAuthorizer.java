package io.swarm4j.node.internal.pki;

import io.swarm4j.dispatcher.Manager;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.store.View;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes Raft peers: a manager's certificate is not enough, its owner must be a manager now.
 * Thread-safe.
 *
 * <p>The leader knows. A manager that has missed something must let those in whom it has not heard
 * of yet, for one of them may be the leader that tells it; they have a certificate that is newer
 * than all that it knows.
 */
public final class RaftPeerAuthorizer implements Function<X509Certificate, BooleanSupplier> {
  /** How far the clocks of managers may differ. */
  private static final Duration SLACK = Duration.ofSeconds(5);

  private volatile @Nullable Manager manager;

  /** Judges by the state of {@code known} from now on; by certificates alone until then. */
  public void judgeBy(Manager known) {
    manager = known;
  }

  @Override
  public BooleanSupplier apply(X509Certificate certificate) {
    NodeId guest = NodeIdentity.of(certificate).node();
    Instant issued = CertificateAuthority.issued(certificate);
    return () -> isManager(guest, issued);
  }

  private boolean isManager(NodeId guest, Instant issued) {
    Manager present = manager;
    if (present == null) {
      return true;
    }
    View view = present.store().view();
    Node node = view.node(guest);
    return node != null && node.role() == NodeRole.MANAGER
        || !present.isLeading() && issued.plus(SLACK).isAfter(newest(view));
  }

  private static Instant newest(View view) {
    return view.nodes().stream()
        .map(node -> node.meta().updatedAt())
        .max(Instant::compareTo)
        .orElse(Instant.MIN);
  }
}
