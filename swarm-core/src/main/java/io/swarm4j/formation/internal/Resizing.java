package io.swarm4j.formation.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.State;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the voters of a cluster follow a change of its configured number of members, and
 * describes a cluster whose voters do not match that number.
 *
 * <p>Each member reports its configured number, its <i>size</i>, in an engine label. The sizes
 * differ during the rolling restart that changes the number. The leader admits new members up to
 * the largest size of any live member. It removes absent voters in two cases:
 *
 * <ul>
 *   <li>The cluster has more voters than any live member is configured for.
 *   <li>The absent voter had a larger size than some live member, and the cluster has more voters
 *       than that smaller size. This makes a cluster shrink as soon as the first member has the new
 *       size, so that the next restart does not cost it the majority again.
 * </ul>
 *
 * <p>A removal is a committed change, so it needs a majority of the current voters. A cluster
 * without that majority never guesses that the absent members are gone. A member that was removed
 * by mistake loses only its labels, because it joins again when it returns. The cluster never
 * shrinks below three voters by itself.
 *
 * @param members the configuration of the member that asks
 */
public record Resizing(State state, MemberList members) {
  private static final String SIZE = "swarm4j.members";
  private static final int MIN_VOTERS = 3;

  /** Returns the given engine labels, plus the label that reports the size of a member. */
  public static Map<String, String> announce(Map<String, String> labels, @Nullable MemberList own) {
    Map<String, String> all = new HashMap<>(labels);
    if (own != null) {
      all.put(SIZE, Integer.toString(own.size()));
    }
    return all;
  }

  /** Returns the size that a node has reported, or 0 if it is not known to be a cluster member. */
  private static int sizeOf(Node node) {
    String text = node.description().engineLabels().getOrDefault(SIZE, "");
    return text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
  }

  private List<Node> voters() {
    return state.nodes().stream().filter(node -> node.role() == NodeRole.MANAGER).toList();
  }

  private static boolean isConnected(Node node) {
    return node.status().state() == NodeState.READY;
  }

  private IntSummaryStatistics liveSizes() {
    IntStream others = voters().stream().filter(Resizing::isConnected).mapToInt(Resizing::sizeOf);
    return IntStream.concat(IntStream.of(members.size()), others.filter(size -> size > 0))
        .summaryStatistics();
  }

  /**
   * Returns the list by which the leader admits a member that is configured with {@code joiner}.
   */
  public MemberList listFor(MemberList joiner) {
    return members.dns()
        ? new MemberList(members.entries(), Math.max(joiner.size(), liveSizes().getMax()), true)
        : members;
  }

  /**
   * Returns the absent voters that the cluster has no place for, once they are known to be down.
   */
  private List<Node> dispensableVoters() {
    List<Node> voters = voters();
    if (voters.size() <= MIN_VOTERS) {
      return List.of();
    }
    IntSummaryStatistics sizes = liveSizes();
    return voters.stream()
        .filter(node -> !isConnected(node) && sizeOf(node) > 0)
        .filter(node -> !MemberReplacement.isListed(members, MemberReplacement.address(node)))
        .filter(node -> {
          boolean shrinks = members.dns() && sizeOf(node) > sizes.getMin();
          return voters.size() > (shrinks ? sizes.getMin() : sizes.getMax());
        })
        .toList();
  }

  /**
   * Returns the members that an operator has demoted in order to shrink the cluster, and that are
   * down. They would otherwise return as workers when the cluster grows again.
   */
  private List<Node> demotedLeftovers() {
    if (!members.dns() || liveSizes().getMax() > Math.min(members.size(), voters().size())) {
      return List.of();
    }
    return state.nodes().stream()
        .filter(node -> isDemotedMember(node) && sizeOf(node) > members.size())
        .filter(node -> node.status().state() == NodeState.DOWN)
        .toList();
  }

  private boolean isDemotedMember(Node node) {
    return node.role() == NodeRole.WORKER
        && node.spec().role() == NodeRole.WORKER
        && sizeOf(node) > 0
        && !MemberReplacement.isReplaced(state, node.id());
  }

  private boolean isRemovalUnderWay() {
    return voters().stream().anyMatch(node -> node.spec().role() == NodeRole.WORKER);
  }

  /** Returns the member to remove next, or null if there is none or a removal is under way. */
  @Nullable Node nextToRemove(Instant now) {
    if (isRemovalUnderWay()) {
      return null;
    }
    return dispensableVoters().stream()
        .filter(node -> MemberReplacement.isLost(node, now))
        .min(Comparator.comparing((Node node) -> node.status().since()).thenComparing(Node::id))
        .or(() -> demotedLeftovers().stream().findFirst())
        .orElse(null);
  }

  /** Checks whether the leader has added a member to the Raft group, and recorded its address. */
  public boolean hasBeenAdded(NodeId member) {
    Node node = state.node(member);
    return node != null && node.manager() != null && !node.manager().raft().isEmpty();
  }

  /**
   * Checks whether voters have yet to be removed, according to the replica of the given member. A
   * rolling update waits for that before it stops the next member.
   */
  public boolean isShrinking(NodeId self) {
    if (voters().size() <= members.size()) {
      return false;
    }
    Node own = state.node(self);
    boolean outdated = own == null || !isConnected(own) || sizeOf(own) != members.size();
    return outdated || isRemovalUnderWay() || !dispensableVoters().isEmpty();
  }

  /**
   * Returns a warning for each way in which the voters of a working cluster are not as configured.
   */
  public List<String> warnings() {
    List<Node> voters = voters();
    List<String> absent = names(voters.stream().filter(node -> !isConnected(node)).toList());
    int live = voters.size() - absent.size();
    List<String> found = new ArrayList<>();
    if (voters.size() > 1 && live - 1 <= voters.size() / 2) {
      found.add(
          "the cluster cannot survive the restart of a member, because it has "
              + live
              + " live voters of "
              + voters.size()
              + (absent.isEmpty()
                  ? "; add a member"
                  : "; start " + absent + " again, or demote the members that are gone for good"));
    }
    String counts = "the cluster has " + live + " live voters, but expects " + members.size();
    if (live < members.size()) {
      List<String> demoted = names(state.nodes().stream().filter(this::isDemotedMember).toList());
      found.add(
          counts
              + (demoted.isEmpty() ? "; start the missing members" : "; promote " + demoted)
              + (members.dns() ? "; on Kubernetes, check that replicas equals expected" : ""));
    } else if (live > members.size() && members.dns()) {
      found.add(
          counts
              + "; this is normal during a deployment; otherwise, on Kubernetes, check that replicas"
              + " equals expected");
    }
    return found;
  }

  /** Explains why a cluster has no leader, if it was shrunk below the majority of its voters. */
  public Optional<String> shrunkBelowMajority() {
    List<Node> voters = voters();
    return members.size() > voters.size() / 2
        ? Optional.empty()
        : Optional.of(
            "the cluster still has the voters "
                + names(voters)
                + ", of which the configured "
                + members.size()
                + " cannot be a majority; start the former number of members again, and demote"
                + " those that leave before you shrink the cluster; if they are lost, recover this"
                + " member with forceNewCluster");
  }

  private static List<String> names(List<Node> nodes) {
    return nodes.stream().map(Node::hostname).sorted().toList();
  }
}
