package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Updates volume claims, which {@link ClaimLookup} reads. A claim records which volume holds the
 * data of one slot. A slot is the stable position of a replica in its service, such as {@code
 * web.2}. Each slot has one claim for each volume name that it mounts.
 */
public final class VolumeClaims {
  /**
   * Limits how many slots of a job are listed in a volume's record of its users. A slot with this
   * number or higher is not added to an existing volume. A job can have any number of slots, so the
   * list would otherwise grow without bound.
   */
  private static final int MAX_JOB_SLOTS_WITH_CLAIMS = 1_000;

  private VolumeClaims() {}

  /**
   * Records the node of a newly assigned task as the location of each of its volumes that has no
   * location yet. Tasks that share these volumes and are scheduled later then go to the same node.
   */
  public static void assigned(Transaction tx, Task task) {
    // A task that will wait for one volume must not tie its other volumes to this node.
    if (!StartConditions.awaitsDecision(tx, task)) {
      record(tx, task, Occasion.ASSIGNED);
    }
  }

  /** Returns whether the task has started, and may therefore have written to its volumes. */
  public static boolean hasStarted(Task task) {
    return switch (task.state()) {
      case STARTING, RUNNING, COMPLETE -> true;
      case FAILED -> task.status().container() != null;
      default -> false;
    };
  }

  /** Returns whether the task has started, has not ended, and has not been ordered to stop. */
  public static boolean isActive(Task task) {
    return task.isDesiredAlive() && hasStarted(task) && !task.state().isTerminal();
  }

  /**
   * Records on which node the volumes of a slot are located. This is the node of the slot's newest
   * running task. If no task is running, it is the node of {@code seen}, unless a newer task of the
   * slot has already started.
   *
   * @param seen a task of the slot that has just been reported as started, or null
   */
  public static void follow(Transaction tx, ServiceId service, SlotKey slot, @Nullable Task seen) {
    List<Task> tasks = tx.tasksIn(service, slot);
    Task user =
        tasks.stream()
            .filter(VolumeClaims::isActive)
            .max(Comparator.comparingLong(Task::generation))
            .orElse(null);
    if (user == null
        && seen != null
        && tasks.stream()
            .noneMatch(task -> task.generation() > seen.generation() && hasStarted(task))) {
      user = seen;
    }
    if (user != null) {
      boolean isNews = seen != null && seen.id().equals(user.id());
      record(tx, user, isNews ? Occasion.STARTED : Occasion.RESUMED);
    }
  }

  /**
   * Records the node of a task that ran before the swarm stored volumes as their home, unless the
   * task's slot has a home already.
   */
  public static void adopt(Transaction tx, Task task) {
    record(tx, task, Occasion.ADOPTED);
  }

  /**
   * Deletes the volumes of a removed node from the store, except those that a slot of a replicated
   * service still uses. These are kept so that the slot's next task can report that it started
   * without its data. The slots of global services disappear with the node, so their volumes are
   * not kept.
   */
  public static void nodeRemoved(Transaction tx, NodeId node) {
    for (Volume volume : on(tx, node)) {
      List<Claim> left =
          DataPolicies.counts(tx, volume, true)
              ? volume.claims()
              : DivergedCopies.passOn(tx, volume);
      replaceClaims(tx, volume, left.stream().filter(VolumeClaims::canMove).toList());
    }
  }

  static List<Volume> on(State state, NodeId node) {
    return state.volumes().stream().filter(volume -> volume.home().equals(node)).toList();
  }

  /** Checks whether a claim can move to another node, which that of a global service cannot. */
  static boolean canMove(Claim claim) {
    return claim.slot() instanceof SlotKey.Numbered;
  }

  /**
   * Marks the volumes of a node as {@linkplain Volume#awaited awaited}, before a disaster recovery
   * removes that node from the swarm. The operator has not chosen to discard the data, so tasks
   * that require it wait until the machine rejoins.
   */
  public static void expectReturn(Transaction tx, Node node) {
    on(tx, node.id()).forEach(volume -> setHome(tx, volume, node, true));
  }

  /**
   * Records the new host name of a node in its volumes, by which users and a rejoining machine find
   * them.
   */
  public static void nodeRenamed(Transaction tx, Node node) {
    on(tx, node.id()).forEach(volume -> setHome(tx, volume, node, volume.awaited()));
  }

  private static void setHome(Transaction tx, Volume copy, Node node, boolean awaited) {
    tx.put(
        new Volume(
            copy.id(),
            copy.meta(),
            copy.name(),
            node.id(),
            node.hostname(),
            copy.claims(),
            awaited));
  }

  /**
   * Transfers a volume and the claims of its numbered slots to {@code node}, which is the volume's
   * machine after it has rejoined under a new node id.
   */
  static void moveHome(Transaction tx, Volume volume, Node node) {
    Volume here = ClaimLookup.on(tx, volume.scope(), volume.name(), node);
    Stream<Claim> moved = volume.claims().stream().filter(VolumeClaims::canMove);
    CopyFacts facts = VolumeCopies.of(tx, volume);
    tx.delete(volume.id());
    tx.put(here.withClaims(Stream.concat(here.claims().stream(), moved).toList()));
    VolumeCopies.update(
        tx,
        here,
        former -> facts.withSince(tx.revision()).withPresence(CopyFacts.Presence.PRESENT));
  }

  /**
   * The event that causes the location of a task's volumes to be recorded. The event determines
   * whether a location on another node is overwritten.
   */
  private enum Occasion {
    /**
     * The task was assigned to a node, but may never start there. If the swarm has already recorded
     * another node as the location of the task's volume, that location is kept.
     */
    ASSIGNED,
    /**
     * The task has started, so the store records the task's node as the location of its volumes.
     */
    STARTED,
    /**
     * The task is still running, but a newer task of the same replica has finished. The replica's
     * volumes are recorded as being on the running task's node again.
     */
    RESUMED,
    /**
     * The task ran before the swarm began to track the locations of volumes. The location of its
     * volume is recorded only if its slot has no recorded volume yet.
     */
    ADOPTED
  }

  /**
   * Stores in the swarm's state that the task's volumes are on the task's node. Volumes that no
   * later task can reuse are skipped.
   */
  private static void record(Transaction tx, Task task, Occasion occasion) {
    Node node = task.nodeId() == null ? null : tx.node(task.nodeId());
    if (node == null) {
      return;
    }
    for (VolumeName name : VolumeName.of(tx, task)) {
      if (name.isLabelled()) {
        LabelledVolumes.note(tx, task, name);
      }
      if (!name.hasHome(tx, DataPolicies.isRequired(tx, task))) {
        if (name.hasDevice() || name.isLabelled()) {
          forgetHome(tx, name);
        }
      } else if (name.outlivesTask() && (!name.isLabelled() || LabelledVolumes.areReported(task))) {
        record(tx, task, node, name, occasion);
      }
    }
  }

  /**
   * Gives the labelled volumes of a slot their homes, in a state that an earlier version has
   * stored. That version let the slot's tasks move freely, so a claim from the time before the
   * label may point to outdated data. The newest task that has run decides.
   */
  public static void adoptLabelled(Transaction tx, ServiceId service, SlotKey slot) {
    Task newest =
        tx.tasksIn(service, slot).stream()
            .filter(task -> task.status().container() != null)
            .max(Comparator.comparingLong(Task::generation))
            .orElse(null);
    if (newest == null || !FenceLabels.isSingleWriter(tx.specOf(newest))) {
      return;
    }
    for (VolumeName name : VolumeName.of(service, tx.specOf(newest), slot)) {
      Volume own = ClaimLookup.own(tx, name);
      if (name.isLabelled() && own != null && !own.home().equals(newest.nodeId())) {
        forgetHome(tx, name);
      }
    }
    record(tx, newest, Occasion.ADOPTED);
  }

  /** Removes a slot's claim on a volume, and the volume's record if no other slot uses it. */
  private static void forgetHome(Transaction tx, VolumeName name) {
    Volume own = ClaimLookup.own(tx, name);
    if (own != null && own.claims().size() == 1) {
      tx.delete(own.id());
    } else if (own != null) {
      removeClaim(tx, own, ClaimLookup.claim(own, name));
    }
  }

  private static void record(
      Transaction tx, Task task, Node node, VolumeName name, Occasion occasion) {
    Volume own = ClaimLookup.own(tx, name);
    boolean required = DataPolicies.isRequired(tx, task);
    boolean atHome = own != null && own.home().equals(node.id());
    if (atHome && occasion != Occasion.STARTED) {
      return;
    }
    SlotData found = SlotData.of(tx, name, required);
    Volume followed = occasion == Occasion.ADOPTED ? null : FollowedData.toJoin(tx, name);
    if (followed != null && followed.home().equals(node.id()) && !followed.equals(found.best())) {
      if (occasion == Occasion.STARTED && name.isWritten()) {
        VolumeCopies.written(tx, followed);
      }
      return;
    } else if (own == null && isGuest(tx, task, node, name, occasion)) {
      return;
    }
    Volume data =
        occasion == Occasion.ADOPTED || (own != null && tx.node(own.home()) == null)
            ? own
            : found.best();
    if (data == null && occasion != Occasion.ADOPTED && required) {
      Volume other = ClaimLookup.ofOtherSlot(tx, name, true);
      data = other != null && SlotData.binds(tx, name, other) ? other : null;
    }
    if (followed != null
        && !followed.home().equals(node.id())
        && (data == null || !data.home().equals(node.id()))) {
      data = followed;
    }
    boolean away = data != null && !data.home().equals(node.id());
    boolean doubtful =
        occasion != Occasion.ADOPTED && name.isPlain() && found.obstacle(tx, node.id()) != null;
    boolean moves = occasion == Occasion.STARTED || occasion == Occasion.RESUMED;
    // A task's end may be reported late, and then says nothing about the current copy.
    boolean yields =
        task.state().isTerminal() || (!atHome && (required || occasion == Occasion.RESUMED));
    if (((away || doubtful) && !moves) || (own != null && yields && isChosenAfter(tx, own, task))) {
      return;
    }
    if (!atHome) {
      if (own != null) {
        removeClaim(tx, own, ClaimLookup.claim(own, name));
      }
      addClaim(
          tx,
          task,
          node,
          name,
          away && occasion == Occasion.STARTED && name.hasHome(tx, false) ? data : null);
      if (own != null
          && required
          && !name.follows()
          && VolumeCopies.of(tx, own).recovered() > 0
          && tx.node(own.home()) != null) {
        DivergedCopies.mark(tx, own, task); // The other node has registered during the start.
      }
    }
    Volume here = ClaimLookup.own(tx, name);
    if (here != null && occasion == Occasion.STARTED) {
      started(tx, task, name, here, doubtful, required);
    }
  }

  /**
   * Checks whether a task uses a recorded copy only because it has followed a writer to that node.
   * A claim would tie the slot to the node, and would attract the writer's slot of the same number.
   */
  private static boolean isGuest(
      State state, Task task, Node node, VolumeName name, Occasion occasion) {
    if (!name.follows() || occasion == Occasion.ADOPTED) {
      return false;
    }
    Volume here = ClaimLookup.on(state, task.scope(), name.source(), node);
    return occasion == Occasion.RESUMED
        ? !here.claims().isEmpty()
        : !here.claims().isEmpty()
            && !name.isWritten()
            && node.id().equals(FollowedData.node(state, task))
            && VolumeName.of(task.serviceId(), name.spec(), task.slot()).stream()
                .allMatch(each ->
                    SlotData.of(state, each, DataPolicies.isRequired(state, task)).copies().stream()
                        .noneMatch(copy -> copy.home().equals(node.id())));
  }

  /** Checks whether a user or a recovery has chosen a copy since the task was created. */
  private static boolean isChosenAfter(State state, Volume copy, Task task) {
    CopyFacts facts = VolumeCopies.of(state, copy);
    return Math.max(facts.accepted(), facts.recovered()) > task.generation();
  }

  /**
   * Records that a slot uses a volume on the task's node.
   *
   * @param left the copy with the data that the task has left behind, or null
   */
  private static void addClaim(
      Transaction tx, Task task, Node node, VolumeName name, @Nullable Volume left) {
    Volume here = ClaimLookup.on(tx, task.scope(), name.forTask(task, node), node);
    if (here.claims().isEmpty()) {
      VolumeCopies.update(tx, here, former -> renewed(tx, former, name));
    } else if (name.spec().mode().isJob()
        && task.slot() instanceof SlotKey.Numbered slot
        && slot.number() >= MAX_JOB_SLOTS_WITH_CLAIMS) {
      return;
    } else if (!VolumeCopies.writers(tx, here).contains(VolumeCopies.number(task.slot()))) {
      VolumeCopies.update(tx, here, facts -> facts.notOutdated(VolumeCopies.number(task.slot())));
    }
    if (name.isWritten() && !VolumeCopies.isData(tx, here)) {
      // The data begins now, so the writer does not wait if the readers' copy has gone missing.
      CopyFacts begun = VolumeCopies.of(tx, here).withSince(tx.revision()).withBorn(tx.now());
      VolumeCopies.update(tx, here, former -> begun.withPresence(CopyFacts.Presence.UNSEEN));
    }
    List<Claim> claims = new ArrayList<>(here.claims());
    claims.add(
        new Claim(
            name.spec().name(),
            task.slot(),
            name.source(),
            left == null ? null : task.id(),
            left == null ? "" : left.hostname()));
    VolumeCopies.use(tx, tx.put(here.withClaims(claims)), name, DataPolicies.isRequired(tx, task));
  }

  /**
   * Returns the facts of a copy that no slot has used until now. A reader or a job does not take
   * over the data that other services have left there, so their use stays known.
   */
  private static CopyFacts renewed(Transaction tx, CopyFacts former, VolumeName name) {
    Map<String, CopyFacts.Use> left = new TreeMap<>();
    if (name.follows() && !former.isLost()) {
      left.putAll(former.users());
      left.values().removeIf(use -> !use.writes());
      left.keySet().removeIf(name.spec().name()::equalsIgnoreCase);
      left.replaceAll((service, use) -> new CopyFacts.Use(true, false));
    }
    return CopyFacts.of(tx.revision(), tx.now())
        .withUsers(left)
        .withDoubts(former.divergences())
        .withLabels(left.isEmpty() ? Map.of() : former.labels());
  }

  private static void removeClaim(Transaction tx, Volume volume, @Nullable Claim claim) {
    replaceClaims(
        tx, volume, volume.claims().stream().filter(other -> !other.equals(claim)).toList());
  }

  /**
   * Records a task's start on a copy. A writer that only prefers its data makes a doubtful copy the
   * current one, and so outdates the copies that no existing service writes to.
   */
  private static void started(
      Transaction tx, Task task, VolumeName name, Volume here, boolean doubtful, boolean required) {
    if (doubtful) {
      VolumeCopies.startedWithout(tx, here, List.of(task.id()));
    }
    if (!name.isWritten()) {
      return;
    }
    VolumeCopies.written(tx, here);
    if (!doubtful || required) {
      return;
    }
    Claim claim = Objects.requireNonNull(ClaimLookup.claim(here, name));
    List<Volume> shared = ClaimLookup.shared(tx, name, false);
    if (shared.stream().allMatch(copy -> decidesAbout(tx, copy, claim))) {
      VolumeCopies.doubt(tx, here, VolumeCopies.number(claim.slot()), null);
      shared.stream()
          .filter(other -> !other.id().equals(here.id()))
          .forEach(other -> outdate(tx, other, claim));
    }
  }

  /** Checks whether a claim can outdate a copy. A job does not decide about a service's data. */
  private static boolean decidesAbout(State state, Volume copy, Claim claim) {
    return !ClaimLookup.isOfJob(state, copy, claim)
        || inSlot(ClaimLookup.ofServices(state, copy), claim).findAny().isEmpty();
  }

  /** Outdates a copy for a writer that is now elsewhere, unless an existing service keeps it. */
  static void outdate(Transaction tx, Volume copy, Claim moved) {
    List<Claim> writers = inSlot(ClaimLookup.ofServices(tx, copy), moved).toList();
    // Jobs keep a copy only if no other service has written there.
    if (decidesAbout(tx, copy, moved)
        && (writers.isEmpty() ? inSlot(copy.claims(), moved) : writers.stream())
            .filter(VolumeCopies.of(tx, copy)::isWriter)
            .allMatch(claim -> tx.in(copy.scope()).serviceNamed(claim.service()) == null)) {
      VolumeCopies.update(tx, copy, facts -> facts.outdated(VolumeCopies.number(moved.slot())));
    }
  }

  private static Stream<Claim> inSlot(List<Claim> claims, Claim other) {
    int slot = VolumeCopies.number(other.slot());
    return claims.stream().filter(claim -> VolumeCopies.number(claim.slot()) == slot);
  }

  /**
   * Stores a new list of claims for a volume. Each claim records a replica of a service that uses
   * the volume. A volume without claims normally stays in the store, because its node still has the
   * data. Such a volume is deleted only if that node has been removed.
   */
  static void replaceClaims(Transaction tx, Volume volume, List<Claim> claims) {
    if (claims.isEmpty() && tx.node(volume.home()) == null) {
      tx.delete(volume.id());
    } else if (!claims.equals(volume.claims())) {
      tx.put(volume.withClaims(claims));
    }
  }

  /** Returns whether the task has had a container on a node. */
  public static boolean hasRun(Task task) {
    return task.nodeId() != null
        && (task.status().container() != null || task.state().isAfter(TaskState.STARTING));
  }
}
