package io.swarm4j.agent;

import io.swarm4j.agent.Container.Usage;
import io.swarm4j.agent.internal.BalancedConnections;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.agent.internal.UsageRequest;
import io.swarm4j.agent.protocol.FromTask;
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
 * A node's part in usage: it samples its tasks when the leader asks and when they end, counts the
 * connections that it hands to them, and on a manager keeps the leader's latest totals for its
 * successor. For use on the agent's loop only.
 */
final class NodeMeter {
  /** Shorter than the leader's limit, so that one slow task does not hide the others. */
  private static final Duration RUNTIME_LIMIT = UsageRequest.LIMIT.minusMillis(500);

  /** By then the leader has long stored a total. */
  private static final Duration REMEMBERED_FOR = Duration.ofMinutes(5);

  /** They have to fit into the message that registers the node. */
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
   * Counts a connection to a task, unless its runtime does.
   *
   * @return to be run when the connection has ended
   */
  Runnable connected(Container container) {
    if (container.countsConnections()) {
      return () -> {};
    }
    Connections counts = connections.computeIfAbsent(container.task(), task -> new Connections());
    counts.open++;
    counts.unreported++;
    return () -> counts.open--;
  }

  /** Any thread. */
  boolean wasAsked() {
    return wasAsked;
  }

  /** Samples tasks; those that the node does not have are left out. */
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
    var unused =
        all.whenCompleteAsync(
            (done, failure) -> {
              limit.cancel();
              answer.accept(collect(asked));
            },
            loop);
  }

  private FromTask.Measured collect(Map<TaskId, CompletableFuture<Usage>> asked) {
    List<Sample> samples = new ArrayList<>(balancer.take(true));
    List<TaskId> silent = new ArrayList<>();
    asked.forEach(
        (task, answer) -> {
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

  /** The final figures of a task that has ended; empty if it has used nothing. */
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

  /** What the balancer has counted for tasks that it no longer uses. */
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

  /** Keeps totals that only the leader knows. */
  void remember(List<Sample> totals) {
    MonotonicTime now = MonotonicTime.now(loop);
    for (Sample sample : totals) {
      remembered.remove(sample.task()); // keeps the oldest first
      remembered.put(sample.task(), new Remembered(sample, now));
    }
    MonotonicTime outdated = now.minus(REMEMBERED_FOR);
    Iterator<Remembered> oldest = remembered.values().iterator();
    while (oldest.hasNext()
        && (oldest.next().since().isBefore(outdated) || remembered.size() > MAX_REMEMBERED)) {
      oldest.remove();
    }
  }

  /** What the next leader has to learn. */
  List<Sample> remembered() {
    return remembered.values().stream().map(Remembered::totals).toList();
  }
}
