package io.swarm4j.sim;

import io.swarm4j.model.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A simplified model of a swarm that a simulated cluster member has founded, but that holds no data
 * yet. The model tracks only the Raft voters and their leader.
 *
 * <p>Several such swarms may exist at once. When the first of them is completely formed, the
 * simulation replaces its model with the production manager code.
 */
final class FormingSwarm {
  final String id;
  private final SimulatedNetwork network;
  private final Map<SimulatedMember, NodeId> voters = new LinkedHashMap<>();
  private @Nullable SimulatedMember leader;

  FormingSwarm(String id, SimulatedNetwork network) {
    this.id = id;
    this.network = network;
  }

  int size() {
    return voters.size();
  }

  void add(SimulatedMember member, NodeId identity) {
    voters.put(member, identity);
  }

  /**
   * Returns whether the member is a voter of this swarm under the node id that is currently on its
   * disk.
   */
  boolean hasVoter(SimulatedMember member) {
    return member.identity() != null && member.identity().equals(voters.get(member));
  }

  /**
   * Removes a simulated member from the voters that elect the leader, and returns whether it was a
   * voter. This is called when a member with an empty disk asks to join, because it may still be
   * listed under its previous node id.
   */
  boolean removeFormer(SimulatedMember member) {
    return voters.remove(member) != null;
  }

  /** Returns the member that is the leader, or null if no voter can reach a majority. */
  @Nullable SimulatedMember leader() {
    if (leader == null || !canLead(leader)) {
      leader = voters.keySet().stream().filter(this::canLead).findFirst().orElse(null);
    }
    return leader;
  }

  private boolean canLead(SimulatedMember candidate) {
    return votes(candidate)
        && voters.keySet().stream()
                .filter(other -> votes(other) && network.connects(candidate.name(), other.name()))
                .count()
            > voters.size() / 2;
  }

  private boolean votes(SimulatedMember member) {
    return member.manages() && hasVoter(member);
  }
}
