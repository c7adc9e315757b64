package io.swarm4j.formation.internal;

import io.swarm4j.formation.internal.Standing.Activity;
import io.swarm4j.formation.internal.Standing.Phase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The statuses that the local member has collected by querying each address in the cluster's member
 * list. The methods of this record decide the next step of {@link Formation}, such as whether to
 * create a new swarm. They are pure functions, without timers or side effects.
 *
 * <p>{@link Formation} creates each survey from copies of the latest responses, and uses it on the
 * formation's loop. A survey does not change afterwards.
 *
 * @param answers the status of each member that responded, by address, including the local member
 * @param silent the reason why each remaining address did not respond
 * @param required the id of the only swarm that this member may belong to, or an empty string for
 *     any swarm
 */
record Survey(
    Standing own,
    SortedMap<String, Standing> answers,
    SortedMap<String, String> silent,
    String required) {

  /**
   * Returns the configured address that leads to the local member, or null if there is no such
   * address.
   */
  @Nullable String ownAddress() {
    return first(each -> each.instance() == own.instance());
  }

  /**
   * Checks whether the local member should found a swarm. This requires that no swarm id is
   * configured, that all members have empty disks and the same member list, and that the local
   * member has the lowest address.
   */
  boolean shouldFound() {
    return required.isEmpty()
        && isComplete()
        && answers.values().stream()
            .allMatch(each -> each.phase() == Phase.EMPTY && hasOwnList(each))
        && answers.firstKey().equals(ownAddress());
  }

  /**
   * Returns the address of the leader that a member with an empty disk should join. Returns null if
   * there is no leader, or if there are leaders of several swarms or Raft groups.
   *
   * <p>A swarm whose initial formation has finished is preferred. An unfinished swarm is considered
   * only if all members have responded and none of them belongs to a finished swarm.
   */
  @Nullable String leaderToJoin() {
    boolean formed = first(each -> each.phase() == Phase.FORMED) != null;
    if (ownAddress() == null || (!formed && !isComplete())) {
      return null;
    }
    Predicate<Standing> leads =
        each ->
            each.activity() == Activity.LEADING
                && (!formed || isFormed(each.swarm()))
                && (required.isEmpty() || required.equals(each.swarm()));
    long swarms = answers.values().stream().filter(leads).map(Standing::swarm).distinct().count();
    boolean rivals = first(leads.and(one -> first(leads.and(one::isRivalOf)) != null)) != null;
    return swarms == 1 && !rivals
        ? first(leads.and(Standing::holdsState).and(this::hasFittingList))
        : null;
  }

  /** Checks whether any member reports that the given swarm has finished forming. */
  boolean isFormed(String swarm) {
    return first(each -> each.phase() == Phase.FORMED && each.swarm().equals(swarm)) != null;
  }

  /**
   * Checks whether the swarm that the local member has begun to form can never finish forming. That
   * is the case if the members' responses show that fewer than a majority of them have this swarm's
   * state on disk.
   */
  boolean isDeadEnd() {
    return isComplete()
        && holders() < own.members().majority()
        && first(each -> each.phase() == Phase.ENTERING) == null
        && (!own.isLed() || first(this::isForeign) != null);
  }

  /**
   * Checks whether the local member may start its manager from the swarm state on its disk. It may
   * do so if a majority of the members have the same swarm's state on their disks. If no member has
   * reported another swarm, it is enough that all members have responded, or that one other member
   * has the same state. The stored voters can be fewer than the configured members, and Raft counts
   * their majority itself.
   */
  boolean mayResume() {
    return holders() >= own.members().majority()
        || ((isComplete() || holders() > 1) && first(this::isForeign) == null);
  }

  /** Checks whether the local member must give up its state, because a leader has replaced it. */
  boolean isReplaced() {
    return first(each -> each.hasReplacedAsker() && each.swarm().equals(own.swarm()) && obeys(each))
        != null;
  }

  /**
   * Checks whether a leader may tell the local member that it was replaced. The leader of the
   * member's own Raft group always may. The leader of another group may do so only if a majority of
   * the members has joined that group, and too few members remain for a majority in the local
   * member's group.
   */
  private boolean obeys(Standing leader) {
    if (!own.group().isEmpty() && own.group().equals(leader.group())) {
      return true;
    }
    if (own.isLed()
        || first(each ->
            hasOwnState(each) && each.activity() == Activity.LEADING && !each.hasReplacedAsker())
            != null) {
      return false;
    }
    return !own.isRivalOf(leader)
        || (isComplete()
            && holders() <= own.voters() / 2
            && count(each -> each.group().equals(leader.group())) >= own.members().majority());
  }

  /**
   * Returns a message for each conflict between the members' configurations or data directories.
   */
  List<String> conflicts() {
    List<String> found = new ArrayList<>();
    Map<Long, String> seen = new LinkedHashMap<>();
    String foreign = first(Standing::holdsState);
    String swarm = own.holdsState() || foreign == null ? own.swarm() : answer(foreign).swarm();
    answers.forEach((address, each) -> {
      String earlier = seen.putIfAbsent(each.instance(), address);
      if (earlier != null && !own.members().dns()) {
        found.add(earlier + " and " + address + " are the same member: list each member once");
      } else if (!hasFittingList(each)) {
        found.add(
            address
                + " is configured with the members "
                + each.members()
                + ", but this member has "
                + own.members()
                + "; configure the same list on all members");
      }
      if (each.holdsState() && !each.swarm().equals(swarm)) {
        found.add(
            "the data directory of "
                + (own.holdsState() ? "this member" : foreign)
                + " is of swarm "
                + swarm
                + ", but that of "
                + address
                + " is of swarm "
                + each.swarm()
                + "; restart the member that has the wrong directory, with its own data"
                + " directory or a new one");
      }
    });
    rivals(_ -> true).ifPresent(found::add);
    return found;
  }

  /**
   * Returns a warning if the cluster has split into two swarms. That is the case if a majority of
   * the configured members report a swarm id other than this member's, or if another Raft group of
   * the same swarm has a leader.
   */
  Optional<String> secondSwarm() {
    Map<String, List<String>> others = new TreeMap<>();
    answers.forEach((address, each) -> {
      if (each.phase() == Phase.FORMED && !each.swarm().equals(own.swarm()) && each.isLed()) {
        others.computeIfAbsent(each.swarm(), _ -> new ArrayList<>()).add(address);
      }
    });
    return others.entrySet().stream()
        .filter(other -> other.getValue().size() >= own.members().majority())
        .map(other ->
            "there is a second swarm: this member belongs to swarm "
                + own.swarm()
                + ", but the members at "
                + other.getValue()
                + " run swarm "
                + other.getKey()
                + "; stop the members of the unwanted swarm, and configure the id of the"
                + " remaining swarm as the cluster id")
        .findFirst()
        .or(() -> rivals(Standing::isLed));
  }

  /**
   * Describes the selected members that are in another Raft group than the local or first member.
   */
  private Optional<String> rivals(Predicate<Standing> selected) {
    String holder = first(Standing::holdsState);
    Standing reference = own.holdsState() || holder == null ? own : answer(holder);
    List<String> addresses =
        answers.keySet().stream()
            .filter(each -> reference.isRivalOf(answer(each)) && selected.test(answer(each)))
            .toList();
    return addresses.isEmpty()
        ? Optional.empty()
        : Optional.of(Standing.describeRival("the members at " + addresses));
  }

  /** Returns messages that explain what the local member is waiting for, and why. */
  List<String> obstacles() {
    List<String> found = new ArrayList<>(conflicts());
    MemberList members = own.members();
    String awaited = awaitedMembers();
    if (awaited != null) {
      found.add(awaited);
    } else if (ownAddress() == null) {
      found.add(
          "this member is at none of the addresses "
              + answers.keySet()
              + "; add its address to the list of members, or correct its listen address"
              + (members.dns() ? MemberList.PUBLISH_HINT : ""));
    }
    if (!required.isEmpty()
        && isComplete()
        && first(each -> each.swarm().equals(required)) == null) {
      found.add(
          "none of the members "
              + answers.keySet()
              + " belongs to the configured cluster "
              + required
              + "; point the addresses at a member of that cluster, or restore a backup if all"
              + " its members are lost; to create"
              + " a new cluster, remove the cluster id from the configuration");
    }
    String lost = lostMajority();
    if (lost != null) {
      found.add(lost);
    }
    return found;
  }

  /** Describes the members that have yet to answer, or returns null if there are none. */
  @Nullable String awaitedMembers() {
    MemberList members = own.members();
    if (!silent.isEmpty()) {
      return "waits for "
          + silent.entrySet().stream()
              .map(each -> each.getKey() + " (" + each.getValue() + ")")
              .collect(Collectors.joining(", "));
    } else if (members.dns() && instances() < members.size()) {
      return "waits for "
          + (members.size() - instances())
          + " more of "
          + members.size()
          + " members: "
          + members.entries().getFirst()
          + " resolves to "
          + answers.keySet()
          + (ownAddress() == null
              ? MemberList.PUBLISH_HINT
              : "; on Kubernetes, check that replicas equals expected, and that a StatefulSet"
                  + " has podManagementPolicy: Parallel");
    }
    return null;
  }

  private @Nullable String lostMajority() {
    String holder = first(each -> each.phase() == Phase.FORMED);
    if (holder == null || !isComplete() || first(Standing::isLed) != null) {
      return null;
    }
    String swarm = answer(holder).swarm();
    List<String> without =
        answers.keySet().stream().filter(each -> !answer(each).swarm().equals(swarm)).toList();
    return answers.size() - without.size() >= own.members().majority()
        ? null
        : "swarm "
            + swarm
            + " has no quorum, because "
            + String.join(" and ", without)
            + " have none of its data; put their current data directories back, or recover "
            + holder
            + " with forceNewCluster; if the data directory of that member belongs to another"
            + " cluster, move the directory aside";
  }

  /** Checks whether all configured members, including the local member, have responded. */
  private boolean isComplete() {
    return silent.isEmpty() && instances() >= own.members().size() && ownAddress() != null;
  }

  private long instances() {
    return count(_ -> true);
  }

  private long count(Predicate<Standing> test) {
    return answers.values().stream().filter(test).map(Standing::instance).distinct().count();
  }

  /**
   * Counts the responding cluster members that have stored state for the same swarm as the local
   * member.
   */
  private long holders() {
    return count(this::hasOwnState);
  }

  private boolean hasOwnState(Standing other) {
    return other.holdsState() && other.swarm().equals(own.swarm()) && !own.isRivalOf(other);
  }

  private boolean isForeign(Standing other) {
    return other.holdsState() && !hasOwnState(other);
  }

  private boolean hasOwnList(Standing other) {
    return other.members().equals(own.members());
  }

  /** Checks a member's list. Only a cluster that has formed can be in the middle of a resizing. */
  private boolean hasFittingList(Standing other) {
    return hasOwnList(other)
        || (own.members().isSameCluster(other.members())
            && first(each -> each.phase() == Phase.FORMED) != null);
  }

  private Standing answer(String address) {
    return answers.getOrDefault(address, own);
  }

  private @Nullable String first(Predicate<Standing> test) {
    return answers.entrySet().stream()
        .filter(each -> test.test(each.getValue()))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }
}
