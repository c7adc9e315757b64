package io.swarm4j.formation.internal;

/**
 * What a member says about itself to another one.
 *
 * @param instance tells its process from all others, so that a member recognizes its own address
 * @param members its configuration
 * @param swarm the id of the swarm whose state it has; empty if it has none
 * @param hasReplacedAsker whether it leads the swarm of the member that asked, and has confirmed
 *     with a quorum that this member is no longer part of it
 */
public record Standing(
    long instance,
    MemberList members,
    Phase phase,
    String swarm,
    Activity activity,
    boolean hasReplacedAsker) {

  /** What a member's disk holds. */
  public enum Phase {
    /** Nothing. */
    EMPTY,
    /** It founds or joins a swarm at this moment; a restart begins again with an empty disk. */
    ENTERING,
    /** A vote in a swarm that it has not seen complete; the application cannot use that yet. */
    FORMING,
    /** A vote in a swarm that has had all its members. */
    FORMED
  }

  /** What a member's manager does. */
  public enum Activity {
    STOPPED,
    LEADERLESS,
    FOLLOWING,
    LEADING
  }

  boolean isLed() {
    return activity == Activity.FOLLOWING || activity == Activity.LEADING;
  }

  /** Whether it has the state of a swarm. */
  boolean holdsState() {
    return phase == Phase.FORMING || phase == Phase.FORMED;
  }

  /** The same for an asker that was replaced. */
  public Standing replacingAsker() {
    return new Standing(instance, members, phase, swarm, activity, true);
  }
}
