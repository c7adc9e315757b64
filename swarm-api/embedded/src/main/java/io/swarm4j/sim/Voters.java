package io.swarm4j.sim;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The voting members of the simulated replicated log. The class computes which voters can form a
 * majority, given the state of the network and of their disks.
 */
final class Voters {
  private final SimulatedNetwork network;
  private final Map<String, Voter> byName = new LinkedHashMap<>();

  Voters(SimulatedNetwork network, List<String> founders) {
    this.network = network;
    founders.forEach(this::enter);
  }

  /** Adds a machine as a voter with an empty disk. */
  void enter(String name) {
    byName.put(name, new Voter(name));
  }

  void remove(Voter voter) {
    byName.remove(voter.name, voter);
  }

  /** Returns the voter with the given name, or null if the machine is not a voter. */
  @Nullable Voter named(String name) {
    return byName.get(name);
  }

  Collection<Voter> all() {
    return byName.values();
  }

  boolean allOpen() {
    return byName.values().stream().allMatch(v -> v.log != null && v.log.isOpen());
  }

  int majority() {
    return byName.size() / 2 + 1;
  }

  /**
   * Counts the operational voters that the given voter can reach, including itself if it is
   * operational.
   */
  private long countReachable(Voter from) {
    return byName.values().stream()
        .filter(v -> v.isOperational() && network.connects(from.name, v.name))
        .count();
  }

  /**
   * Returns whether a voter could be the leader, that is, whether it is operational and can reach a
   * majority.
   */
  boolean canLead(Voter candidate) {
    return candidate.isOperational()
        && Objects.requireNonNull(candidate.log).isOpen()
        && countReachable(candidate) >= majority();
  }

  /**
   * Returns the voters that can win an election. The candidate and a reachable majority must be
   * able to write, because each vote is first stored on disk.
   */
  List<Voter> candidates() {
    return byName.values().stream()
        .filter(v -> canLead(v) && v.canWrite() && reachableWriters(v).count() >= majority())
        .toList();
  }

  /**
   * Returns whether the leader should step down because of its disk. This is the case if its disk
   * has been stalled for {@code timeout}, while a majority of the voters are reachable and can
   * still write.
   */
  boolean isOvertaken(Voter leader, Duration timeout) {
    return leader.isStalledFor(timeout)
        && reachableWriters(leader).filter(v -> !v.isStalledFor(timeout)).count() >= majority();
  }

  private Stream<Voter> reachableWriters(Voter from) {
    return byName.values().stream().filter(v -> v.canWrite() && isReachable(from, v));
  }

  /**
   * Returns why the remaining voters would have no quorum after a voter is removed, or an empty
   * string if the leader could still reach a majority of them.
   */
  String obstacleToRemoval(Voter leader, Voter leaving) {
    int left = byName.size() - 1;
    long reached = countReachable(leader) - (isReachable(leader, leaving) ? 1 : 0);
    return reached >= left / 2 + 1
        ? ""
        : "only " + reached + " of the " + left + " others are in reach";
  }

  private boolean isReachable(Voter from, Voter other) {
    return other.isOperational() && network.connects(from.name, other.name);
  }
}
