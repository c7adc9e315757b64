package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.DataRemedies;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A user's decision that a node's copy of a volume is the data. No copy is deleted. All methods
 * need the state of the whole swarm.
 */
public final class VolumeAcceptance {
  private final Node node;

  /** The accepted copy, which need not be recorded yet. */
  private final Volume target;

  /** The record whose slots move to the accepted copy, or null. */
  private final @Nullable Volume source;

  /** The slots without a record that get the accepted copy. */
  private final List<VolumeName> joining;

  private VolumeAcceptance(
      Node node, Volume target, @Nullable Volume source, List<VolumeName> joining) {
    this.node = node;
    this.target = target;
    this.source = source;
    this.joining = joining;
  }

  /**
   * Checks a decision against the current state.
   *
   * @param named the record that the user has named with its node or its id, or null
   * @throws ConflictException if the name is ambiguous, a task uses the copy that would be
   *     superseded, or the node's copy holds the data of another replica
   * @throws NotFoundException if no slot would use the copy
   */
  public static VolumeAcceptance of(
      State state, String scope, String name, @Nullable Volume named, Node node) {
    List<Volume> current =
        VolumeIndex.named(state, scope, name).stream()
            .filter(copy -> !copy.claims().isEmpty())
            .toList();
    List<VolumeName> joining = withoutRecord(state, scope, name, node);
    Volume replaced = VolumeClaims.replacedBy(state, current, node);
    Volume source = named != null && !named.claims().isEmpty() ? named : replaced;
    if (source == null
        && !current.isEmpty()
        && current.stream().noneMatch(copy -> copy.home().equals(node.id()))
        && joining.stream().noneMatch(VolumeName::isPerNode)) {
      source = VolumeCatalog.named(current, name);
    }
    Volume target =
        VolumeClaims.on(state, scope, source == null ? name : nameOn(source, node), node);
    if (source != null && source.id().equals(target.id())) {
      source = null;
    }
    if (source != null) {
      if (replaced == null) {
        requireMovable(source, target);
      } else if (!replaced.id().equals(source.id())) {
        throw new ConflictException(
            DataRemedies.replaced(replaced) + "; " + DataRemedies.takeOver(replaced, node.id()));
      }
      VolumeCatalog.requireUnused(state, source);
    } else if (joining.isEmpty() && target.claims().isEmpty()) {
      throw new NotFoundException(
          "no service mounts "
              + DataRemedies.noun(name)
              + "; create the service with 0 replicas, and then accept the copy");
    }
    if (VolumeTransfers.isBeingCleared(state, scope, target.name(), node.id())) {
      throw new ConflictException(
          "volume "
              + target.qualifiedName()
              + " is being deleted; copy the data again when it is gone");
    }
    return new VolumeAcceptance(node, target, source, joining);
  }

  /** Accepts the verified copy that a move has made of a record's files. */
  static VolumeAcceptance ofCopy(State state, Volume source, Node node) {
    return new VolumeAcceptance(
        node, VolumeClaims.on(state, source.scope(), source.name(), node), source, List.of());
  }

  private static void requireMovable(Volume source, Volume target) {
    if (source.claims().stream().noneMatch(VolumeAcceptance::canMove)) {
      throw new ConflictException(
          "volume "
              + source.qualifiedName()
              + " belongs to the task of a global service, which cannot move; copy its files into that service's volume on node "
              + target.hostname());
    }
    for (Claim claim : target.claims()) {
      if (canMove(claim)
          && source.claims().stream()
              .anyMatch(moving -> moving.service().equalsIgnoreCase(claim.service()))) {
        throw new ConflictException(
            "volume "
                + target.qualifiedName()
                + " holds the data of "
                + claim
                + "; choose another node, or release that volume first");
      }
    }
  }

  private static boolean canMove(Claim claim) {
    return claim.slot() instanceof SlotKey.Numbered;
  }

  /**
   * Returns the slots that mount a volume, have no record, and do not run. A service without tasks
   * counts with its first slot, and one with a record for each node counts with at most one slot.
   */
  private static List<VolumeName> withoutRecord(
      State state, String scope, String volume, Node node) {
    List<Claim> here = VolumeClaims.on(state, scope, volume, node).claims();
    List<VolumeName> found = new ArrayList<>();
    for (Mounter mounter : Mounter.of(state, scope, volume)) {
      Service service = mounter.service();
      List<Task> alive =
          state.tasksOf(service.id()).stream()
              .filter(task -> task.isDesiredAlive() && !task.state().isTerminal())
              .toList();
      Stream<VolumeName> names =
          alive.isEmpty() && !service.spec().mode().isGlobal()
              ? mounter.names().stream()
              : alive.stream()
                  .filter(task ->
                      task.slot() instanceof SlotKey.Numbered || node.id().equals(task.nodeId()))
                  .filter(task -> task.state().isBefore(TaskState.STARTING))
                  .sorted(Comparator.comparing(Task::slot))
                  .flatMap(task -> VolumeName.of(state, task).stream());
      List<VolumeName> waiting =
          names
              .filter(name ->
                  name.source().equals(volume)
                      && name.canHaveRecord()
                      && VolumeClaims.own(state, name) == null)
              .toList();
      if (waiting.isEmpty() || !waiting.getFirst().isPerNode()) {
        found.addAll(waiting);
      } else if (here.stream().noneMatch(waiting.getFirst()::isOfService)) {
        found.add(waiting.getFirst());
      }
    }
    return found;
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

  public Volume target() {
    return target;
  }

  /** Asks the node whether the copy exists, and returns the question for {@link VolumeProbes}. */
  public String ask(Transaction tx) {
    return VolumeProbes.ask(tx, target.home(), HeldVolumes.key(tx, target));
  }

  /** Ties the slots to the accepted copy. */
  public void carryOut(Transaction tx) {
    CopyFacts former = source != null ? VolumeCopies.of(tx, source) : VolumeCopies.of(tx, target);
    if (source != null && VolumeClaims.replacedBy(tx, List.of(source), node) != null) {
      VolumeClaims.moveHome(tx, source, node);
    } else if (source != null) {
      Map<String, CopyFacts.Use> users =
          new TreeMap<>(target.claims().isEmpty() ? Map.of() : VolumeCopies.of(tx, target).users());
      users.putAll(former.users());
      Stream<Claim> moved =
          source.claims().stream()
              .filter(VolumeAcceptance::canMove)
              .map(claim -> new Claim(claim.service(), claim.slot(), claim.source(), null, ""));
      tx.put(target.withClaims(Stream.concat(target.claims().stream(), moved).toList()));
      VolumeCopies.update(tx, target, _ -> former.withUsers(users));
      VolumeClaims.removeClaims(tx, source, VolumeAcceptance::canMove);
    }
    List<Claim> present = VolumeClaims.on(tx, target.scope(), target.name(), node).claims();
    joining.stream()
        .filter(name -> !name.isPerNode() || present.stream().noneMatch(name::isOfService))
        .forEach(name -> VolumeClaims.claim(tx, null, node, name));
    VolumeMarks.setFormerCopies(tx, target.scope(), target.name());
    VolumeMarks.forgetShared(tx, target.scope(), target.name());
    VolumeCopies.update(
        tx,
        target,
        facts ->
            facts
                .withSince(tx.revision())
                .withAccepted(tx.revision())
                .withDoubts(Map.of())
                .withMustBeNew(false)
                .withLeft(null)
                .withPresence(CopyFacts.Presence.PRESENT));
  }
}
