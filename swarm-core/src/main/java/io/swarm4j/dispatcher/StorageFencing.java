package io.swarm4j.dispatcher;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import io.swarm4j.volume.internal.StorageFence;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delays the end of a single writer whose lease has expired until the fence command has succeeded.
 * The attempts continue until then, until the task ends in another way, or until no manager has a
 * command.
 *
 * <p>Each attempt follows a committed change of the task's status. A leader that has lost its
 * majority sees all nodes as silent, and must not fence them. An instance serves one leadership,
 * and is confined to the manager's loop.
 */
final class StorageFencing {
  private static final int MAX_PAUSE_SECONDS = 30;

  private final Loop loop;
  private final Control control;
  private final @Nullable StorageFence fence;

  StorageFencing(Loop loop, Control control, @Nullable StorageFence fence) {
    this.loop = loop;
    this.control = control;
    this.fence = fence;
  }

  /**
   * Runs {@code end} once the task needs no fence any more, which is immediately for most tasks.
   *
   * @param known the task's node as the leader has seen it earlier, in case it has been removed
   */
  void before(Transaction tx, TaskId task, @Nullable Node known, Consumer<Transaction> end) {
    attempt(tx, new Expired(task, known, end), 1, "");
  }

  private record Expired(TaskId task, @Nullable Node known, Consumer<Transaction> end) {}

  private void attempt(Transaction tx, Expired expired, int number, String failure) {
    Task task = tx.task(expired.task());
    if (task == null || !StorageFence.isRequired(tx, task)) {
      expired.end().accept(tx);
      return;
    }
    NodeId id = Objects.requireNonNull(task.nodeId());
    Node node = tx.node(id) == null ? expired.known() : tx.node(id);
    String text =
        TaskWaits.FENCE
            + (node == null ? id : node.hostname())
            + " (attempt "
            + number
            + (failure.isEmpty() ? "" : "; " + failure)
            + "); if this lasts, repair the command on the managers, or switch the machine off and run docker node rm --force";
    tx.put(task.withStatus(task.status().stopping(tx.now(), text).withAt(tx.now())));
    List<String> arguments =
        List.of(
            node == null ? "" : node.hostname(),
            node == null ? "" : node.status().address(),
            id.toString(),
            Objects.requireNonNull(tx.service(task.serviceId())).qualifiedName(),
            task.id().toString());
    control
        .committed()
        .thenCompose(
            done ->
                fence == null
                    ? CompletableFuture.completedFuture("the leader has no fence command")
                    : fence.fence(arguments))
        .exceptionally(fault -> "the last attempt was interrupted")
        .thenAcceptAsync(result -> finished(expired, number, result), loop);
  }

  private void finished(Expired expired, int number, String failure) {
    if (failure.isEmpty()) {
      control.after(Duration.ZERO, expired.end());
    } else {
      control.after(
          Duration.ofSeconds(Math.min(number, MAX_PAUSE_SECONDS)),
          tx -> attempt(tx, expired, number + 1, failure));
    }
  }
}
