package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.Volume;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.model.VolumeId;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.VolumeIndex;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the records of volumes, and keeps their claims. A <em>claim</em> ties one slot to the
 * record that it has used, or that was made for it. All methods need the state of the whole swarm.
 */
public final class VolumeClaims {
  /**
   * The number of claims from which a record stands for all further slots of its services. A job
   * can have any number of slots, so the list would otherwise grow without bound.
   */
  private static final int MAX_CLAIMS = 100;

  private VolumeClaims() {}

  /** Checks whether a name can have a record, because its files are not known to be shared. */
  static boolean canRecord(State state, VolumeName name) {
    return name.canHaveRecord()
        && (!VolumeMarks.isShared(state, name.scope(), name.source())
            || (!name.isLabelled() && !current(state, name).isEmpty()));
  }

  /** Returns the record that a slot has claimed, or null. */
  static @Nullable Volume own(State state, VolumeName name) {
    for (Volume copy : state.in(name.scope()).volumesClaimed(name.source(), name.slot())) {
      if (copy.claims().stream().anyMatch(name::isOfSlot)) {
        return copy;
      }
    }
    return name.isPerNode()
        ? null
        : VolumeIndex.named(state, name.scope(), name.source()).stream()
            .filter(copy ->
                copy.claims().size() >= MAX_CLAIMS
                    && copy.claims().stream().anyMatch(name::isOfService))
            .findFirst()
            .orElse(null);
  }

  /** Returns the records of a name that any slot claims. */
  static List<Volume> current(State state, VolumeName name) {
    return name.source().contains("{{.Node.")
        ? state.in(name.scope()).volumesClaimed(name.source(), name.slot())
        : VolumeIndex.named(state, name.scope(), name.source()).stream()
            .filter(copy -> !copy.claims().isEmpty())
            .toList();
  }

  /**
   * Checks whether a slot may take a volume that a node has without a record. It may not if a user
   * has given a copy of that name up. Nor may a replica if the swarm has created the name's first
   * volume, because somebody must have made the further one by hand. The slot of a global service
   * has no other node, and a machine that joins may bring its volume along.
   */
  static boolean mayTakeUnrecorded(State state, VolumeName name) {
    return !VolumeMarks.hasFormerCopies(state, name.scope(), name.source())
        && (name.slot() instanceof SlotKey.OnNode
            || current(state, name).stream()
                .limit(1)
                .allMatch(copy -> VolumeCopies.of(state, copy).found()));
  }

  /** Returns the record of a volume on a node, or a new record that is not stored yet. */
  static Volume on(State state, String scope, String name, Node node) {
    VolumeId id = VolumeId.of(scope, name, node.id());
    Volume stored = state.volume(id);
    return stored != null
        ? stored
        : new Volume(id, Meta.NEW.in(scope), name, node.id(), node.hostname(), List.of(), false);
  }

  /** Checks whether the leader has given a task to a node and told it to start. */
  public static boolean isToldToStart(Task task) {
    return task.isDesiredAlive()
        && task.desiredState().isAfter(TaskState.READY)
        && task.holdsNode()
        && !task.state().isBefore(TaskState.ASSIGNED);
  }

  /** Checks whether a task is running or starting, and has not been ordered to stop. */
  public static boolean isActive(Task task) {
    return task.isDesiredAlive()
        && (task.state() == TaskState.STARTING || task.state() == TaskState.RUNNING);
  }

  /** Checks whether a task has had a container on a node. */
  public static boolean hasRun(Task task) {
    return task.nodeId() != null
        && (task.status().container() != null
            || task.state() == TaskState.RUNNING
            || task.state() == TaskState.COMPLETE);
  }

  /**
   * Records the volumes of a task that is told to start on a node which its {@link Home} admits. A
   * slot that joins a record claims it only at its start, because it may never get to use it.
   */
  public static void bind(Transaction tx, Task task) {
    Node node = nodeOf(tx, task);
    if (node == null || !isToldToStart(task)) {
      return;
    }
    // The gate withdraws the claims of a server that waits for a rival, so they must not be made
    // again.
    ServerClaims.Claim server = ServerClaims.of(tx, task.id());
    boolean hasRival = server != null && server.rival() != null;
    for (VolumeName name : VolumeName.of(tx, task)) {
      if (canRecord(tx, name)
          && ((name.isPerNode() && !hasRival) || !isRecordedOn(tx, name, node))) {
        Volume own = own(tx, name);
        boolean mayClaim =
            own == null
                ? !name.isFolder() || !recordsAt(tx, name, node).isEmpty()
                : isAt(tx, own, name, node);
        // The leader's list of a node's volumes may be outdated, so the node checks again.
        boolean mustBeNew =
            own == null
                && (!mayTakeUnrecorded(tx, name)
                    || PendingDeletions.isPending(tx, node.id(), name.scope(), name.on(node, null)))
                && recordsAt(tx, name, node).isEmpty();
        if (mayClaim) {
          Volume copy = claim(tx, task, node, name);
          if (mustBeNew) {
            VolumeCopies.update(tx, copy, facts -> facts.withMustBeNew(true));
          }
        }
      }
    }
  }

  static boolean isRecordedOn(State state, VolumeName name, Node node) {
    return !on(state, name.scope(), name.on(node, null), node).claims().isEmpty();
  }

  private static boolean isAt(State state, Volume copy, VolumeName name, Node node) {
    return Sites.of(state, copy, name.spec()).equals(Sites.of(node, name.spec(), name.scope()));
  }

  /** Returns the current records of a name whose files a node can mount. */
  private static List<Volume> recordsAt(State state, VolumeName name, Node node) {
    return current(state, name).stream().filter(copy -> isAt(state, copy, name, node)).toList();
  }

  private static @Nullable Node nodeOf(State state, Task task) {
    return task.nodeId() == null ? null : state.node(task.nodeId());
  }

  /**
   * Records what the first report of a task's container shows.
   *
   * @param since the revision after which the task may have started
   */
  public static void started(Transaction tx, Task task, long since) {
    started(tx, task, task.isDesiredAlive(), since);
  }

  /** Records the volumes of a task that is known to be the last one that its slot has run. */
  public static void ranLast(Transaction tx, Task task) {
    started(tx, task, true, -1);
  }

  private static void started(Transaction tx, Task task, boolean isLatest, long since) {
    Node node = nodeOf(tx, task);
    if (node == null) {
      return;
    }
    Set<String> local = localTargets(task);
    for (VolumeName name : VolumeName.of(tx, task)) {
      if (name.isFolder() || (local == null && name.canHaveRecord())) {
        continue;
      }
      Volume here = tx.volume(VolumeId.of(name.scope(), name.on(node, null), node.id()));
      if (!name.canHaveRecord()) {
        Volume former = own(tx, name);
        if (former != null && former.claims().stream().allMatch(name::isOfSlot)) {
          VolumeCatalog.forget(tx, former);
        } else if (former != null) {
          removeClaims(tx, former, name::isOfSlot);
        }
      } else if (name.mounts().stream()
          .noneMatch(mount ->
              Objects.requireNonNull(local).contains(FenceLabels.normalized(mount.target())))) {
        VolumeMarks.setShared(tx, name.scope(), name.source());
        if (here != null) {
          VolumeCatalog.forget(tx, here);
        }
      } else if (name.isLabelled()) {
        VolumeMarks.forgetShared(tx, name.scope(), name.source());
      }
    }
    if (isLatest) {
      use(tx, task);
    }
    for (VolumeName name : VolumeName.of(tx, task)) {
      Volume here =
          name.isFolder()
              ? null
              : tx.volume(VolumeId.of(name.scope(), name.on(node, null), node.id()));
      // A late report says nothing about a record that was made after the task was given up.
      if (here != null && since >= 0 && (isLatest || VolumeCopies.of(tx, here).since() <= since)) {
        if (VolumeCopies.of(tx, here).mustBeNew()) {
          recordsAt(tx, name, node)
              .forEach(copy -> VolumeCopies.update(tx, copy, facts -> facts.withMustBeNew(false)));
        }
        if (local != null) {
          VolumeCopies.setCreated(tx, here);
        }
      }
    }
  }

  /** Returns the targets of the volumes that a task's node has found to be local, or null. */
  private static @Nullable Set<String> localTargets(Task task) {
    TaskStatus.ContainerStatus container = task.status().container();
    List<String> targets = container == null ? null : container.localVolumes();
    return targets == null
        ? null
        : targets.stream().map(FenceLabels::normalized).collect(Collectors.toSet());
  }

  /** Ties a slot to the volumes of its newest active task, if it has one. */
  public static void follow(Transaction tx, ServiceId service, SlotKey slot) {
    tx.tasksIn(service, slot).stream()
        .filter(VolumeClaims::isActive)
        .max(Comparator.comparingLong(Task::generation))
        .ifPresent(task -> use(tx, task));
  }

  /**
   * Ties the slot of a task that is about to start to the records on its node, unless it has
   * others.
   */
  public static void claimRecorded(Transaction tx, Task task) {
    Node node = nodeOf(tx, task);
    for (VolumeName name : VolumeName.of(tx, task)) {
      if (node != null
          && canRecord(tx, name)
          && own(tx, name) == null
          && isRecordedOn(tx, name, node)) {
        claim(tx, task, node, name);
      }
    }
  }

  /** Ties a task's slot to the volumes on the task's node. */
  private static void use(Transaction tx, Task task) {
    Node node = nodeOf(tx, task);
    for (VolumeName name : VolumeName.of(tx, task)) {
      if (node != null
          && canRecord(tx, name)
          && (!name.isFolder() || isRecordedOn(tx, name, node))) {
        claim(tx, task, node, name);
      }
    }
  }

  /**
   * Ties a slot without a claim to the copy that an earlier task of it has used.
   *
   * @param creates whether to create a missing record, which only a migration may do
   */
  public static void adopt(Transaction tx, Task task, boolean creates) {
    Node node = nodeOf(tx, task);
    for (VolumeName name : VolumeName.of(tx, task)) {
      if (node != null
          && !name.isFolder()
          && canRecord(tx, name)
          && own(tx, name) == null
          && (creates
              || (isRecordedOn(tx, name, node)
                  && isOlder(on(tx, name.scope(), name.on(node, null), node), task)))) {
        claim(tx, task, node, name);
      }
    }
  }

  private static boolean isOlder(Volume copy, Task task) {
    return !copy.meta().createdAt().isAfter(task.meta().updatedAt());
  }

  /**
   * Takes back the claims that were made for a task which has not started. If no other slot claims
   * such a record, it is deleted only if {@code unbinds} is true and its volume was never created.
   */
  public static void withdraw(Transaction tx, Task task, boolean unbinds) {
    for (VolumeName name : VolumeName.of(tx, task)) {
      Volume own = own(tx, name);
      CopyFacts facts = own == null ? null : VolumeCopies.of(tx, own);
      if (own == null
          || facts == null
          || facts.since() < task.generation()
          || facts.accepted() > 0
          || facts.born().isBefore(task.meta().createdAt())) {
        continue;
      }
      if (!own.claims().stream().allMatch(name::isOfSlot)) {
        removeClaims(tx, own, name::isOfSlot);
      } else if (unbinds
          && facts.presence() == CopyFacts.Presence.UNSEEN
          && VolumeCatalog.users(tx, own).isEmpty()) {
        VolumeCatalog.forget(tx, own);
      }
    }
  }

  /** Ties a slot to the copy on a node, and takes its claim from any other copy. */
  static Volume claim(Transaction tx, @Nullable Task task, Node node, VolumeName name) {
    Volume own = own(tx, name);
    if (own != null && own.home().equals(node.id())) {
      return own;
    }
    // A task that requires its data waits for a user's decision on a node that has replaced
    // another.
    // The task here thus has a cache, or a restore has lost that decision.
    Volume replaced = replacedBy(tx, current(tx, name), node);
    if (replaced != null) {
      moveHome(tx, replaced, node);
      return claim(tx, task, node, name);
    }
    Volume here = on(tx, name.scope(), name.on(node, null), node);
    if (here.claims().isEmpty()) {
      VolumeCopies.begin(
          tx, here, name, recordsAt(tx, name, node).stream().findFirst().orElse(null));
    }
    String left = own == null || task == null || isAt(tx, own, name, node) ? "" : own.hostname();
    Claim claim =
        new Claim(
            name.service().name(),
            name.slot(),
            name.source(),
            task == null || left.isEmpty() ? null : task.id(),
            left);
    Volume claimed =
        tx.put(here.withClaims(Stream.concat(here.claims().stream(), Stream.of(claim)).toList()));
    VolumeCopies.use(tx, claimed, name);
    if (own != null) {
      removeClaims(tx, own, name::isOfSlot);
    }
    return claimed;
  }

  /** Returns the record whose node the given node has replaced under its host name, or null. */
  static @Nullable Volume replacedBy(State state, List<Volume> records, Node node) {
    return records.stream()
        .filter(copy ->
            UnrecordedVolumes.successors(state, copy).stream()
                .map(Node::id)
                .anyMatch(node.id()::equals))
        .findFirst()
        .orElse(null);
  }

  /** Removes claims from a record. A record without claims stays as a former copy, if it is one. */
  static void removeClaims(Transaction tx, Volume copy, Predicate<Claim> removed) {
    Volume rest = tx.put(copy.withClaims(copy.claims().stream().filter(removed.negate()).toList()));
    if (!rest.claims().isEmpty()) {
      return;
    }
    if (Sites.aliases(tx, rest).stream().anyMatch(alias -> !alias.claims().isEmpty())) {
      VolumeCatalog.forget(tx, rest);
    } else {
      VolumeCatalog.forgetIfGone(tx, rest);
    }
  }

  /** Passes the volume records of a removed node to another node that shares those volumes. */
  public static void nodeRemoved(Transaction tx, Node node) {
    for (Volume copy : on(tx, node.id())) {
      ServiceSpec spec =
          copy.claims().stream()
              .flatMap(
                  claim -> Stream.ofNullable(tx.in(copy.scope()).serviceNamed(claim.service())))
              .map(Service::spec)
              .findFirst()
              .orElse(null);
      Function<Node, String> site =
          each -> spec == null ? Sites.of(each) : Sites.of(each, spec, copy.scope());
      tx.nodes().stream()
          .filter(peer -> site.apply(peer).equals(site.apply(node)))
          .findFirst()
          .ifPresentOrElse(
              peer -> moveHome(tx, copy, peer), () -> VolumeCatalog.forgetIfGone(tx, copy));
    }
  }

  private static List<Volume> on(State state, NodeId node) {
    return state.volumes().stream().filter(copy -> copy.home().equals(node)).toList();
  }

  /**
   * Records the new host name of a node in its records, by which users and a rejoining machine find
   * them.
   */
  public static void nodeRenamed(Transaction tx, Node node) {
    for (Volume copy : on(tx, node.id())) {
      tx.put(
          new Volume(
              copy.id(),
              copy.meta(),
              copy.name(),
              node.id(),
              node.hostname(),
              copy.claims(),
              false));
    }
  }

  /** Passes a record to another node that has the same files. */
  static void moveHome(Transaction tx, Volume copy, Node node) {
    Volume here = on(tx, copy.scope(), copy.name(), node);
    Stream<Claim> moved =
        copy.claims().stream()
            .map(claim ->
                claim.slot() instanceof SlotKey.OnNode
                    ? new Claim(
                        claim.service(), new SlotKey.OnNode(node.id()), claim.source(), null, "")
                    : claim);
    CopyFacts facts = VolumeCopies.of(tx, copy);
    VolumeCatalog.forget(tx, copy);
    tx.put(here.withClaims(Stream.concat(here.claims().stream(), moved).distinct().toList()));
    VolumeCopies.update(tx, here, _ -> facts.withSince(tx.revision()));
  }

  /**
   * Returns when the oldest required data that only this slot has was recorded, or the end of time.
   */
  public static Instant age(State state, Service service, SlotKey slot) {
    return VolumeName.of(service, service.spec(), slot).stream()
        .filter(name -> canRecord(state, name) && !DataPolicies.isCache(state, name))
        .flatMap(name -> Stream.ofNullable(own(state, name)))
        .filter(copy ->
            copy.claims().stream()
                    .filter(claim -> claim.service().equalsIgnoreCase(service.name()))
                    .limit(2)
                    .count()
                == 1)
        .map(copy -> VolumeCopies.of(state, copy).born())
        .min(Comparator.naturalOrder())
        .orElse(Instant.MAX);
  }
}
