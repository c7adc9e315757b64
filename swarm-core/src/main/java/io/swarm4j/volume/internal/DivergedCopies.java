package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts.Doubt;
import io.swarm4j.agent.internal.CopyFacts.Presence;
import io.swarm4j.agent.internal.VolumeNeeds;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Handles the copies of a slot's data that may each have changes which the others lack. The slot
 * claims one of them, and the others keep their {@link Doubt#DIVERGED} until a user accepts a copy.
 */
public final class DivergedCopies {
  private DivergedCopies() {}

  /** Checks whether the data of any slot in a copy has diverged. */
  public static boolean includes(State state, Volume copy) {
    return !slots(state, copy).isEmpty();
  }

  static Set<Integer> slots(State state, Volume copy) {
    return VolumeCopies.of(state, copy).divergences().keySet();
  }

  private static List<Volume> others(State state, Volume copy) {
    return VolumeIndex.named(state, copy.scope(), copy.name()).stream()
        .filter(other -> !other.id().equals(copy.id()))
        .toList();
  }

  /** Returns the other copies with the data of a slot that has diverged in the given copy. */
  private static Stream<Volume> rivals(State state, Volume copy) {
    Set<Integer> slots = slots(state, copy);
    return others(state, copy).stream()
        .filter(other ->
            Stream.concat(slots(state, other).stream(), VolumeCopies.writers(state, other).stream())
                .anyMatch(slots::contains));
  }

  /** Records that a task writes to its node's copy, although a restore has recovered another. */
  static void mark(Transaction tx, Volume recovered, Task task) {
    for (Volume copy : VolumeIndex.named(tx, recovered.scope(), recovered.name())) {
      if (copy.id().equals(recovered.id()) || copy.home().equals(task.nodeId())) {
        VolumeCopies.doubt(tx, copy, VolumeCopies.number(task.slot()), Doubt.DIVERGED);
      }
    }
  }

  /** Names the nodes of a diverged copy and of its rivals. */
  static String describe(State state, Volume copy) {
    String nodes =
        rivals(state, copy).map(Volume::hostname).sorted().collect(Collectors.joining(" and "));
    return VolumeCopies.name(copy)
        + " has diverged from "
        + (nodes.isEmpty() ? "a copy that is no longer recorded" : "the copy on node " + nodes);
  }

  /** Returns the command that ends a divergence. It names the copy that the slot has claimed. */
  static String remedy(State state, Volume copy) {
    Volume claimed =
        Stream.concat(Stream.of(copy), rivals(state, copy))
            .filter(each -> !VolumeCopies.writers(state, each).isEmpty())
            .findFirst()
            .orElse(copy);
    return VolumeNeeds.choice(copy.scope(), claimed.qualifiedName());
  }

  /** Describes a diverged copy together with the remedy. */
  public static String finding(State state, Volume copy) {
    return describe(state, copy) + "; " + remedy(state, copy);
  }

  /**
   * Moves the writers' claims from a copy that is given up to a copy that has diverged from it, so
   * that those slots do not start empty. Returns the claims that remain.
   */
  static List<Claim> passOn(Transaction tx, Volume copy) {
    List<Claim> left = copy.claims();
    for (Volume heir : others(tx, copy)) {
      List<Claim> moved =
          left.stream()
              .filter(VolumeCopies.of(tx, copy)::isWriter)
              .filter(claim -> slots(tx, heir).contains(VolumeCopies.number(claim.slot())))
              .toList();
      if (!moved.isEmpty()) {
        VolumeCopies.followPolicies(tx, List.of(tx.put(ClaimLookup.withAdded(heir, moved))));
        left = left.stream().filter(claim -> !moved.contains(claim)).toList();
      }
    }
    return left;
  }

  /** Ends the divergence of a slot's other copies, because a user has accepted the given one. */
  static void settle(Transaction tx, Volume accepted, int slot) {
    for (Volume other : others(tx, accepted)) {
      if (other.claims().isEmpty() && VolumeCopies.of(tx, other).presence() == Presence.MISSING) {
        tx.delete(other.id());
      } else if (slots(tx, other).contains(slot)) {
        VolumeCopies.doubt(tx, other, slot, Doubt.OUTDATED);
      }
    }
  }
}
