package io.swarm4j.node.internal.pki;

import io.swarm4j.dispatcher.internal.Manager;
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
 * Decides whether another node may take part in Raft communication with this manager. The peer
 * needs a manager certificate, and must also still be a manager in the swarm's state. This class is
 * thread-safe.
 *
 * <p>A follower's copy of the state may be outdated, and may not yet list the current leader as a
 * manager. If the follower rejected that leader, it could never catch up. A follower therefore also
 * accepts a certificate that was issued after the latest node change in its state. The leader needs
 * no such exception, because its state is authoritative.
 */
public final class RaftPeerAuthorizer
    implements Function<X509Certificate, BooleanSupplier>, AutoCloseable {
  /** The tolerated clock skew between managers. */
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(5);

  private volatile @Nullable Manager manager;
  private volatile boolean closed;

  /**
   * Authorizes peers against the state of {@code known} from now on. Until this method is called,
   * every valid manager certificate is accepted.
   */
  public void authorizeWith(Manager known) {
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
      return !closed;
    }
    View view = present.store().view();
    Node node = view.node(guest);
    return (node != null && node.role() == NodeRole.MANAGER)
        || (!present.isLeading() && issued.plus(CLOCK_SKEW).isAfter(newest(view)));
  }

  /**
   * Rejects every peer from now on, and drops the reference to the manager. A native TLS context
   * holds this object through a JNI reference until the context is garbage-collected. The manager
   * in turn refers to that context, so neither could ever be collected otherwise.
   */
  @Override
  public void close() {
    closed = true;
    manager = null;
  }

  private static Instant newest(View view) {
    return view.nodes().stream()
        .map(node -> node.meta().updatedAt())
        .max(Instant::compareTo)
        .orElse(Instant.MIN);
  }
}
