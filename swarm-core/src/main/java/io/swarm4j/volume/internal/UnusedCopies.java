package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.CopyFacts.Presence;
import io.swarm4j.agent.internal.VolumeNeeds;
import io.swarm4j.model.Notice;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes copies with data that their service no longer uses, because a slot has moved to another
 * node, or because the service now runs in other slots.
 */
final class UnusedCopies {
  /** A slot with the copy that it has written to. */
  private record SlotCopy(Claim claim, Volume copy) {
    int number() {
      return VolumeCopies.number(claim.slot());
    }
  }

  private UnusedCopies() {}

  /** Returns a notice if a slot has left its data in a copy, or if the copy has diverged. */
  static Optional<Notice> ofMovedSlot(State state, Volume copy) {
    Presence presence = VolumeCopies.of(state, copy).presence();
    Volume successor =
        VolumeIndex.named(state, copy.scope(), copy.name()).stream()
            .filter(other -> !other.equals(copy))
            .filter(other -> hasMovedFrom(state, copy, other) || standsInFor(state, copy, other))
            .findFirst()
            .orElse(null);
    boolean left = successor != null || (presence != Presence.UNSEEN && isDeserted(state, copy));
    boolean diverged = DivergedCopies.includes(state, copy);
    if (!(left || diverged) || presence == Presence.MISSING || !isOnOneNode(state, copy)) {
      return Optional.empty();
    }
    return Optional.of(
        new Notice(
            Notice.Kind.DATA_LEFT_BEHIND,
            "volume " + UnrecordedVolumes.qualifiedName(copy),
            diverged
                ? DivergedCopies.describe(state, copy)
                : "a slot has left data in volume " + copy.name() + " on node " + copy.hostname(),
            diverged ? DivergedCopies.remedy(state, copy) : remedy(state, copy, successor)));
  }

  private static String remedy(State state, Volume copy, @Nullable Volume successor) {
    String current = successor == null ? copy.name() : successor.qualifiedName();
    String operator = copy.scope().isEmpty() ? "run " : "have the operator run ";
    if (successor != null && isKept(state, copy)) {
      return "another slot still uses that copy, so save the files that you need, and then "
          + operator
          + VolumeNeeds.acceptCommand(copy.scope(), current, successor.hostname());
    }
    return "to use that data again, scale the services of the volume to 0 and "
        + operator
        + VolumeNeeds.acceptCommand(copy.scope(), current, copy.hostname())
        + "; otherwise delete the copy with docker volume rm "
        + (copy.scope().isEmpty() ? "on that node's engine" : copy.qualifiedName());
  }

  /**
   * Checks whether a service's writer has started on another copy, although its data was in this
   * one.
   */
  private static boolean hasMovedFrom(State state, Volume copy, Volume other) {
    return !copy.meta().createdAt().isAfter(other.meta().updatedAt())
        && ClaimLookup.ofServices(state, other).stream()
            .filter(claim -> claim.formerHome().equals(copy.hostname()))
            .anyMatch(claim ->
                VolumeCopies.isData(state, copy)
                    && (VolumeCopies.of(state, copy).useBy(claim) != null || !isKept(state, copy)));
  }

  /**
   * Checks whether a copy has a slot's data only of services that are gone, while another service
   * keeps the data of that slot number in another copy. A restore must have recovered one of them.
   */
  private static boolean standsInFor(State state, Volume copy, Volume other) {
    CopyFacts facts = VolumeCopies.of(state, copy);
    List<Claim> claims = ClaimLookup.ofServices(state, copy);
    Set<Integer> orphaned = VolumeCopies.writers(claims, facts);
    claims.stream()
        .filter(claim -> state.in(copy.scope()).serviceNamed(claim.service()) != null)
        .forEach(claim -> orphaned.remove(VolumeCopies.number(claim.slot())));
    return Math.max(facts.recovered(), VolumeCopies.of(state, other).recovered()) > 0
        && isKept(state, other)
        && !Collections.disjoint(orphaned, VolumeCopies.writers(state, other));
  }

  /** Checks whether a copy has lost the services that wrote to it, or is known to be outdated. */
  private static boolean isDeserted(State state, Volume copy) {
    CopyFacts facts = VolumeCopies.of(state, copy);
    if (!ClaimLookup.ofServices(state, copy).isEmpty()) {
      return facts.doubts().containsValue(CopyFacts.Doubt.OUTDATED) && !isKept(state, copy);
    }
    return facts.users().isEmpty()
        ? copy.claims().isEmpty()
        : facts.users().entrySet().stream()
            .filter(user -> user.getValue().writes())
            .anyMatch(user ->
                copy.claims().stream()
                    .noneMatch(claim -> claim.service().equalsIgnoreCase(user.getKey())));
  }

  /** Returns the existing services that have used a copy. */
  private static Stream<Service> services(State state, Volume copy) {
    return VolumeCopies.of(state, copy).users().keySet().stream()
        .flatMap(name -> Stream.ofNullable(state.in(copy.scope()).serviceNamed(name)));
  }

  /** Checks whether a service that is no job keeps the data of a slot in a copy. */
  private static boolean isKept(State state, Volume copy) {
    return services(state, copy).anyMatch(service -> writes(state, service, copy));
  }

  private static boolean writes(State state, Service service, Volume copy) {
    return !service.spec().mode().isJob()
        && copy.claims().stream()
            .anyMatch(claim ->
                claim.service().equalsIgnoreCase(service.name())
                    && mountOf(service, claim).isPresent()
                    && LastSlots.exists(state, service, claim.slot()));
  }

  /** Checks that no service mounts the volume in a way that other nodes may share. */
  private static boolean isOnOneNode(State state, Volume copy) {
    return services(state, copy)
        .flatMap(service ->
            VolumeName.of(service.id(), service.spec(), new SlotKey.Numbered(1)).stream())
        .filter(name -> name.source().equals(copy.name()))
        .allMatch(name -> name.isChecked(state, copy.scope()));
  }

  /**
   * Describes each slot that a scale-down has removed although it has older data than a kept slot.
   */
  static List<Notice> ofOlderSlots(State state, Service service) {
    return ofRemovedSlots(
        state, service, service.name(), "older", (removed, kept) -> isOlder(state, removed, kept));
  }

  /**
   * Describes each removed slot that the service still had at its last stop, when it lacked a slot
   * that it has now. The removed slot then has changes that the kept one has missed.
   */
  static List<Notice> ofNewerSlots(State state, Service service) {
    LastSlots.Stop stop =
        DataPolicies.hasLocalData(service.spec()) ? LastSlots.latest(state, service) : null;
    return stop == null
        ? List.of()
        : ofRemovedSlots(
            state,
            service,
            stop.service(),
            "newer",
            (removed, kept) ->
                stop.slots().contains(removed.number())
                    && !stop.slots().contains(kept.number())
                    && !(isOlder(state, removed, kept)
                        && removed.claim.service().equalsIgnoreCase(service.name())));
  }

  private static boolean isOlder(State state, SlotCopy removed, SlotCopy kept) {
    return VolumeCopies.of(state, removed.copy)
        .born()
        .isBefore(VolumeCopies.of(state, kept.copy).born());
  }

  /**
   * Compares the slots of a service with the removed slots that it had under a name, which may be a
   * former one.
   */
  private static List<Notice> ofRemovedSlots(
      State state,
      Service service,
      String name,
      String age,
      BiPredicate<SlotCopy, SlotCopy> isReported) {
    if (!(service.spec().mode() instanceof ServiceMode.Replicated)
        || !DataPolicies.hasLocalData(service.spec())) {
      return List.of();
    }
    List<SlotCopy> kept =
        slots(state, service, service.name())
            .filter(slot -> LastSlots.exists(state, service, slot.claim.slot()))
            .toList();
    Set<VolumeId> used = kept.stream().map(slot -> slot.copy.id()).collect(Collectors.toSet());
    List<Notice> notices = new ArrayList<>();
    for (SlotCopy slot : slots(state, service, name).toList()) {
      if (!LastSlots.exists(state, service, slot.claim.slot()) && !used.contains(slot.copy.id())) {
        kept.stream()
            .filter(other -> mountOf(service, other.claim).equals(mountOf(service, slot.claim)))
            .filter(other -> isReported.test(slot, other))
            .findFirst()
            .ifPresent(other -> notices.add(ofRemovedSlot(service, slot, age, other)));
      }
    }
    return notices;
  }

  private static Notice ofRemovedSlot(Service service, SlotCopy slot, String age, SlotCopy kept) {
    return new Notice(
        Notice.Kind.DATA_LEFT_BEHIND,
        "service " + service.qualifiedName(),
        "the removed slot "
            + slot.claim
            + " has "
            + age
            + " data in volume "
            + slot.copy.qualifiedName()
            + " than the kept slot "
            + kept.claim,
        "scale the service up to use that data again, or release the volume");
  }

  private static Stream<SlotCopy> slots(State state, Service service, String name) {
    return VolumeIndex.claimedBy(state, service.scope(), name).stream()
        .flatMap(copy -> copy.claims().stream().map(claim -> new SlotCopy(claim, copy)))
        .filter(slot ->
            slot.claim.service().equalsIgnoreCase(name)
                && mountOf(service, slot.claim).isPresent());
  }

  private static Optional<String> mountOf(Service service, Claim claim) {
    return VolumeName.of(service.id(), service.spec(), claim.slot()).stream()
        .filter(name -> name.isPlain() && name.isWritten() && name.source().equals(claim.source()))
        .map(VolumeName::written)
        .findFirst();
  }
}
