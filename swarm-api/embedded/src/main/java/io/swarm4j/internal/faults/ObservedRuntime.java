package io.swarm4j.internal.faults;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.ForwardingRuntime;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.internal.Callbacks;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Wraps a runtime in order to register its tasks for fault injection and to keep them running when
 * the node's agent is killed. Thread-safe.
 */
final class ObservedRuntime extends ForwardingRuntime {
  private final String node;
  private final LocalTasks tasks;
  private final Function<LocalTask, Container> guard;
  private final Map<TaskId, Container> containers = new ConcurrentHashMap<>();
  private volatile boolean staysOpen;
  private volatile boolean orphaned;

  /**
   * Wraps the runtime of a node.
   *
   * @param guard returns the container that the agent gets in place of the runtime's own
   */
  ObservedRuntime(
      String node, Runtime runtime, LocalTasks tasks, Function<LocalTask, Container> guard) {
    super(runtime);
    this.guard = guard;
    this.node = node;
    this.tasks = tasks;
  }

  /**
   * Runs {@code halt} to stop the node's agent, but keeps the runtime and its tasks running. The
   * agent can then recover the tasks when it is restarted.
   */
  void haltAgentOnly(Runnable halt) {
    staysOpen = true;
    orphaned = true;
    try {
      halt.run();
    } finally {
      staysOpen = false;
    }
  }

  @Override
  public Container create(TaskContext task) {
    return keep(guard.apply(tasks.add(node, task, super.create(task))));
  }

  private Container keep(Container container) {
    containers.put(container.task(), container);
    Callbacks.whenComplete(
        container.exit(),
        (_, _) -> {
          // Forgets the exited container, unless the node's agent has been halted. In that case the
          // container is kept, so that the next agent can recover it and report its exit.
          if (!orphaned) {
            containers.remove(container.task(), container);
          }
        });
    return container;
  }

  @Override
  public CompletionStage<List<Container>> recover() {
    if (!orphaned) {
      return super.recover().thenApply(adopted -> adopted.stream().map(this::keep).toList());
    }
    List<Container> left = List.copyOf(containers.values());
    orphaned = false;
    containers.values().removeIf(container -> container.exit().toCompletableFuture().isDone());
    return CompletableFuture.completedFuture(left);
  }

  @Override
  public void close() {
    if (!staysOpen) {
      super.close();
    }
  }
}
