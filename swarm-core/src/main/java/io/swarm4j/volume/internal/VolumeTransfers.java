package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.agent.internal.FileRequest.Target;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.volume.internal.VolumeTransfer.Failure;
import io.swarm4j.volume.internal.VolumeTransfer.Phase;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the {@link VolumeTransfer}s, and changes the records of their volumes. {@link
 * TransferPlans} begins a transfer, and the leader's dispatcher carries it out. All methods need
 * the state of the whole swarm.
 */
public final class VolumeTransfers {
  private static final RecordKind<VolumeTransfer> RECORDS =
      RecordKind.of(
              StoredRecord.RESERVED + "volume-transfer", RecordFormat.encoded(VolumeTransfer.class))
          .fromAnyScope();

  private VolumeTransfers() {}

  public static List<VolumeTransfer> all(State state) {
    return RECORDS.all(state).stream().map(RECORDS::read).toList();
  }

  public static @Nullable VolumeTransfer find(State state, String id) {
    return in(RECORDS.find(state, id));
  }

  /** Returns the transfer that an object stores, or null if it is another object. */
  public static @Nullable VolumeTransfer in(@Nullable StoreObject object) {
    return object instanceof StoredRecord record && RECORDS.includes(record)
        ? RECORDS.read(record)
        : null;
  }

  public static void put(Transaction tx, VolumeTransfer transfer) {
    RECORDS.put(tx, transfer.id(), transfer);
  }

  public static void forget(Transaction tx, String id) {
    RECORDS.delete(tx, id);
  }

  public static Instant changedAt(State state, VolumeTransfer transfer) {
    return Objects.requireNonNull(RECORDS.find(state, transfer.id())).meta().updatedAt();
  }

  /** Returns the transfers that include a volume of the given name. */
  public static List<VolumeTransfer> of(State state, String scope, String name) {
    return all(state).stream().filter(transfer -> transfer.includes(scope, name)).toList();
  }

  /** Checks whether a change begins or ends the wait of tasks, or changes its reason. */
  static boolean concern(Change change) {
    VolumeTransfer before = in(change.before());
    VolumeTransfer after = in(change.after());
    if (before != null && after != null) {
      return !before.withBytes(0).equals(after.withBytes(0));
    }
    return (before != null && before.holdsTasks()) || (after != null && after.holdsTasks());
  }

  /** Returns the transfer for which a slot with the given record, or with none, must wait. */
  static @Nullable VolumeTransfer holding(State state, VolumeName name, @Nullable Volume own) {
    return of(state, name.scope(), own == null ? name.source() : own.name()).stream()
        .filter(VolumeTransfer::holdsTasks)
        .filter(transfer -> own == null || transfer.holders().contains(own.home()))
        .findFirst()
        .orElse(null);
  }

  /** Checks whether the files of a record may be incomplete, or are about to be replaced. */
  static boolean holds(State state, Volume copy) {
    return of(state, copy.scope(), copy.name()).stream()
        .anyMatch(transfer -> transfer.holdsTasks() && transfer.holders().contains(copy.home()));
  }

  /** Checks whether a task waits for a transfer that will end by itself. */
  static boolean delays(State state, Task task) {
    return VolumeName.withKept(state, task).stream()
        .map(name -> holding(state, name, VolumeClaims.own(state, name)))
        .anyMatch(transfer -> transfer != null && transfer.failure() == null);
  }

  /** Returns the home of a slot that waits for a transfer. */
  static Home waitFor(State state, VolumeTransfer transfer) {
    Failure failure = transfer.failure();
    return Home.undecided(
        transfer.describe(state), failure == null ? "the task starts afterwards" : failure.text());
  }

  /** Returns the live tasks on a transfer's nodes that mount the transferred volumes. */
  public static List<Task> tasks(State state, VolumeTransfer transfer) {
    return transfer.holders().stream()
        .flatMap(node -> state.tasksOn(node).stream())
        .filter(task -> !task.state().isTerminal() && mounts(state, task, transfer))
        .toList();
  }

  private static boolean mounts(State state, Task task, VolumeTransfer transfer) {
    return task.scope().equals(transfer.volume().scope())
        && Stream.concat(
                VolumeCatalog.names(state, task).stream(),
                VolumeName.withKept(state, task).stream().map(VolumeName::source))
            .anyMatch(name -> transfer.includes(task.scope(), name));
  }

  /**
   * Makes way for a user's decision about a volume's record. An installation that has not succeeded
   * is given up.
   *
   * @throws ConflictException if a transfer is still working on the volume
   */
  public static void makeWay(Transaction tx, String scope, String name) {
    requireNone(tx, scope, name, true);
    giveUpInstallations(tx, scope, name);
  }

  private static void giveUpInstallations(Transaction tx, String scope, String name) {
    of(tx, scope, name).stream()
        .filter(transfer -> transfer.phase() == Phase.INSTALLING)
        .forEach(transfer ->
            fail(tx, transfer, new Failure(false, "a later decision has replaced this restore")));
  }

  /**
   * Checks that no transfer is working on a volume.
   *
   * @param toleratesStuck whether to ignore an installation that has failed so far
   */
  public static void requireNone(State state, String scope, String name, boolean toleratesStuck) {
    for (VolumeTransfer transfer : of(state, scope, name)) {
      if (transfer.isActive() && !(toleratesStuck && transfer.failure() != null)) {
        throw new ConflictException(
            ConflictException.Kind.IN_USE,
            transfer.describe(state) + "; try again when that has ended");
      }
    }
  }

  /** Checks whether a node has yet to delete a volume of a name, or what a move has left of one. */
  public static boolean isBeingCleared(State state, String scope, String name, NodeId node) {
    return PendingDeletions.isPending(state, node, scope, name)
        || of(state, scope, name).stream()
            .anyMatch(transfer ->
                transfer.isMove()
                    && transfer.phase() == Phase.UNDOING
                    && transfer.to().equals(node));
  }

  /** Ends a transfer with a failure. The node first deletes what the transfer may have created. */
  public static void fail(Transaction tx, VolumeTransfer transfer, Failure failure) {
    put(
        tx,
        transfer
            .withPhase(transfer.phase() == Phase.CHECKING ? Phase.ENDED : Phase.UNDOING)
            .withFailure(failure));
  }

  /** Stops the tasks of a checked move, whose target has deleted its former copies. */
  public static void beginCopy(Transaction tx, VolumeTransfer move) {
    for (Target target : move.targets()) {
      VolumeStorage.Name name = target.place().volume();
      // The unfinished copy must never count as a volume that a node already had.
      VolumeMarks.setFormerCopies(tx, name.scope(), name.name());
      Volume former = record(tx, target, move.to());
      if (former != null && former.claims().isEmpty()) {
        VolumeCatalog.forget(tx, former);
      }
    }
    put(tx, move.withPhase(Phase.COPYING));
  }

  /**
   * Makes the verified copies of a move the volumes.
   *
   * @param digests the digest of each volume
   */
  public static void completeMove(Transaction tx, VolumeTransfer move, List<String> digests) {
    Node to = Objects.requireNonNull(tx.node(move.to()));
    for (int i = 0; i < digests.size(); i++) {
      Target target = move.targets().get(i);
      List<Volume> sources = current(tx, move, target);
      CopyFacts.Left left =
          new CopyFacts.Left(
              digests.get(i), sources.stream().flatMap(copy -> copy.claims().stream()).toList());
      sources.forEach(source -> VolumeAcceptance.ofCopy(tx, source, to).carryOut(tx));
      sources.stream()
          .flatMap(source -> Stream.ofNullable(tx.volume(source.id())))
          .forEach(former -> VolumeCopies.update(tx, former, facts -> facts.withLeft(left)));
    }
    put(tx, move.withPhase(Phase.ENDED));
  }

  /** Checks whether each volume of a move still has a current record on the move's source. */
  public static boolean hasItsSources(State state, VolumeTransfer move) {
    return move.targets().stream().noneMatch(target -> current(state, move, target).isEmpty());
  }

  private static List<Volume> current(State state, VolumeTransfer move, Target target) {
    return move.holders().stream()
        .flatMap(node -> Stream.ofNullable(record(state, target, node)))
        .filter(copy -> !copy.claims().isEmpty())
        .toList();
  }

  private static @Nullable Volume record(State state, Target target, NodeId node) {
    VolumeStorage.Name name = target.place().volume();
    return Objects.equals(name.scopeId(), HeldVolumes.scopeId(state, name.scope()))
        ? state.volume(VolumeId.of(name.scope(), name.name(), node))
        : null;
  }

  /**
   * Commits a restore whose files are staged, so that the node that has them is the volume's home.
   */
  public static void beginInstallation(Transaction tx, VolumeTransfer restore, String digest) {
    VolumeStorage.Name name = restore.volume();
    Node to = Objects.requireNonNull(tx.node(restore.to()));
    List<Volume> sources = current(tx, restore, restore.targets().getFirst());
    try {
      if (!Objects.equals(name.scopeId(), HeldVolumes.scopeId(tx, name.scope()))) {
        throw new NotFoundException("scope " + name.scope() + " was removed");
      }
      Volume source = sources.isEmpty() ? null : sources.getFirst();
      boolean stays = source != null && restore.targets().getFirst().overwrites();
      VolumeAcceptance.of(tx, name.scope(), name.name(), stays ? null : source, to).carryOut(tx);
    } catch (ConflictException | NotFoundException changed) {
      fail(tx, restore, new Failure(false, Failures.message(changed)));
      return;
    }
    giveUpInstallations(tx, name.scope(), name.name());
    put(tx, restore.withPhase(Phase.INSTALLING).withDigest(digest));
  }

  /** Ends a restore whose volume the node has replaced. */
  public static void completeRestore(Transaction tx, VolumeTransfer restore) {
    Volume copy = record(tx, restore.targets().getFirst(), restore.to());
    if (copy != null) {
      // A listing from the middle of the installation may have missed the volume.
      VolumeCopies.update(
          tx,
          copy,
          facts -> facts.withSince(tx.revision()).withPresence(CopyFacts.Presence.PRESENT));
    }
    put(tx, restore.withPhase(Phase.ENDED).withFailure(null));
  }

  /** Checks whether a restore of the swarm may have lost later steps of a transfer. */
  public static boolean isOutdated(State state, VolumeTransfer transfer) {
    return LostRevisions.of(state).gaps().stream()
        .anyMatch(gap -> gap.continued() > transfer.begun());
  }
}
