package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Tracks the TCP connections that are tunneled through the leader to tasks, and drains them like a
 * load balancer. A task that is being stopped accepts no new connections, and its stop is delayed
 * until the open connections have closed or the drain timeout has passed.
 *
 * <p>This class holds a connection count for each task, and is thread-safe.
 */
final class TaskConnections {
  private final Store store;
  private final Loop loop;
  private final NodeStreams streams;
  private final Map<TaskId, Open> open = new HashMap<>();

  private static final class Open {
    final CompletableFuture<Void> drained = new CompletableFuture<>();
    Duration drain = Duration.ZERO;
    int count;
  }

  TaskConnections(Store store, Loop loop, NodeStreams streams) {
    this.store = store;
    this.loop = loop;
    this.streams = streams;
  }

  NodeStreams.Stream open(
      NodeId node, TaskRequest.Connect request, long credit, Consumer<FromTask> receiver) {
    // Count the connection before reading the task. Either a concurrent stop then sees the
    // connection, or this method sees the stop.
    Runnable closed = count(request);
    Task task = store.view().task(request.task());
    if (task == null || !task.isDesiredAlive()) {
      closed.run();
      receiver.accept(
          new FromTask.End(
              new Outcome.Failed(
                  Cause.REFUSED, "the task is being stopped and accepts no new connections")));
      return _ -> {};
    }
    NodeStreams.Stream stream =
        streams.open(
            node,
            request,
            credit,
            part -> {
              if (part instanceof FromTask.End) {
                closed.run();
              }
              receiver.accept(part);
            });
    return part -> {
      stream.send(part);
      if (part instanceof ToTask.Cancel) {
        closed.run();
      }
    };
  }

  private synchronized Runnable count(TaskRequest.Connect request) {
    Open those = open.computeIfAbsent(request.task(), _ -> new Open());
    those.count++;
    those.drain = request.drain();
    AtomicBoolean closed = new AtomicBoolean();
    return () -> {
      if (closed.compareAndSet(false, true) && wasLast(request.task(), those)) {
        those.drained.complete(null);
      }
    };
  }

  private synchronized boolean wasLast(TaskId task, Open those) {
    return --those.count == 0 && open.remove(task, those);
  }

  /**
   * Returns a future that completes when a task has no open connections, or when its drain timeout
   * has passed.
   */
  synchronized CompletableFuture<Void> drained(TaskId task) {
    Open those = open.get(task);
    if (those == null) {
      return CompletableFuture.completedFuture(null);
    }
    loop.schedule(those.drain, () -> those.drained.complete(null));
    return those.drained;
  }
}
