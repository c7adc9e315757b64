package io.swarm4j.formation.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of {@link Formation}: gives a member with an empty disk one of the cluster's
 * places.
 *
 * <p>Such a member has forgotten its votes and its log, so it must not return under its old
 * identity. The old node is demoted first, which takes it out of the Raft group; then a new one
 * gets its labels and availability. The old one is deleted once its fenced tasks have ended.
 *
 * <p>Behind a DNS name there is one spare place, for the surge copy of a rolling deployment: it is
 * ready only when it votes, and an old copy is stopped only when it is ready. The spare place is
 * given up as soon as a member is down.
 */
public final class MemberReplacement {
  /** The label of a node that loses its place: its address, and later the id of its successor. */
  private static final String REPLACED = "swarm4j.replaced";

  private static final String BY = "by ";

  /** How long a member that was admitted may take to come, before another gets its place. */
  private static final Duration ARRIVAL = Duration.ofSeconds(30);

  private MemberReplacement() {}

  /**
   * Admits a member, or begins to make room for it.
   *
   * @param address where it is found
   * @param newNode makes its record from the spec that it inherits
   * @return its record; null if it is to ask again, because its predecessor is being demoted
   * @throws UnavailableException if no place is free
   */
  public static @Nullable Node claim(
      Transaction tx,
      MemberList members,
      String address,
      String hostname,
      Function<NodeSpec, Node> newNode) {
    List<Node> managers = tx.nodes().stream().filter(MemberReplacement::holdsPlace).toList();
    Optional<Node> former =
        managers.stream().filter(node -> address(node).equals(address)).findFirst();
    if (former.isPresent() && isReachable(former.get())) {
      throw new UnavailableException(
          "node " + former.get().hostname() + " at " + address + " still counts as reachable");
    }
    if (former.isEmpty()
        && managers.size() >= members.size()
        && !hasSpare(managers, members, hostname)) {
      former = Optional.of(lost(managers, members, hostname, tx.now()));
    }
    if (former.isPresent()) {
      Node leaving = former.get();
      NodeSpec spec = labelled(leaving.spec(), address).withRole(NodeRole.WORKER);
      tx.put(leaving.withSpec(spec));
      return null;
    }
    List<Node> vacant = tx.nodes().stream().filter(MemberReplacement::isVacant).toList();
    if (vacant.stream().anyMatch(node -> node.role() == NodeRole.MANAGER)) {
      return null; // the group changes by one member at a time, and never exceeds its places
    }
    Optional<Node> predecessor =
        vacant.stream()
            .filter(node -> address.equals(label(node)) || !isListed(members, label(node)))
            .min(Comparator.comparing((Node node) -> !address.equals(label(node))));
    NodeSpec spec =
        predecessor
            .map(node -> labelled(node.spec(), null).withRole(NodeRole.MANAGER))
            .orElse(NodeSpec.of(NodeRole.MANAGER));
    Node admitted = tx.put(newNode.apply(spec));
    predecessor.ifPresent(node -> tx.put(node.withSpec(labelled(node.spec(), BY + admitted.id()))));
    return admitted;
  }

  /**
   * A single member has none: of two, the one that stays would have no majority. A namesake of a
   * member waits for that member's place, and its labels.
   */
  private static boolean hasSpare(List<Node> managers, MemberList members, String hostname) {
    return members.dns()
        && members.size() > 1
        && managers.size() == members.size()
        && managers.stream()
            .allMatch(node -> isReachable(node) && !node.hostname().equals(hostname));
  }

  /** A member that is down while the spare place is taken; null if there is none. */
  public static @Nullable Node surplus(State state, MemberList members, Instant now) {
    List<Node> managers = state.nodes().stream().filter(MemberReplacement::holdsPlace).toList();
    return !members.dns() || managers.size() != members.size() + 1
        ? null
        : managers.stream()
            .filter(node -> node.status().state() != NodeState.READY && isLost(node, now))
            .min(Comparator.comparing(Node::id))
            .orElse(null);
  }

  /** Takes the place of a {@link #surplus} member away; returns whether there was one. */
  public static boolean releaseSurplus(Transaction tx, MemberList members) {
    Node gone = surplus(tx, members, tx.now());
    if (gone != null) {
      tx.put(gone.withSpec(labelled(gone.spec(), BY + "surge").withRole(NodeRole.WORKER)));
    }
    return gone != null;
  }

  private static boolean isLost(Node node, Instant now) {
    return !isReachable(node)
        && ((node.status().state() == NodeState.DOWN && hasReported(node))
            || node.status().since().plus(ARRIVAL).isBefore(now));
  }

  /** The member that a newcomer at a new address replaces: its namesake, else the longest gone. */
  private static Node lost(List<Node> managers, MemberList members, String hostname, Instant now) {
    return managers.stream()
        .filter(node -> isLost(node, now) && !isListed(members, address(node)))
        .min(
            Comparator.comparing((Node node) -> !node.hostname().equals(hostname))
                .thenComparing(node -> node.status().since())
                .thenComparing(Node::id))
        .orElseThrow(
            () ->
                new UnavailableException(
                    "the cluster has its "
                        + members.size()
                        + " members, at "
                        + managers.stream().map(MemberReplacement::address).sorted().toList()
                        + "; this one takes the place of the next that is down"));
  }

  /** Whether a swarm has a voting manager for each member. */
  public static boolean areTaken(State state, MemberList members) {
    return state.nodes().stream()
            .filter(MemberReplacement::holdsPlace)
            .filter(node -> node.manager() != null && !node.manager().raft().isEmpty())
            .count()
        >= members.size();
  }

  /** Whether a node has lost its place, or is about to. */
  public static boolean isReplaced(State state, NodeId id) {
    Node node = state.node(id);
    return node == null || (label(node) != null && node.role() == NodeRole.WORKER);
  }

  /** Whether a successor has taken over from a node, which is then only to be deleted. */
  public static boolean hasSuccessor(Node node) {
    String label = label(node);
    return label != null && label.startsWith(BY) && node.role() == NodeRole.WORKER;
  }

  private static boolean holdsPlace(Node node) {
    return node.spec().role() == NodeRole.MANAGER;
  }

  private static boolean isVacant(Node node) {
    return label(node) != null && !holdsPlace(node) && !hasSuccessor(node);
  }

  private static boolean isListed(MemberList members, @Nullable String address) {
    return !members.dns() && address != null && members.entries().contains(address);
  }

  /** The members of a swarm that is still forming have not, and count as down. */
  private static boolean hasReported(Node node) {
    return !node.description().equals(NodeDescription.UNKNOWN.withHostname(node.hostname()));
  }

  private static boolean isReachable(Node node) {
    return node.manager() != null && node.manager().reachable();
  }

  private static String address(Node node) {
    return node.manager() == null ? "" : node.manager().address();
  }

  private static @Nullable String label(Node node) {
    return node.spec().labels().get(REPLACED);
  }

  private static NodeSpec labelled(NodeSpec spec, @Nullable String value) {
    Map<String, String> labels = new HashMap<>(spec.labels());
    labels.compute(REPLACED, (key, old) -> value);
    return spec.withLabels(labels);
  }
}
