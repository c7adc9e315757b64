package io.swarm4j.internal.faults;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.Volumes;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.internal.Callbacks;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a runtime in order to register its tasks for fault injection and to keep them running when
 * the node's agent is killed. Thread-safe.
 */
final class ObservedRuntime implements Runtime {
  private final String node;
  private final Runtime runtime;
  private final LocalTasks tasks;
  private final Map<TaskId, Container> containers = new ConcurrentHashMap<>();
  private volatile boolean staysOpen;
  private volatile boolean orphaned;

  ObservedRuntime(String node, Runtime runtime, LocalTasks tasks) {
    this.node = node;
    this.runtime = runtime;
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
    Container container = runtime.create(task);
    containers.put(container.task(), container);
    Callbacks.whenComplete(
        container.exit(),
        (exit, failure) -> {
          // Forgets the exited container, unless the node's agent has been halted. In that case the
          // container is kept, so that the next agent can recover it and report its exit.
          if (!orphaned) {
            containers.remove(container.task(), container);
          }
        });
    tasks.add(node, task, container);
    return container;
  }

  @Override
  public CompletionStage<List<Container>> recover() {
    if (!orphaned) {
      return runtime.recover();
    }
    List<Container> left = List.copyOf(containers.values());
    orphaned = false;
    containers.keySet().removeIf(id -> tasks.get(id) == null);
    return CompletableFuture.completedFuture(left);
  }

  @Override
  public void close() {
    if (!staysOpen) {
      runtime.close();
    }
  }

  @Override
  public CompletionStage<?> deleteVolumes(@Nullable ScopeId scope, String name) {
    return runtime.deleteVolumes(scope, name);
  }

  @Override
  public CompletionStage<List<Volumes.Held>> heldVolumes() {
    return runtime.heldVolumes();
  }

  @Override
  public List<ImageUse> imageUses() {
    return runtime.imageUses();
  }

  @Override
  public void releaseImages(Set<ImageUse> unneeded, Set<ImageUse> abandoned) {
    runtime.releaseImages(unneeded, abandoned);
  }

  @Override
  public void releaseImages(
      Set<ImageUse> unneeded, Set<ImageUse> abandoned, Set<ImageUse> superseded) {
    runtime.releaseImages(unneeded, abandoned, superseded);
  }

  @Override
  public NodeDescription describe() {
    return runtime.describe();
  }

  @Override
  public Optional<String> outage() {
    return runtime.outage();
  }

  @Override
  public List<Fault> unanswerable(ContainerSpec spec) {
    return runtime.unanswerable(spec);
  }

  @Override
  public Volumes volumes() {
    return runtime.volumes();
  }

  @Override
  public Map<TaskId, AutoCloseable> silence() {
    return runtime.silence();
  }
}
