package io.swarm4j.node.internal.membership;

import io.swarm4j.model.ClusterId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.store.State;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the managers at whose Raft address another node has answered. The address of such a
 * manager counts as unknown, until the manager answers or reports another address.
 *
 * <p>This class is thread-safe. It refers to no other part of the node, because a native TLS
 * context keeps it reachable.
 */
final class MisplacedPeers {
  /** Netty's default limit for a TLS handshake, which the Raft connections use. */
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

  private final ClusterId swarm;
  private final Time time;
  private final Map<NodeId, Long> movedAtNanos = new LinkedHashMap<>();
  private final Map<NodeId, String> addresses = new LinkedHashMap<>();
  private final Map<NodeId, Mismatch> current = new LinkedHashMap<>();
  private final List<Mismatch> unreported = new ArrayList<>();

  private record Mismatch(NodeId wanted, String address, NodeIdentity found) {}

  MisplacedPeers(ClusterId swarm, Time time) {
    this.swarm = swarm;
    this.time = time;
  }

  /** Records the address at which the manager is called from now on. */
  synchronized void expectAt(NodeId manager, String address) {
    String former = addresses.put(manager, address);
    if (former != null && !former.equals(address)) {
      movedAtNanos.put(manager, time.nanoTime());
      current.remove(manager);
    }
  }

  /**
   * Records which node has answered a call to the manager {@code wanted}. A wrong answer is ignored
   * shortly after the manager's address has changed. TLS does not reveal the address of a
   * handshake, so that answer may still come from the former address. Raft keeps reconnecting, so a
   * wrong node at the new address is recorded later.
   */
  synchronized void answered(NodeId wanted, NodeIdentity found) {
    String address = addresses.get(wanted);
    if (address == null || found.node().equals(wanted)) {
      current.remove(wanted);
      return;
    }
    Long moved = movedAtNanos.get(wanted);
    if (moved != null && time.nanoTime() - moved < HANDSHAKE_TIMEOUT.toNanos()) {
      return;
    }
    Mismatch mismatch = new Mismatch(wanted, address, found);
    if (!mismatch.equals(current.put(wanted, mismatch))) {
      unreported.add(mismatch);
    }
  }

  /** Forgets the nodes that are no longer among the given members of the Raft group. */
  synchronized void retain(List<NodeId> members) {
    current.keySet().retainAll(members);
  }

  /** Returns a message for each manager that cannot be found now. */
  synchronized List<String> describe(State state) {
    return current.values().stream().map(each -> describe(each, state)).toList();
  }

  /** Returns a message for each wrong answer that no earlier call of this method has returned. */
  synchronized List<String> takeUnreported(State state, List<String> voters) {
    // Ratis keeps reconnecting to a manager that has been removed.
    unreported.removeIf(each -> !voters.contains(each.wanted().toString()));
    List<String> messages = unreported.stream().map(each -> describe(each, state)).toList();
    unreported.clear();
    return messages;
  }

  private String describe(Mismatch mismatch, State state) {
    NodeIdentity found = mismatch.found();
    return "this manager cannot find manager "
        + name(mismatch.wanted(), state)
        + ", because node "
        + name(found.node(), state)
        + (found.cluster().equals(swarm) ? "" : " of another swarm, " + found.cluster() + ",")
        + " now answers at its last known address "
        + mismatch.address()
        + "; start the missing manager at any address from which it reaches another manager";
  }

  private static String name(NodeId id, State state) {
    Node node = state.node(id);
    return node == null || node.hostname().isEmpty() ? id.toString() : node.hostname();
  }
}
