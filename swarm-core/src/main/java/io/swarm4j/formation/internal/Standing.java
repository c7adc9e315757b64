package io.swarm4j.formation.internal;

/**
 * The status with which a member answers when another member polls it during cluster formation.
 *
 * @param instance identifies the answering process, so that a member notices when it has polled its
 *     own address
 * @param members the list of members that the answering member is configured with
 * @param swarm the id of the swarm whose state the answering member has, or an empty string if it
 *     has no state
 * @param hasReplacedAsker whether the polling member no longer belongs to its swarm. This is true
 *     only if the answering member leads that swarm and has confirmed the fact with a quorum
 * @param group the id of the Raft group whose log the answering member has. The id is empty if the
 *     member has no log, or runs a version before 0.7.0
 * @param voters the number of voters in that log, or 0 if the number is unknown
 */
public record Standing(
    long instance,
    MemberList members,
    Phase phase,
    String swarm,
    Activity activity,
    boolean hasReplacedAsker,
    String group,
    int voters) {

  public Standing {
    group = group == null ? "" : group;
  }

  /** The progress of a member in cluster formation, as recorded on its disk. */
  public enum Phase {
    /** The member's disk holds no state of a swarm. */
    EMPTY,
    /**
     * The member is founding or joining a swarm. If it restarts now, it begins again with an empty
     * disk, unless a formed swarm may already count it as a voter.
     */
    ENTERING,
    /**
     * The member is a voter in a swarm, but as far as it knows, some configured members have not
     * joined yet. The application cannot use the swarm yet.
     */
    FORMING,
    /** The member is a voting Raft member of the swarm, and has seen all other members join. */
    FORMED
  }

  /**
   * Whether the reporting node runs its manager, and if so, which role that manager has in leader
   * election.
   */
  public enum Activity {
    STOPPED,
    LEADERLESS,
    FOLLOWING,
    LEADING
  }

  /** Checks whether another member has the same swarm in another Raft group, as after a restore. */
  boolean isRivalOf(Standing other) {
    return swarm.equals(other.swarm)
        && !group.isEmpty()
        && !other.group.isEmpty()
        && !group.equals(other.group);
  }

  /** Returns the message for the operator about the named managers of another Raft group. */
  public static String describeRival(String managers) {
    return "there is a second swarm with the same id, which includes "
        + managers
        + ". One of the two was restored from a backup or recovered by force, and both keep their"
        + " data. To end the conflict, stop the managers of the unwanted swarm, move their data"
        + " directories aside, and let them join again";
  }

  /** Checks whether the member leads its swarm or follows a leader. */
  public boolean isLed() {
    return activity == Activity.FOLLOWING || activity == Activity.LEADING;
  }

  /** Checks whether the member has the state of a swarm on its disk. */
  boolean holdsState() {
    return phase == Phase.FORMING || phase == Phase.FORMED;
  }

  /**
   * Returns a copy of this status with {@code hasReplacedAsker} set. The copy tells the member that
   * requested the status that it no longer belongs to the swarm.
   */
  public Standing replacingAsker() {
    return new Standing(instance, members, phase, swarm, activity, true, group, voters);
  }
}
