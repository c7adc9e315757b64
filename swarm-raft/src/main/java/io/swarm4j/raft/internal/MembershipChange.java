package io.swarm4j.raft.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A validated addition or removal of one member of the Raft group.
 *
 * <p>As in Docker, a member can only be removed if a majority of the remaining members is
 * reachable.
 *
 * @param former the ids of the members for which the change was validated
 * @param members the ids of all members after the change
 * @param member the id of the member that is added or removed
 */
record MembershipChange(List<String> former, List<String> members, String member) {

  /**
   * Returns the change that adds a member. If the member is already in the group, the member list
   * is unchanged.
   */
  static MembershipChange adding(List<RaftMember> present, String member) {
    List<String> members = new ArrayList<>(present.stream().map(RaftMember::id).toList());
    if (!members.contains(member)) {
      members.add(member);
    }
    return new MembershipChange(ids(present), members, member);
  }

  /**
   * Returns the change that removes a member.
   *
   * @throws NotFoundException if there is no such member
   * @throws ConflictException if no member would remain, or the reachable remaining members would
   *     not be a quorum
   */
  static MembershipChange removing(List<RaftMember> present, String member) {
    List<RaftMember> left = present.stream().filter(one -> !one.id().equals(member)).toList();
    if (left.size() == present.size()) {
      throw new NotFoundException(
          "there is no manager " + member + " among " + ids(present) + " in the raft group");
    }
    if (left.isEmpty()) {
      throw new ConflictException(
          "manager "
              + member
              + " is the last manager of the swarm; it can only leave by force,"
              + " and the swarm's state is lost with it");
    }
    int quorum = left.size() / 2 + 1;
    List<String> lost = left.stream().filter(one -> !one.reachable()).map(RaftMember::id).toList();
    int reachable = left.size() - lost.size();
    if (reachable < quorum) {
      throw new ConflictException(
          String.format(
              Locale.ROOT,
              "without manager %s, %d of %d managers would be reachable, and %d are needed for a"
                  + " quorum; bring back %s first, or remove the unreachable manager instead",
              member,
              reachable,
              left.size(),
              quorum,
              String.join(" or ", lost)));
    }
    return new MembershipChange(ids(present), ids(left), member);
  }

  private static List<String> ids(List<RaftMember> members) {
    return members.stream().map(RaftMember::id).toList();
  }
}
