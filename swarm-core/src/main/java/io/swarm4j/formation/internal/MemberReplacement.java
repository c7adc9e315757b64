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
 * Admits a process with an empty disk as a manager of a cluster that has a configured number of
 * managers. This class runs on the leader, and is the counterpart of {@link Formation}.
 *
 * <p>A manager with an empty disk has lost its Raft votes and its log, so it must not return under
 * its old node identity. The old node is first demoted, which removes it from the Raft group. A new
 * node then inherits the old node's labels and availability. The old node is deleted afterwards.
 * Its fenced tasks, which must never overlap with their replacements, keep their leases.
 *
 * <p>A cluster that finds its members through a DNS name may temporarily have one extra manager. A
 * rolling deployment needs this, because it stops an old instance only when a new instance is
 * ready, and the new instance is ready only when it votes. As soon as a member is down, the cluster
 * returns to its configured size.
 */
public final class MemberReplacement {
  /**
   * The label that marks a node that is being replaced. Its value is first the node's address, and
   * later names the node's successor.
   */
  private static final String REPLACED = "swarm4j.replaced";

  private static final String BY = "by ";

  /**
   * How long a newly admitted manager may take to become reachable. After this time, another
   * cluster member may replace it.
   */
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(30);

  private MemberReplacement() {}

  /**
   * Admits a cluster member as a manager, or starts to demote the manager that the member will
   * replace. The number of managers is limited by the configured list of members.
   *
   * @param address the address at which the other members reach the new member
   * @param newNode creates the member's node record from a spec, which is inherited from the
   *     replaced node if there is one
   * @return the new node, or null if the member must try again later because another node is still
   *     being demoted
   * @throws UnavailableException if the cluster has all its managers and none of them can be
   *     replaced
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
          "node "
              + former.get().hostname()
              + " at "
              + address
              + " is still considered reachable; this member can replace it once the leader has"
              + " detected that it is gone");
    }
    if (former.isEmpty()
        && managers.size() >= members.size()
        && !canAddSurgeMember(managers, members, hostname)) {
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
      // Makes the new member retry later, because a manager that is being replaced has not left the
      // Raft group yet. The Raft group changes by one member at a time, and must never exceed its
      // configured size.
      return null;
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
   * Checks whether a new member may join as an extra manager, beyond the configured number. A
   * rolling deployment of the application needs this, because it starts a new member before it
   * stops an old one.
   *
   * <p>A cluster of one member allows no extra manager, because one of two managers is not a
   * majority after the other has stopped. A new member with the host name of an existing member is
   * not allowed either. It must wait until it can replace that member, so that it inherits the
   * member's labels.
   */
  private static boolean canAddSurgeMember(
      List<Node> managers, MemberList members, String hostname) {
    return members.dns()
        && members.size() > 1
        && managers.size() == members.size()
        && managers.stream()
            .allMatch(node -> isReachable(node) && !node.hostname().equals(hostname));
  }

  /**
   * Returns a member that is down and should be removed, because the cluster has more members than
   * configured. That is the case after a rolling deployment has added an extra manager behind a DNS
   * name, and after a {@link Resizing}. Returns null if there is no such member.
   */
  public static @Nullable Node surplus(State state, MemberList members, Instant now) {
    List<Node> managers = state.nodes().stream().filter(MemberReplacement::holdsPlace).toList();
    Resizing resizing = new Resizing(state, members);
    return !members.dns() || managers.size() != resizing.listFor(members).size() + 1
        ? resizing.nextToRemove(now)
        : managers.stream()
            .filter(node -> node.status().state() != NodeState.READY && isLost(node, now))
            .min(Comparator.comparing(Node::id))
            .orElse(null);
  }

  /**
   * Demotes the member that {@link #surplus} selects, and marks it for deletion. Returns whether
   * there was such a member.
   */
  public static boolean releaseSurplus(Transaction tx, MemberList members) {
    Node gone = surplus(tx, members, tx.now());
    if (gone != null) {
      tx.put(gone.withSpec(labelled(gone.spec(), BY + "surge").withRole(NodeRole.WORKER)));
    }
    return gone != null;
  }

  static boolean isLost(Node node, Instant now) {
    return !isReachable(node)
        && ((node.status().state() == NodeState.DOWN && hasReported(node))
            || node.status().since().plus(JOIN_TIMEOUT).isBefore(now));
  }

  /**
   * Chooses the unreachable manager that a joining member will replace, when no manager has that
   * member's address. A manager with the same host name is preferred. Otherwise the manager that
   * has been unreachable the longest is chosen.
   *
   * @throws UnavailableException if no manager can be replaced
   */
  private static Node lost(List<Node> managers, MemberList members, String hostname, Instant now) {
    return managers.stream()
        .filter(node -> isLost(node, now) && !isListed(members, address(node)))
        .min(
            Comparator.comparing((Node node) -> !node.hostname().equals(hostname))
                .thenComparing(node -> node.status().since())
                .thenComparing(Node::id))
        .orElseThrow(() ->
            new UnavailableException(
                "the cluster already has all its "
                    + members.size()
                    + " members, at "
                    + managers.stream().map(MemberReplacement::address).sorted().toList()
                    + "; this member can join as soon as one of them is down"
                    + (members.dns()
                        ? "; on Kubernetes, check that replicas equals expected"
                        : "")));
  }

  /**
   * Checks whether the swarm has at least as many voting managers as the configured member list
   * specifies.
   */
  public static boolean hasAllVoters(State state, MemberList members) {
    return state.nodes().stream()
            .filter(MemberReplacement::holdsPlace)
            .filter(node -> node.manager() != null && !node.manager().raft().isEmpty())
            .count()
        >= members.size();
  }

  /**
   * Checks whether a node has lost its place as a manager. That is the case if the node has been
   * deleted, or has been demoted so that a new member can take its place.
   */
  public static boolean isReplaced(State state, NodeId id) {
    Node node = state.node(id);
    return node == null || (label(node) != null && node.role() == NodeRole.WORKER);
  }

  /**
   * Checks whether a former manager has been demoted and replaced by another node. Such a node has
   * no function any more, and can be deleted.
   */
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

  static boolean isListed(MemberList members, @Nullable String address) {
    return !members.dns() && address != null && members.entries().contains(address);
  }

  /**
   * Checks whether a node's agent has ever registered with the leader. While a swarm is still
   * forming, its members are listed as down only because they have not registered yet. This check
   * distinguishes them from members that have failed.
   */
  private static boolean hasReported(Node node) {
    return !node.description().equals(NodeDescription.UNKNOWN.withHostname(node.hostname()));
  }

  private static boolean isReachable(Node node) {
    return node.manager() != null && node.manager().reachable();
  }

  static String address(Node node) {
    return node.manager() == null ? "" : node.manager().address();
  }

  private static @Nullable String label(Node node) {
    return node.spec().labels().get(REPLACED);
  }

  private static NodeSpec labelled(NodeSpec spec, @Nullable String value) {
    Map<String, String> labels = new HashMap<>(spec.labels());
    labels.compute(REPLACED, (_, _) -> value);
    return spec.withLabels(labels);
  }
}
