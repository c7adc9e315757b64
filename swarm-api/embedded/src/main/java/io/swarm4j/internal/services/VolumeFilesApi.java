package io.swarm4j.internal.services;

import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.streams.ServiceAccesses;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.VolumeIndex;
import io.swarm4j.stream.AccessPolicy.Access;
import io.swarm4j.stream.AccessPolicy.Action;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.volume.internal.TransferPlans;
import io.swarm4j.volume.internal.VolumeCatalog;
import io.swarm4j.volume.internal.VolumeTransfer;
import io.swarm4j.volume.internal.VolumeTransfer.Phase;
import io.swarm4j.volume.internal.VolumeTransfers;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements the calls of {@link io.swarm4j.SwarmVolumes} that archive, restore and move volumes.
 * The leader carries out a restore or a move, and the caller only watches its record.
 */
record VolumeFilesApi(Host host, boolean isOperator, String volume) {
  /**
   * How long a call waits for stopping tasks, for an earlier deletion on the target, or for a swarm
   * without a leader.
   */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** A volume that a user has named, with its record if it has one. */
  private record Named(TransferPlans plans, String name, @Nullable Volume copy) {
    Volume recorded() {
      if (copy == null) {
        throw new NotFoundException(
            "volume " + name + " has no data yet, because no task has used it");
      }
      return copy;
    }
  }

  /** Returns the calls for a volume. The operator names that of a tenant as {@code acme/data}. */
  static VolumeFilesApi of(Host caller, String volume) {
    int slash = volume.indexOf('/');
    Scope scope =
        caller.isTenant() || slash <= 0
            ? null
            : caller.whole().view().scopeNamed(volume.substring(0, slash));
    return scope == null
        ? new VolumeFilesApi(caller, !caller.isTenant(), volume)
        : new VolumeFilesApi(caller.in(scope), true, volume.substring(slash + 1));
  }

  private void requireOperator() {
    if (!isOperator) {
      throw new PermissionDeniedException(
          "only the operator chooses a node; have the operator name the volume with its scope, as in "
              + host.scope()
              + "/data");
    }
  }

  private Named find(State confined, String key) {
    TransferPlans plans = new TransferPlans(Confinement.whole(confined), host.scope());
    Volume copy = plans.current(key);
    if (copy == null
        && VolumeIndex.named(plans.state(), host.scope(), key).stream()
            .allMatch(each -> each.claims().isEmpty())
        && VolumeCatalog.isMounted(confined, host.scope(), key)) {
      return new Named(plans, key, null);
    }
    copy = copy != null ? copy : Lookup.TO_CHANGE.volume(confined.volumes(), key);
    return new Named(plans, copy.name(), copy);
  }

  /** Finds the volume, once the tasks that were told to stop using it have ended. */
  private Named findAtRest() {
    Volume copy = find(host.view(), volume).copy();
    if (copy != null) {
      host.whole()
          .watches()
          .await(
              view -> {
                List<Task> users = VolumeCatalog.users(view, copy);
                return users.isEmpty() || users.stream().anyMatch(Task::isDesiredAlive);
              },
              PATIENCE);
    }
    return find(host.view(), volume);
  }

  InputStream archive(boolean pauses) {
    Named named = findAtRest();
    Volume copy = named.recorded();
    State state = named.plans().state();
    FileRequest request = new FileRequest.Export(named.plans().place(copy.name(), copy), pauses);
    VolumeTransfers.requireNone(state, copy.scope(), copy.name(), false);
    // Among nodes that share the files, only the node of a writer can pause it.
    NodeId node =
        named.plans().holders(copy).stream()
            .filter(id -> isReady(state.node(id)))
            .max(Comparator.comparingLong(id -> runningOn(state, id, copy)))
            .orElse(copy.home());
    return ArchiveStream.download(
        host, node, request, admit(Action.ARCHIVE_VOLUME, named, copy.hostname()));
  }

  private static long runningOn(State state, NodeId node, Volume copy) {
    return VolumeCatalog.usersOn(state, node)
        .getOrDefault(VolumeId.of(copy.scope(), copy.name(), node), List.of())
        .size();
  }

  CompletionStage<@Nullable Void> move(String node, LongConsumer progress) {
    requireOperator();
    Named named = find(host.view(), volume);
    Node to = Lookup.TO_CHANGE.node(named.plans().state(), node);
    Consumer<@Nullable Throwable> ended = admit(Action.MOVE_VOLUME, named, to.hostname());
    CompletionStage<@Nullable Void> done =
        begin(
                named,
                to,
                now -> {
                  Volume copy = now.recorded();
                  return !copy.claims().isEmpty() && now.plans().holders(copy).contains(to.id())
                      ? null
                      : now.plans().move(copy, to, host.ids());
                })
            .thenCompose(move ->
                move.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : outcome(move.get(), progress));
    return host.forUsers(
        done.whenComplete(
            (_, failure) -> ended.accept(failure == null ? null : Failures.cause(failure))));
  }

  void restore(@Nullable String node, InputStream tar) {
    if (node != null) {
      requireOperator();
    }
    Named named = findAtRest();
    Node to = node == null ? home(named) : Lookup.TO_CHANGE.node(named.plans().state(), node);
    Consumer<@Nullable Throwable> ended = admit(Action.RESTORE_VOLUME, named, to.hostname());
    try {
      VolumeTransfer restore =
          join(begin(named, to, now -> now.plans().restore(now.name(), now.copy(), to, host.ids())))
              .orElseThrow();
      FileRequest request =
          new FileRequest.Stage(
              restore.targets().getFirst(), named.plans().labels(named.name(), named.copy()));
      try {
        ArchiveStream.upload(host, to.id(), request, tar::transferTo);
      } catch (SwarmException failure) {
        if (Thread.currentThread().isInterrupted()) {
          throw failure;
        }
        // The leader's outcome says why the stream has ended, and whether it has committed first.

      } catch (UncheckedIOException unreadable) {
        Closeables.undoAfter(unreadable, () -> join(outcome(restore, _ -> {})));
        throw unreadable;
      }
      join(outcome(restore, _ -> {}));
    } catch (RuntimeException failure) {
      ended.accept(failure);
      throw failure;
    }
    ended.accept(null);
  }

  private <T> T join(CompletionStage<T> stage) {
    return host.waiting().join(stage, ArchiveStream.NO_LIMIT);
  }

  /** Returns the node on which a volume is restored unless the operator names one. */
  private static Node home(Named named) {
    Volume copy = named.copy();
    State state = named.plans().state();
    Stream<Node> nodes =
        copy == null
            ? named.plans().candidates(named.name()).stream()
            : Stream.ofNullable(state.node(copy.home()));
    return nodes
        .findFirst()
        .orElseThrow(() ->
            new ConflictException(
                (copy == null
                        ? "no node suits the services of volume "
                        : "the swarm no longer has the node of volume ")
                    + named.name()
                    + "; have the operator name a node for the restore"));
  }

  /**
   * Stores a transfer, once its target has deleted the volume of that name that it must delete. The
   * planner returns null if there is nothing to do.
   */
  private CompletionStage<Optional<VolumeTransfer>> begin(
      Named named, Node to, Function<Named, @Nullable VolumeTransfer> planner) {
    Volume copy = named.copy();
    return host.call(context ->
        host.whole()
            .watches()
            .awaitAsync(
                view ->
                    !isReady(view.node(to.id()))
                        || !VolumeTransfers.isBeingCleared(
                            view, host.scope(), named.name(), to.id()),
                PATIENCE)
            .thenCompose(_ ->
                host.submit(
                    context.renewed(),
                    tx -> {
                      Named now = find(tx, copy == null ? named.name() : copy.id().toString());
                      Optional<VolumeTransfer> transfer = Optional.ofNullable(planner.apply(now));
                      transfer.ifPresent(
                          planned -> TransferPlans.begin(Confinement.whole(tx), planned));
                      return transfer;
                    })));
  }

  /** Waits until a transfer has succeeded, or has a failure. */
  private CompletionStage<@Nullable Void> outcome(VolumeTransfer begun, LongConsumer progress) {
    AtomicReference<@Nullable VolumeTransfer> last = new AtomicReference<>(begun);
    return host.whole()
        .watches()
        .awaitAsync(
            view -> {
              VolumeTransfer now =
                  view.revision() < begun.begun() ? begun : VolumeTransfers.find(view, begun.id());
              last.set(now);
              return now == null
                  || now.phase() == Phase.ENDED
                  || now.failure() != null
                  || now.bytes() > begun.bytes();
            },
            PATIENCE)
        .thenCompose(changed -> {
          VolumeTransfer now = last.get();
          if (now == null || (!changed && !host.state().isLed())) {
            throw new UnavailableException(
                "this manager has lost track of the transfer of volume "
                    + begun.volume().name()
                    + "; check with explain where the volume is");
          } else if (now.failure() != null) {
            throw now.failure().toException();
          } else if (now.bytes() > begun.bytes()) {
            progress.accept(now.bytes());
          }
          return now.phase() == Phase.ENDED
              ? CompletableFuture.completedFuture(null)
              : outcome(now, progress);
        });
  }

  /** Asks the access policy about each service of a volume, and records the transfer's start. */
  private Consumer<@Nullable Throwable> admit(Action action, Named named, String hostname) {
    State state = named.plans().state();
    String prefix = host.scope().isEmpty() ? "" : host.scope() + "/";
    List<Access> accesses = new ArrayList<>();
    for (Service service : named.plans().services(named.name(), named.copy())) {
      accesses.add(ServiceAccesses.of(state, service, action, List.of(named.name())));
    }
    if (accesses.isEmpty()) {
      accesses.add(ServiceAccesses.ofNone(host.scope(), action, List.of(named.name())));
    }
    return host.taskAccess()
        .console()
        .admitTransfer(accesses, prefix + named.name() + "@" + hostname);
  }

  private static boolean isReady(@Nullable Node node) {
    return node != null && node.status().state() == Node.NodeState.READY;
  }
}
