package io.swarm4j.sim;

import io.swarm4j.model.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A swarm that a simulated member has founded, and that holds nothing yet: its voters, and who can
 * lead them. There may be several; the first that is formed gets the engine.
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

  /** Whether the identity on a member's disk has a vote. */
  boolean hasVoter(SimulatedMember member) {
    return member.identity() != null && member.identity().equals(voters.get(member));
  }

  /** Takes away the vote of a member's former identity; whether there was one. */
  boolean removeFormer(SimulatedMember member) {
    return voters.remove(member) != null;
  }

  /** The voter that leads; null if none has a majority in reach. */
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
