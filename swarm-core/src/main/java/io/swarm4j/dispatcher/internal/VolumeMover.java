package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.agent.internal.FileRequest.Result;
import io.swarm4j.agent.internal.FileRequest.Target;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.Scheduling;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.volume.internal.TransferPlans;
import io.swarm4j.volume.internal.VolumeTransfer;
import io.swarm4j.volume.internal.VolumeTransfer.Failure;
import io.swarm4j.volume.internal.VolumeTransfer.Phase;
import io.swarm4j.volume.internal.VolumeTransfers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the stored moves and restores of volumes. Each phase of a transfer is one
 * <em>step</em>, whose requests go to the nodes only after the phase has been committed.
 *
 * <p>Until its records change, a transfer is undone after any failure, because its tasks should not
 * wait for a lost node. From then on, an installation is repeated until it succeeds.
 *
 * <p>This reconciler owns the steps in progress. It runs on the leader's loop, except for {@link
 * #stage}.
 */
final class VolumeMover implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeMover.class);
  private static final Duration PROGRESS = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofSeconds(5);

  /** How long a restore waits for its caller to open the stream. */
  private static final Duration CALLER_LIMIT = Duration.ofSeconds(30);

  /** How long an outcome is kept. A drain does not repeat a refused move meanwhile. */
  private static final Duration KEEP_FAILURE = Duration.ofMinutes(10);

  private static final Duration KEEP_SUCCESS = Duration.ofMinutes(2);

  private final Store store;
  private final Loop loop;
  private final NodeStreams streams;
  private final DrainedVolumes drains = new DrainedVolumes();
  private final Map<String, Step> steps = new LinkedHashMap<>();
  private @Nullable Control control;

  /** One attempt at the phase of a transfer. */
  private final class Step {
    private final VolumeTransfer transfer;
    private final TransferCalls calls =
        new TransferCalls(streams, loop, node -> VolumeTransfer.hostname(store.view(), node));
    private boolean committed;
    private boolean begun;

    /** Ends the caller's stream of a staging, once the caller has opened it. */
    private @Nullable Runnable upload;

    Step(VolumeTransfer transfer) {
      this.transfer = transfer;
    }

    /** Runs work in a later transaction, unless this step has been replaced by then. */
    void after(Duration delay, BiConsumer<Transaction, VolumeTransfer> work) {
      if (control != null && isCurrent()) {
        control.after(
            delay,
            tx -> {
              VolumeTransfer stored = VolumeTransfers.find(tx, transfer.id());
              if (isCurrent() && stored != null && stored.phase() == transfer.phase()) {
                work.accept(tx, stored);
              }
            });
      }
    }

    private boolean isCurrent() {
      return equals(steps.get(transfer.id()));
    }

    /** Stores the outcome of this step's requests. */
    <T> void finish(
        CompletionStage<T> requests, Function<T, BiConsumer<Transaction, VolumeTransfer>> success) {
      Callbacks.whenComplete(
          requests,
          (value, failure) ->
              after(
                  Duration.ZERO,
                  failure == null
                      ? success.apply(value)
                      : (tx, stored) -> failed(tx, stored, this, TransferCalls.failure(failure))));
    }

    void cancel() {
      calls.cancel();
      if (upload != null) {
        upload.run();
      }
    }
  }

  VolumeMover(Store store, Loop loop, NodeStreams streams) {
    this.store = store;
    this.loop = loop;
    this.streams = streams;
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    drains.begin(newControl);
    for (VolumeTransfer transfer : VolumeTransfers.all(tx)) {
      Failure lost = new Failure(true, text(transfer, "the leader has changed; try again"));
      if (transfer.isMove()
          && transfer.phase() != Phase.ENDED
          && VolumeTransfers.isOutdated(tx, transfer)) {
        // The lost part of the log may have made the copy the volume, so it must not be deleted.
        VolumeTransfers.put(tx, transfer.withPhase(Phase.ENDED).withFailure(lost));
      } else if (transfer.isActive() && transfer.phase() != Phase.INSTALLING) {
        VolumeTransfers.fail(tx, transfer, lost);
      }
      follow(transfer.id(), VolumeTransfers.find(tx, transfer.id()));
    }
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      VolumeTransfer changed = VolumeTransfers.in(change.latest());
      if (changed != null) {
        follow(changed.id(), VolumeTransfers.find(tx, changed.id()));
        drains.check();
      } else if (change.after() instanceof Node node && TransferPlans.isEmptied(node)) {
        drains.check();
      }
    }
    for (Step step : steps.isEmpty() ? List.<Step>of() : List.copyOf(steps.values())) {
      VolumeTransfer stored =
          step.transfer.phase() == Phase.ENDED
              ? null
              : VolumeTransfers.find(tx, step.transfer.id());
      if (stored != null && stored.phase() == step.transfer.phase()) {
        advance(tx, stored, step);
      }
    }
  }

  /** Replaces the step of a transfer whose phase has changed. */
  private void follow(String id, @Nullable VolumeTransfer transfer) {
    Step former = steps.get(id);
    if (former != null && transfer != null && former.transfer.phase() == transfer.phase()) {
      return;
    } else if (former != null) {
      steps.remove(id);
      former.cancel();
    }
    if (transfer != null) {
      Step step = new Step(transfer);
      steps.put(id, step);
      if (transfer.phase() == Phase.ENDED) {
        step.after(
            transfer.failure() == null ? KEEP_SUCCESS : KEEP_FAILURE,
            (tx, _) -> VolumeTransfers.forget(tx, id));
      } else {
        start(step);
      }
    }
  }

  /**
   * Lets a step advance once its phase is committed, together with the orders to stop its tasks.
   */
  private void start(Step step) {
    Control current = Objects.requireNonNull(control);
    steps.put(step.transfer.id(), step);
    Callbacks.thenRun(
        current.committed(),
        () -> {
          step.committed = true;
          current.again();
        });
  }

  /** Begins a step as soon as it can, and fails it if it has lost a node. */
  private void advance(Transaction tx, VolumeTransfer transfer, Step step) {
    boolean persists = transfer.phase() == Phase.INSTALLING || transfer.phase() == Phase.UNDOING;
    for (NodeId id :
        Stream.concat(
                Stream.ofNullable(persists ? null : transfer.from()), Stream.of(transfer.to()))
            .toList()) {
      Node node = tx.node(id);
      if (node == null && transfer.phase() == Phase.UNDOING) {
        VolumeTransfers.put(tx, transfer.withPhase(Phase.ENDED));
        return;
      } else if (node == null || node.status().state() == Node.NodeState.DOWN) {
        // An installation keeps holding the tasks, because its machine may return with a part of
        // the files.
        note(
            tx,
            transfer,
            new Failure(true, "node " + VolumeTransfer.hostname(tx, id) + " is down or removed"));
        return;
      }
    }
    if (step.begun || !step.committed || (transfer.holdsTasks() && !isVacated(tx, transfer))) {
      return;
    }
    step.begun = true;
    if (transfer.phase() == Phase.INSTALLING && VolumeTransfers.isOutdated(tx, transfer)) {
      note(
          tx,
          transfer,
          new Failure(false, "the swarm was restored, and cannot know how far it came"));
      return;
    }
    String refusal =
        TransferRoom.refusal(Scheduling.of(Objects.requireNonNull(control)), tx, transfer);
    if (refusal == null) {
      request(step);
    } else {
      note(tx, transfer, new Failure(false, refusal));
    }
  }

  /**
   * Checks that every stopped task has ended, if its node could report that. The other tasks are
   * their successors, which are held. A staging need not wait.
   */
  private static boolean isVacated(State state, VolumeTransfer transfer) {
    return transfer.phase() == Phase.STAGING
        || VolumeTransfers.tasks(state, transfer).stream()
            .filter(task -> task.holdsNode() && !task.state().isBefore(TaskState.ASSIGNED))
            .filter(task -> !task.isDesiredAlive())
            .noneMatch(task ->
                transfer.isMove() || isReady(state.node(Objects.requireNonNull(task.nodeId()))));
  }

  private static boolean isReady(@Nullable Node node) {
    return node != null && node.status().state() == Node.NodeState.READY;
  }

  private void request(Step step) {
    VolumeTransfer transfer = step.transfer;
    TransferCalls calls = step.calls;
    NodeId to = transfer.to();
    switch (transfer.phase()) {
      case CHECKING -> {
        NodeId from = Objects.requireNonNull(transfer.from());
        step.finish(
            inOrder(
                    transfer.targets(),
                    target ->
                        calls
                            .call(from, new FileRequest.Inspect(target.place()))
                            .thenApply(found -> target.withKind(found.kind())))
                .thenCompose(targets ->
                    inOrder(targets, target -> calls.call(to, new FileRequest.Clear(target)))),
            _ -> VolumeTransfers::beginCopy);
      }
      case COPYING -> {
        NodeId from = Objects.requireNonNull(transfer.from());
        reportProgress(step);
        step.finish(
            inOrder(transfer.targets(), target -> calls.copy(from, to, target)),
            digests -> (tx, stored) -> complete(tx, stored.withBytes(calls.bytes()), digests));
      }
      case STAGING ->
          step.after(
              CALLER_LIMIT,
              (tx, stored) -> {
                if (step.upload == null) {
                  note(tx, stored, new Failure(true, "its caller has sent no archive"));
                }
              });
      case INSTALLING ->
          step.finish(
              calls.call(
                  to, new FileRequest.Install(transfer.targets().getFirst(), transfer.digest())),
              _ -> VolumeTransfers::completeRestore);
      case UNDOING ->
          step.finish(
              inOrder(
                  transfer.targets(),
                  target -> calls.call(to, new FileRequest.Discard(target, !transfer.isMove()))),
              _ -> (tx, stored) -> VolumeTransfers.put(tx, stored.withPhase(Phase.ENDED)));
      case ENDED -> {}
    }
  }

  private static <T> CompletableFuture<List<T>> inOrder(
      List<Target> targets, Function<Target, CompletableFuture<T>> call) {
    List<T> results = new ArrayList<>();
    CompletableFuture<?> done = CompletableFuture.completedFuture(true);
    for (Target target : targets) {
      done = done.thenCompose(_ -> call.apply(target)).thenApply(results::add);
    }
    return done.thenApply(_ -> results);
  }

  private static void reportProgress(Step step) {
    step.after(
        PROGRESS,
        (tx, stored) -> {
          VolumeTransfers.put(tx, stored.withBytes(step.calls.bytes()));
          reportProgress(step);
        });
  }

  private static void complete(Transaction tx, VolumeTransfer move, List<String> digests) {
    if (tx.node(move.to()) == null || !VolumeTransfers.hasItsSources(tx, move)) {
      note(tx, move, new Failure(true, "a node or the volume's record was removed meanwhile"));
    } else {
      VolumeTransfers.completeMove(tx, move, digests);
      LOG.info(
          "volume={} has been copied to node={}, bytes={}",
          move.volume().name(),
          VolumeTransfer.hostname(tx, move.to()),
          move.bytes());
    }
  }

  private void failed(Transaction tx, VolumeTransfer transfer, Step step, Failure failure) {
    // A node that is about to connect to a new leader needs no mention.
    if (!(failure.transitory() && transfer.phase() == Phase.INSTALLING)) {
      note(tx, transfer, failure);
    }
    step.after(RETRY, (_, stored) -> start(new Step(stored)));
  }

  /** Undoes a transfer, or stores why its installation has not succeeded so far. */
  private static void note(Transaction tx, VolumeTransfer transfer, Failure cause) {
    Failure failure = new Failure(cause.transitory(), text(transfer, cause.text()));
    if (transfer.phase() == Phase.UNDOING || failure.equals(transfer.failure())) {
      return;
    }
    LOG.warn("{}", failure.text());
    if (transfer.phase() == Phase.INSTALLING) {
      VolumeTransfers.put(tx, transfer.withFailure(failure));
    } else {
      VolumeTransfers.fail(tx, transfer, failure);
    }
  }

  private static String text(VolumeTransfer transfer, String cause) {
    String volume = "volume " + transfer.volume().name();
    return transfer.phase() == Phase.INSTALLING
        ? "the restore of "
            + volume
            + " is not complete ("
            + cause
            + "); its tasks wait until the node completes it, or until you restore, accept or release the volume"
        : volume + (transfer.isMove() ? " was not moved: " : " was not restored: ") + cause;
  }

  /**
   * Opens a caller's stream for the archive of a restore. The leader commits or undoes the restore
   * when that stream ends, so the caller may then be lost. May be called from any thread.
   */
  NodeStreams.Stream stage(NodeId node, FileRequest.Stage request, Consumer<FromTask> receiver) {
    CompletableFuture<Result> staged = new CompletableFuture<>();
    StreamSwitch.Listener caller = new StreamSwitch.Listener(receiver);
    Consumer<Outcome> ended =
        outcome ->
            loop.execute(() ->
                TransferCalls.complete(
                    staged, VolumeTransfer.hostname(store.view(), node), outcome));
    NodeStreams.Stream stream =
        streams.open(
            node,
            new TaskRequest.Transfer(request),
            0,
            part -> {
              caller.handle(part);
              if (part instanceof FromTask.End(Outcome outcome)) {
                ended.accept(outcome);
              }
            });
    Runnable abort =
        () -> {
          stream.send(new ToTask.Cancel());
          caller.handle(StreamSwitch.end("the restore has been given up"));
        };
    loop.execute(() -> {
      Step step = steps.get(request.target().transfer());
      if (step == null || step.transfer.phase() != Phase.STAGING || step.upload != null) {
        abort.run();
        return;
      }
      step.upload = abort;
      step.finish(
          staged,
          result ->
              (tx, stored) -> {
                if (tx.node(node) != null) {
                  VolumeTransfers.beginInstallation(tx, stored, result.digest());
                }
              });
    });
    return part -> {
      stream.send(part);
      if (part instanceof ToTask.Cancel) {
        loop.execute(() ->
            staged.completeExceptionally(new UnavailableException("its caller has given up")));
      }
    };
  }

  @Override
  public void end() {
    control = null;
    drains.end();
    List<Step> open = List.copyOf(steps.values());
    steps.clear();
    open.forEach(Step::cancel);
  }
}
