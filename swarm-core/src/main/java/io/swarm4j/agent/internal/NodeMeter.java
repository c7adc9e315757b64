package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Container.Usage;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Measures the resource usage of a node's tasks. A task is sampled when the leader requests it, and
 * when the task ends. Sampling on demand costs nothing while nobody reads the usage, but each
 * request has to wait for the runtime.
 *
 * <p>The meter also counts the connections that the node forwards to tasks, and keeps these counts
 * until they have been reported.
 *
 * <p>On a manager, the meter keeps a copy of the usage totals that the leader has not committed
 * yet. After a change of leader, it passes these totals to the new leader. This class is confined
 * to the agent's loop.
 */
final class NodeMeter {
  /**
   * How long to wait for the runtime's samples. This is shorter than the leader's timeout, so that
   * one slow task does not cause the samples of all other tasks to be lost.
   */
  private static final Duration RUNTIME_LIMIT = UsageRequest.LIMIT.minusMillis(500);

  /**
   * How long this node keeps a copy of a task's cumulative resource usage, in case the leader
   * changes before it has stored that usage. The leader stores the usage well within this time.
   */
  private static final Duration REMEMBERED_FOR = Duration.ofMinutes(5);

  /**
   * The maximum number of tasks for which this node keeps resource usage totals. After a change of
   * leader, the node sends these totals to the new leader, and they must all fit into its
   * registration message.
   */
  private static final int MAX_REMEMBERED = 100_000;

  private final Loop loop;
  private final Function<TaskId, @Nullable Container> containers;
  private final Map<TaskId, Connections> connections = new LinkedHashMap<>();
  private final Map<TaskId, Remembered> remembered = new LinkedHashMap<>();
  private BalancedConnections balancer = BalancedConnections.NONE;
  private volatile boolean wasAsked;

  private static final class Connections {
    long open;
    long unreported;
  }

  private record Remembered(Sample totals, MonotonicTime since) {}

  NodeMeter(Loop loop, Function<TaskId, @Nullable Container> containers) {
    this.loop = loop;
    this.containers = containers;
  }

  void countAlso(BalancedConnections balanced) {
    balancer = balanced;
  }

  /**
   * Counts a new connection to a task, unless the task's runtime counts connections itself.
   *
   * @return an action that the caller must run when the connection has closed
   */
  Runnable connected(Container container) {
    if (container.countsConnections()) {
      return () -> {};
    }
    Connections counts = connections.computeIfAbsent(container.task(), _ -> new Connections());
    counts.open++;
    counts.unreported++;
    return () -> counts.open--;
  }

  /**
   * Returns whether this node has ever been asked to measure its tasks. This method may be called
   * from any thread.
   */
  boolean wasAsked() {
    return wasAsked;
  }

  /**
   * Samples the given tasks and passes the result to {@code answer}. Tasks that have no container
   * on this node are omitted.
   */
  void measure(List<TaskId> tasks, Consumer<FromTask.Measured> answer) {
    wasAsked = true;
    Map<TaskId, CompletableFuture<Usage>> asked = new LinkedHashMap<>();
    for (TaskId task : tasks) {
      Container container = containers.apply(task);
      if (container != null) {
        asked.put(task, usageOf(container));
      }
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new));
    Timer limit = all.isDone() ? Timer.NONE : loop.schedule(RUNTIME_LIMIT, () -> all.cancel(false));
    var _ =
        all.whenCompleteAsync(
            (_, _) -> {
              limit.cancel();
              answer.accept(collect(asked));
            },
            loop);
  }

  private FromTask.Measured collect(Map<TaskId, CompletableFuture<Usage>> asked) {
    List<Sample> samples = new ArrayList<>(balancer.take(true));
    List<TaskId> silent = new ArrayList<>();
    asked.forEach((task, answer) -> {
      Sample sample = sample(task, answer);
      if (sample == null) {
        silent.add(task);
      } else {
        samples.add(sample);
      }
    });
    List.copyOf(connections.keySet()).forEach(task -> takeConnections(task, samples));
    return new FromTask.Measured(samples, silent);
  }

  private void takeConnections(TaskId task, List<Sample> samples) {
    Connections counts = connections.get(task);
    if (counts == null) {
      return;
    }
    if (counts.open > 0 || counts.unreported > 0) {
      samples.add(Sample.ofConnections(task, counts.open, counts.unreported));
    }
    counts.unreported = 0;
    if (counts.open == 0) {
      connections.remove(task);
    }
  }

  /**
   * Returns the final usage samples of a task that has ended, or an empty list if the task used no
   * CPU time and had no connections.
   */
  List<Sample> ofEnded(TaskId task) {
    List<Sample> samples = new ArrayList<>(0);
    Container container = containers.apply(task);
    Sample last = container == null ? null : sample(task, usageOf(container));
    if (last != null && (last.cpuNanos() > 0 || last.connections() > 0)) {
      samples.add(last.repeatable());
    }
    takeConnections(task, samples);
    connections.remove(task);
    return samples;
  }

  /**
   * Returns and resets the connection counts of the tasks that have been removed from the load
   * balancer's backends.
   */
  List<Sample> ofWithdrawn() {
    return balancer.take(false);
  }

  private static CompletableFuture<Usage> usageOf(Container container) {
    try {
      return container.usage().toCompletableFuture();
    } catch (RuntimeException fault) {
      return CompletableFuture.failedFuture(fault);
    }
  }

  private static @Nullable Sample sample(TaskId task, CompletableFuture<Usage> answer) {
    Usage usage = answer.isCompletedExceptionally() ? null : answer.getNow(null);
    return usage == null
        ? null
        : new Sample(
            task,
            usage.cpuNanos(),
            usage.memoryBytes(),
            usage.processes(),
            usage.openConnections(),
            usage.connections(),
            0);
  }

  /**
   * Keeps a copy of tasks' resource usage totals that the leader has not stored yet. This node
   * sends the copy when it next registers with a leader, so the totals survive a change of leader.
   */
  void remember(List<Sample> totals) {
    MonotonicTime now = MonotonicTime.now(loop);
    for (Sample sample : totals) {
      // Remove and reinsert the entry, so that the map stays ordered by age.
      remembered.remove(sample.task());
      remembered.put(sample.task(), new Remembered(sample, now));
    }
    MonotonicTime outdated = now.minus(REMEMBERED_FOR);
    Iterator<Remembered> oldest = remembered.values().iterator();
    while (oldest.hasNext()
        && (oldest.next().since().isBefore(outdated) || remembered.size() > MAX_REMEMBERED)) {
      oldest.remove();
    }
  }

  /**
   * Returns the cumulative resource usage of tasks that the leader has not stored yet. This node
   * keeps these figures so that they are not lost if the leader changes.
   */
  List<Sample> remembered() {
    return remembered.values().stream().map(Remembered::totals).toList();
  }
}
