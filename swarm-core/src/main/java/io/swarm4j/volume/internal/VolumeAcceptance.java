package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A user's decision that a node's copy of a volume is the data. The slots move to that copy. The
 * other copies stay recorded without them, and are not deleted. All methods need the state of the
 * whole swarm.
 *
 * @param sources the recorded copies whose slots move
 * @param target the accepted copy, which need not be recorded yet
 */
public record VolumeAcceptance(List<Volume> sources, Volume target) {
  /**
   * Checks a decision against the current state.
   *
   * @param named the recorded copies that match the user's name for the volume, of which there is
   *     at least one
   * @throws ConflictException if the name is ambiguous, a task uses a copy that would be given up,
   *     or the node's copy holds the data of another slot
   */
  public static VolumeAcceptance of(Transaction tx, List<Volume> named, Node node) {

    Volume first = named.get(0);
    List<Volume> claimed =
        tx.in(first.scope()).volumes().stream()
            .filter(copy -> copy.name().equals(first.name()) && !copy.claims().isEmpty())
            .toList();
    List<Volume> meant =
        named.stream().anyMatch(claimed::contains)
            ? named.stream().filter(claimed::contains).toList()
            : claimed;
    Volume chosen =
        meant.stream()
            .max(
                Comparator.comparing((Volume copy) -> !VolumeCopies.writers(tx, copy).isEmpty())
                    .thenComparing(copy -> copy.home().equals(node.id())))
            .orElse(first);
    List<Volume> sources =
        Stream.concat(
                Stream.of(chosen), claimed.stream().filter(copy -> holdSameData(tx, chosen, copy)))
            .distinct()
            .toList();
    Volume target = ClaimLookup.on(tx, first.scope(), nameOn(chosen, node), node);
    if (!chosen.equals(target)) {
      if (meant.stream()
          .anyMatch(copy -> !sources.contains(copy) && !VolumeCopies.writers(tx, copy).isEmpty())) {
        throw new ConflictException(
            ConflictException.Kind.AMBIGUOUS,
            "volume "
                + first.name()
                + " holds the data of different slots on different nodes; name the one that you have copied: "
                + meant.stream()
                    .map(Volume::qualifiedName)
                    .sorted()
                    .limit(10)
                    .collect(Collectors.joining(", ")));
      } else if (!chosen.claims().isEmpty()
          && chosen.claims().stream().noneMatch(VolumeClaims::canMove)) {
        throw new ConflictException(
            "volume "
                + chosen.qualifiedName()
                + " belongs to the task of a global service, which cannot move; copy its files into that service's volume on node "
                + node.hostname());
      } else if (!sources.contains(target)
          && !VolumeCopies.writers(tx, target).isEmpty()
          && Collections.disjoint(
              DivergedCopies.slots(tx, target), VolumeCopies.writers(tx, chosen))) {
        throw new ConflictException(
            "volume "
                + target.qualifiedName()
                + " holds the data of "
                + target.claims().get(0)
                + "; choose another node, or release that volume first");
      }
    }
    if (PendingDeletions.isPending(tx, node.id(), target.scope(), target.name())) {
      throw new ConflictException(
          "volume "
              + target.qualifiedName()
              + " is being deleted; copy the data again when it is gone");
    }
    sources.stream()
        .filter(copy -> !copy.equals(target))
        .forEach(copy -> VolumeCatalog.requireUnused(tx, copy));
    return new VolumeAcceptance(sources, target);
  }

  /**
   * Checks whether every slot that has written to {@code copy} has also written to {@code chosen}.
   */
  private static boolean holdSameData(State state, Volume chosen, Volume copy) {
    Set<Integer> slots = VolumeCopies.writers(state, copy);
    return !slots.isEmpty() && VolumeCopies.writers(state, chosen).containsAll(slots);
  }

  /** Returns the name by which the slots of a volume would mount it on a node. */
  private static String nameOn(Volume volume, Node node) {
    return volume.claims().stream()
        .map(claim ->
            claim
                .source()
                .replace("{{.Node.ID}}", node.id().toString())
                .replace("{{.Node.Hostname}}", node.hostname()))
        .filter(name -> !name.contains("{{"))
        .findFirst()
        .orElse(volume.name());
  }

  /** Asks the node whether the copy exists, and returns the question for {@link VolumeProbes}. */
  public String ask(Transaction tx) {
    return VolumeProbes.ask(tx, target.home(), HeldVolumes.key(tx, target));
  }

  /** Moves the slots to the accepted copy, and removes all doubts about it. */
  public void carryOut(Transaction tx) {
    CopyFacts former = VolumeCopies.of(tx, sources.get(0));
    Set<Integer> slots = VolumeCopies.writers(tx, sources.get(0));
    Map<String, CopyFacts.Use> users = new TreeMap<>(VolumeCopies.of(tx, target).users());
    List<Claim> claims = new ArrayList<>();
    for (Volume copy : VolumeIndex.named(tx, target.scope(), sources.get(0).name())) {
      // A copy that also holds the data of other slots keeps those slots.
      Predicate<Claim> isOfSlots =
          claim -> slots.contains(VolumeCopies.number(claim.slot())) && !isActive(tx, copy, claim);
      List<Claim> moved =
          copy.claims().stream()
              .filter(claim -> !copy.equals(target) && VolumeClaims.canMove(claim))
              .filter(claim -> sources.contains(copy) || isOfSlots.test(claim))
              .toList();
      if (!moved.isEmpty()) {
        users.putAll(VolumeCopies.of(tx, copy).users());
        claims.addAll(moved);
        VolumeClaims.replaceClaims(
            tx, copy, copy.claims().stream().filter(claim -> !moved.contains(claim)).toList());
      }
    }
    tx.put(ClaimLookup.withAdded(target, claims));
    slots.forEach(slot -> DivergedCopies.settle(tx, target, slot));
    VolumeCopies.update(
        tx,
        target,
        any ->
            CopyFacts.of(tx.revision(), former.born())
                .withUsers(users)
                .withLabels(former.labels())
                .withAccepted(tx.revision())
                .withPresence(CopyFacts.Presence.PRESENT));
  }

  private static boolean isActive(State state, Volume copy, Claim claim) {
    return VolumeCatalog.users(state, copy).stream()
        .anyMatch(task ->
            task.slot().equals(claim.slot())
                && state.specOf(task).name().equalsIgnoreCase(claim.service()));
  }
}
