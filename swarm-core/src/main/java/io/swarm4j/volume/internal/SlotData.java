package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.CopyFacts.Doubt;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.store.State;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The copies that may hold the data for one mount of a slot. Placement, the node's checks and the
 * reports all use this answer.
 *
 * <p>A slot that writes keeps the copy that it has claimed. Any other slot follows the writers of
 * the volume, under whatever service name they have run. If there are none, a reader keeps to the
 * copy of other readers, which an operator may have filled, whereas a writer only {@linkplain
 * #ofReaders prefers} that copy. {@link FollowedData} adds the preferences of readers and jobs.
 *
 * @param copies the candidates, best first. The list is empty if the slot has no data yet, and has
 *     several entries if writers have used different copies
 * @param claimed whether the only candidate is the slot's own copy
 * @param slot the {@linkplain VolumeCopies#number number} of the slot whose data is meant
 */
record SlotData(List<Volume> copies, boolean claimed, int slot) {
  static SlotData of(State state, VolumeName name, boolean required) {
    int slot = required && name.spec().mode().isJob() ? 1 : VolumeCopies.number(name.slot());
    Volume own = ClaimLookup.own(state, name);
    if (own == null || !DataPolicies.counts(state, own, required)) {
      return new SlotData(ofOthers(state, name, required, slot), false, slot);
    }
    // A reader keeps a copy of unknown age, and a copy to which its constraints tie it.
    List<Volume> newer =
        name.isWritten() || VolumeCopies.of(state, own).since() == 0
            ? List.of()
            : writtenElsewhere(state, name, own, required, slot);
    Node home = newer.isEmpty() ? null : DataPolicies.node(state, newer.get(0).home());
    return home != null && DataPolicies.allows(name.spec(), home)
        ? new SlotData(newer, false, slot)
        : new SlotData(List.of(own), true, slot);
  }

  /**
   * Returns the copies of the writers, if a slot has only read its own copy and no writer uses it.
   */
  static List<Volume> writtenElsewhere(
      State state, VolumeName name, Volume own, boolean required, int slot) {
    if (VolumeCopies.of(state, own)
        .isWriter(Objects.requireNonNull(ClaimLookup.claim(own, name)))) {
      return List.of();
    }
    List<Volume> written =
        where(
            ofOthers(state, name, required, slot),
            copy -> !VolumeCopies.writers(state, copy).isEmpty());
    return written.contains(own) ? List.of() : written;
  }

  private static List<Volume> ofOthers(State state, VolumeName name, boolean required, int slot) {
    List<Volume> shared = ClaimLookup.shared(state, name, required);

    List<Volume> written = where(shared, copy -> VolumeCopies.writers(state, copy).contains(slot));
    if (written.isEmpty() && name.isPlain()) {
      written = ofOneOtherSlot(state, name, required);
    }
    if (written.isEmpty()) {
      return shared.stream().filter(copy -> binds(state, name, copy)).limit(1).toList();
    }
    List<Volume> current = where(written, copy -> doubt(state, copy, slot) == null);
    List<Volume> ranked =
        (name.isWritten() || current.isEmpty() ? written : current)
            .stream()
                .sorted(
                    Comparator.comparing((Volume copy) -> !current.contains(copy))
                        .thenComparing(copy ->
                            copy.claims().stream().allMatch(claim -> claim.movedBy() != null)))
                .toList();
    boolean agesUnknown =
        ranked.stream().allMatch(copy -> VolumeCopies.of(state, copy).since() == 0);
    return agesUnknown || (current.size() == ranked.size() && areSeparate(state, ranked))
        ? ranked.subList(0, 1)
        : ranked;
  }

  /**
   * Checks whether a copy that another service has claimed can be a slot's data. A writer is bound
   * neither to a copy that was only read, nor to the data of another slot of its own service.
   */
  static boolean binds(State state, VolumeName name, Volume copy) {
    return !name.isWritten()
        || (VolumeCopies.isData(state, copy) && !isOfOtherReplica(state, name, copy));
  }

  /**
   * Checks whether a copy holds the data of a slot whose number another replica of a writer has.
   */
  static boolean isOfOtherReplica(State state, VolumeName name, Volume copy) {
    Service service = state.service(name.service());
    return service != null
        && !name.follows()
        && VolumeCopies.writers(state, copy).stream()
            .map(SlotKey.Numbered::new)
            .anyMatch(slot ->
                !slot.equals(name.slot())
                    && name.in(slot).source().equals(name.source())
                    && LastSlots.exists(state, service, slot));
  }

  /**
   * Returns a copy that readers use for a slot that has no data yet, or null if there is none. A
   * writer prefers that copy, so that those readers see what it writes.
   */
  static @Nullable Volume ofReaders(State state, VolumeName name) {
    return Stream.concat(
            ClaimLookup.shared(state, name, false).stream(),
            Stream.ofNullable(ClaimLookup.ofOtherSlot(state, name, false)))
        .filter(copy -> state.node(copy.home()) != null)
        .filter(copy -> VolumeCopies.of(state, copy).presence() != CopyFacts.Presence.MISSING)
        .findFirst()
        .orElse(null);
  }

  /**
   * Checks whether copies hold separate data under one name, rather than versions of the same data.
   * That is so if each has a writer that still exists, or if the slots of one job have written to
   * all of them.
   */
  private static boolean areSeparate(State state, List<Volume> copies) {
    List<List<String>> writers =
        copies.stream()
            .map(copy ->
                copy.claims().stream()
                    .filter(VolumeCopies.of(state, copy)::isWriter)
                    .map(Claim::service)
                    .distinct()
                    .toList())
            .toList();
    State scope = state.in(copies.get(0).scope());
    return writers.stream()
            .allMatch(names -> names.stream().anyMatch(name -> scope.serviceNamed(name) != null))
        || writers.stream().allMatch(names -> names.size() == 1 && names.equals(writers.get(0)));
  }

  /** Returns the written copies of a slot with another number, unless several slots have copies. */
  private static List<Volume> ofOneOtherSlot(State state, VolumeName name, boolean required) {
    List<Volume> written =
        where(
            ClaimLookup.ofOtherSlots(state, name, required),
            copy ->
                !VolumeCopies.writers(state, copy).isEmpty()
                    && DataPolicies.counts(state, copy, required));
    Set<Integer> first = written.isEmpty() ? Set.of() : VolumeCopies.writers(state, written.get(0));
    return written.stream()
            .noneMatch(copy -> Collections.disjoint(VolumeCopies.writers(state, copy), first))
        ? where(written, copy -> ClaimLookup.isOfOthers(copy, name))
        : List.of();
  }

  private static List<Volume> where(List<Volume> copies, Predicate<Volume> test) {
    return copies.stream().filter(test).toList();
  }

  /**
   * Returns the doubt about a slot's data in a copy, or about any data if the slot has none there.
   */
  private static @Nullable Doubt doubt(State state, Volume copy, int slot) {
    CopyFacts facts = VolumeCopies.of(state, copy);
    Set<Integer> writers = VolumeCopies.writers(copy.claims(), facts);
    return writers.contains(slot) || slot == 0
        ? facts.doubts().get(slot)
        : writers.stream()
            .map(facts.doubts()::get)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  @Nullable Volume best() {
    return copies.isEmpty() ? null : copies.get(0);
  }

  /**
   * Describes why a task on the given node might not find this data, or returns null if it would.
   */
  @Nullable String obstacle(State state, @Nullable NodeId node) {
    Volume best = best();
    if (best == null) {
      return null;
    } else if (copies.size() > 1) {
      return "the copies of volume "
          + best.name()
          + " on the nodes "
          + copies.stream().map(Volume::hostname).sorted().collect(Collectors.joining(" and "))
          + " have diverged";
    } else if (hasDiverged(state)) {
      return DivergedCopies.describe(state, best);
    } else if (!best.home().equals(node)) {
      return "volume " + best.name() + " is on another node, " + best.hostname();
    }
    return doubt(state, best, slot) == null ? null : describeOutdated(best);
  }

  /** Checks whether a user must choose among several copies. */
  boolean hasDiverged(State state) {
    return copies.size() > 1
        || copies.stream().anyMatch(copy -> doubt(state, copy, slot) == Doubt.DIVERGED);
  }

  static String describeOutdated(Volume copy) {
    return VolumeCopies.name(copy)
        + " is outdated, because the data has since moved or was released";
  }
}
