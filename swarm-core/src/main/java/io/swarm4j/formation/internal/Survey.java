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
 * What one member has heard from the configured addresses, and what follows from it: the rules of
 * {@link Formation}, without time or effects.
 *
 * @param answers by address, the member's own included
 * @param silent why each of the other addresses gave no answer
 * @param required the id of the only swarm that this member may be part of; empty for any
 */
record Survey(
    Standing own,
    SortedMap<String, Standing> answers,
    SortedMap<String, String> silent,
    String required) {

  /** The address at which this member has answered itself; null if at none. */
  @Nullable String ownAddress() {
    return first(each -> each.instance() == own.instance());
  }

  /** Whether all members are empty and agree on the list, and this one has the lowest address. */
  boolean shallFound() {
    return required.isEmpty()
        && isComplete()
        && answers.values().stream()
            .allMatch(each -> each.phase() == Phase.EMPTY && hasOwnList(each))
        && answers.firstKey().equals(ownAddress());
  }

  /**
   * The leader that an empty member shall ask for a place; null if there is none, or more than one.
   * A swarm that is still forming counts only if no member, heard or not, can have a formed one.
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
    return swarms == 1 ? first(leads.and(Standing::holdsState).and(this::hasOwnList)) : null;
  }

  /** Whether a member has seen a swarm complete. */
  boolean isFormed(String swarm) {
    return first(each -> each.phase() == Phase.FORMED && each.swarm().equals(swarm)) != null;
  }

  /** Whether the swarm that this member forms can never become complete, as things stand. */
  boolean isDeadEnd() {
    return isComplete()
        && holders() < own.members().majority()
        && first(each -> each.phase() == Phase.ENTERING) == null
        && (!own.isLed() || first(this::isForeign) != null);
  }

  /** Whether the state on this member's disk is that of the configured cluster. */
  boolean mayResume() {
    return holders() >= own.members().majority()
        || (isComplete() && first(this::isForeign) == null);
  }

  boolean isReplaced() {
    return first(each -> each.hasReplacedAsker() && each.swarm().equals(own.swarm())) != null;
  }

  /** Where the configuration or the disk of another member does not fit this one's. */
  List<String> conflicts() {
    List<String> found = new ArrayList<>();
    Map<Long, String> seen = new LinkedHashMap<>();
    String foreign = first(Standing::holdsState);
    String swarm = own.holdsState() || foreign == null ? own.swarm() : answer(foreign).swarm();
    answers.forEach(
        (address, each) -> {
          String earlier = seen.putIfAbsent(each.instance(), address);
          if (earlier != null && !own.members().dns()) {
            found.add(earlier + " and " + address + " are the same member: list each member once");
          } else if (!hasOwnList(each)) {
            found.add(
                address
                    + " has the members "
                    + each.members()
                    + ", but this member has "
                    + own.members()
                    + ": configure the same on all");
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
                    + ": start the one that is wrong with its own or an empty directory");
          }
        });
    return found;
  }

  /** That a majority of the members at the configured addresses use another swarm than this one. */
  Optional<String> secondSwarm() {
    Map<String, List<String>> others = new TreeMap<>();
    answers.forEach(
        (address, each) -> {
          if (each.phase() == Phase.FORMED && isForeign(each) && each.isLed()) {
            others.computeIfAbsent(each.swarm(), any -> new ArrayList<>()).add(address);
          }
        });
    return others.entrySet().stream()
        .filter(other -> other.getValue().size() >= own.members().majority())
        .map(
            other ->
                "there is a second swarm: this member is of "
                    + own.swarm()
                    + ", but "
                    + other.getValue()
                    + " run "
                    + other.getKey()
                    + ". Stop the members of one, and configure the cluster id of the other")
        .findFirst();
  }

  /** What this member waits for, and why. */
  List<String> obstacles() {
    List<String> found = new ArrayList<>(conflicts());
    MemberList members = own.members();
    if (!silent.isEmpty()) {
      found.add(
          "waits for "
              + silent.entrySet().stream()
                  .map(each -> each.getKey() + " (" + each.getValue() + ")")
                  .collect(Collectors.joining(", ")));
    } else if (members.dns() && instances() < members.size()) {
      found.add(
          "waits for "
              + (members.size() - instances())
              + " more of "
              + members.size()
              + " members: "
              + members.entries().get(0)
              + " resolves to "
              + answers.keySet());
    } else if (ownAddress() == null) {
      found.add(
          "this member is at none of the addresses "
              + answers.keySet()
              + ": add it to the members, or correct where it listens");
    }
    if (!required.isEmpty()
        && isComplete()
        && first(each -> each.swarm().equals(required)) == null) {
      found.add(
          "none of the members "
              + answers.keySet()
              + " is of the configured cluster "
              + required
              + ": let the addresses lead to one that is, or restore a backup; to found a new"
              + " cluster, remove the cluster id from the configuration");
    }
    String lost = lostMajority();
    if (lost != null) {
      found.add(lost);
    }
    return found;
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
            + " have none of its data: bring their directories back, or recover "
            + holder
            + " with forceNewCluster; if its directory is not of this cluster, empty it";
  }

  /** Whether all members have answered, this one among them. */
  private boolean isComplete() {
    return silent.isEmpty() && instances() >= own.members().size() && ownAddress() != null;
  }

  private long instances() {
    return answers.values().stream().map(Standing::instance).distinct().count();
  }

  /** How many members have the state of this member's swarm. */
  private long holders() {
    return answers.values().stream()
        .filter(each -> each.holdsState() && each.swarm().equals(own.swarm()))
        .map(Standing::instance)
        .distinct()
        .count();
  }

  private boolean isForeign(Standing other) {
    return other.holdsState() && !other.swarm().equals(own.swarm());
  }

  private boolean hasOwnList(Standing other) {
    return other.members().equals(own.members());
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
