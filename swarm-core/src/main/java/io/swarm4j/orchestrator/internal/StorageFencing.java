package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.AdvertisedAddress;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.FormerTexts;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import io.swarm4j.volume.internal.SingleWriters;
import io.swarm4j.volume.internal.StorageClaims;
import io.swarm4j.volume.internal.TaskGrants;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Delays the end of a single writer whose lease has expired until the fence command has succeeded.
 * The attempts continue until then, until the task ends in another way, or until no manager has a
 * command.
 *
 * <p>Each attempt follows a committed change of the task's status. A leader that has lost its
 * majority sees all nodes as silent, and must not fence them. That change also marks the node with
 * the label {@link FenceLabels#FENCED}, so that a fence is remembered even if the leader fails
 * during the command.
 *
 * <p>This reconciler owns the running commands, and kills them when the leadership ends. It is
 * confined to the manager's loop.
 */
public final class StorageFencing implements Reconciler {
  private static final int MAX_PAUSE_SECONDS = 30;

  private final Loop loop;
  private final @Nullable Function<List<String>, CompletableFuture<String>> fence;
  private final List<CompletableFuture<String>> running = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  /**
   * Creates the reconciler of one manager.
   *
   * @param fence starts the command without blocking, or is null if this manager has none. It
   *     receives the node's name, address and id, the service's name and the task's id. Its result
   *     is an empty string after a success, and otherwise describes the failure. Cancelling the
   *     result must kill the command
   */
  public StorageFencing(
      Loop loop, @Nullable Function<List<String>, CompletableFuture<String>> fence) {
    this.loop = loop;
    this.fence = fence;
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
  }

  /** Forgets the commands that have ended. */
  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    running.removeIf(CompletableFuture::isDone);
  }

  /**
   * Runs {@code end} once the task needs no fence any more, which is immediately for most tasks.
   *
   * @param known the task's node as it was when it held the lease. The node may have been removed
   *     since, or a copy of it may have registered from another machine
   */
  public void before(Transaction tx, TaskId task, @Nullable Node known, Consumer<Transaction> end) {
    attempt(tx, new Expired(task, known, end), 1, "");
  }

  private record Expired(TaskId task, @Nullable Node known, Consumer<Transaction> end) {}

  private void attempt(Transaction tx, Expired expired, int number, String failure) {
    Task task = tx.task(expired.task());
    if (task == null || !StorageClaims.needsFence(tx, task)) {
      expired.end().accept(tx);
      return;
    }
    NodeId id = Objects.requireNonNull(task.nodeId());
    Node node = expired.known() == null ? tx.node(id) : expired.known();
    String recorded = TaskGrants.address(tx, task);
    String text =
        FormerTexts.FENCE
            + (node == null ? id : node.hostname())
            + " (attempt "
            + number
            + (failure.isEmpty() ? "" : "; " + failure)
            + "); if this lasts, repair the command on the managers, or switch the machine off and run docker node rm --force";
    tx.put(task.withStatus(task.status().stopping(tx.now(), text).withAt(tx.now())));
    List<String> arguments =
        List.of(
            node == null ? "" : node.hostname(),
            Objects.requireNonNullElse(recorded, node == null ? "" : AdvertisedAddress.of(node)),
            id.toString(),
            Objects.requireNonNull(tx.service(task.serviceId())).qualifiedName(),
            task.id().toString());
    boolean marks = fence != null && mark(tx, id) == null;
    if (marks) {
      setMark(tx, id, FenceLabels.PENDING);
    }
    control
        .committed()
        .thenCompose(_ -> run(arguments))
        .exceptionally(_ -> "the last attempt was interrupted")
        .thenAcceptAsync(result -> finished(expired, id, marks, number, result), loop);
  }

  private CompletableFuture<String> run(List<String> arguments) {
    if (fence == null) {
      return CompletableFuture.completedFuture("the leader has no fence command");
    }
    CompletableFuture<String> result = fence.apply(arguments);
    running.add(result);
    return result;
  }

  /**
   * Continues after an attempt.
   *
   * @param marked whether this attempt has marked the node
   */
  private void finished(Expired expired, NodeId node, boolean marked, int number, String failure) {
    if (failure.isEmpty()) {
      control.after(
          Duration.ZERO,
          tx -> {
            setMark(tx, node, tx.now().truncatedTo(ChronoUnit.SECONDS).toString());
            expired.end().accept(tx);
          });
      return;
    }
    control.after(
        Duration.ZERO,
        tx -> {
          if (marked && FenceLabels.PENDING.equals(mark(tx, node))) {
            setMark(tx, node, null);
          }
        });
    control.after(
        Duration.ofSeconds(Math.min(number, MAX_PAUSE_SECONDS)),
        tx -> attempt(tx, expired, number + 1, failure));
  }

  private static @Nullable String mark(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    return node == null ? null : node.spec().labels().get(FenceLabels.FENCED);
  }

  private static void setMark(Transaction tx, NodeId id, @Nullable String value) {
    Node node = tx.node(id);
    if (node != null) {
      Map<String, String> labels = new TreeMap<>(node.spec().labels());
      labels.compute(FenceLabels.FENCED, (_, _) -> value);
      tx.put(node.withSpec(node.spec().withLabels(labels)));
    }
  }

  @Override
  public void end() {
    running.forEach(command -> command.cancel(true));
  }

  /**
   * Keeps the former address of a node for those single writers that its new process does not have.
   * That process may run on a copy of the node, while the original machine still writes.
   */
  public static void registered(Transaction tx, Node before, Node after, List<TaskId> inventory) {
    if (SingleWriters.services(tx).isEmpty()) {
      return;
    }
    String former = AdvertisedAddress.of(before);
    for (Task task : tx.tasksOn(after.id())) {
      if (!StorageClaims.isSingleWriterOnNode(tx, task)) {
        continue;
      }
      if (inventory.contains(task.id())) {
        TaskGrants.setAddress(tx, task, null);
      } else if (TaskGrants.address(tx, task) == null
          && !former.equals(AdvertisedAddress.of(after))) {
        TaskGrants.setAddress(tx, task, former);
      }
    }
  }
}
