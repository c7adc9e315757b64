package io.swarm4j.docker.internal.kernel;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the ready tasks of the nodes for which the leader waits, and reports the tasks that do not
 * answer. Such a node has announced a restart or has crashed. It reports nothing about its tasks,
 * although its machine may have been shut down.
 *
 * <p>The probes need only this node's copy of the state, so they continue without a leader. Nothing
 * is sent while no node is awaited. Missed probes are counted instead of timed, so that a pause of
 * this process withdraws no task. The methods must be called on the loop unless they say otherwise.
 */
final class AwaitedTasks {
  private static final Logger LOG = LoggerFactory.getLogger(AwaitedTasks.class);
  static final Duration ROUND = Duration.ofMillis(500);
  private static final int MISSES = 3;

  /**
   * For how many rounds a silent task is still probed after its node has returned. The node needs a
   * moment to report that the task has ended.
   */
  private static final int ROUNDS_AFTER_RETURN = 20;

  /** Sends probes without blocking. */
  @FunctionalInterface
  interface Prober {
    /** Sends one probe from an address of this node to an address on the same overlay network. */
    Probe send(Ip from, Ip to);
  }

  /** A probe that has been sent. */
  @FunctionalInterface
  interface Probe {
    /** Ends the probe, and returns whether it was sent and has received no answer. */
    boolean endUnanswered();
  }

  private static final class Target {
    Probe probe = () -> false;
    int misses;
    int roundsAfterReturn;
  }

  private final NodeId self;
  private final Supplier<View> states;
  private final Prober prober;
  private final Loop loop;
  private final Consumer<Set<TaskId>> onSilent;
  private final Map<TaskId, Target> targets = new HashMap<>();
  private volatile Set<TaskId> silent = Set.of();
  private boolean running;
  private boolean closed;

  /**
   * Creates an instance that sends nothing until {@link #wake} is called.
   *
   * @param onSilent receives the tasks that do not answer, whenever that set changes
   */
  AwaitedTasks(
      NodeId self,
      Supplier<View> states,
      Prober prober,
      Loop loop,
      Consumer<Set<TaskId>> onSilent) {
    this.self = self;
    this.states = states;
    this.prober = prober;
    this.loop = loop;
    this.onSilent = onSilent;
  }

  static boolean isAwaited(@Nullable Node node) {
    return RestartNotice.isAway(node) || CrashNotice.isAwaited(node);
  }

  /** Begins to probe if a node is awaited. The probes end when no node is awaited any more. */
  void wake() {
    if (!running) {
      round();
    }
  }

  private synchronized void round() {
    if (closed) {
      return;
    }
    targets
        .values()
        .forEach(each -> each.misses = each.probe.endUnanswered() ? each.misses + 1 : 0);
    View view = states.get();
    Set<TaskId> probed = new HashSet<>();
    List<Node> awaited =
        view.nodes().stream().filter(node -> isAwaited(node) && !node.id().equals(self)).toList();
    awaited.forEach(node -> view.tasksOn(node.id()).forEach(task -> probed.add(task.id())));
    targets.forEach((id, target) -> {
      target.roundsAfterReturn = probed.contains(id) ? 0 : target.roundsAfterReturn + 1;
      if (target.misses >= MISSES && target.roundsAfterReturn <= ROUNDS_AFTER_RETURN) {
        probed.add(id);
      }
    });
    probed.removeIf(id -> !send(view, view.task(id)));
    targets.keySet().retainAll(probed);
    report(view);
    running = !awaited.isEmpty() || !targets.isEmpty();
    if (running) {
      loop.schedule(ROUND, this::round);
    }
  }

  /** Probes a task that gets traffic, and returns whether this node shares a network with it. */
  private boolean send(View view, @Nullable Task task) {
    Node own = view.node(self);
    if (own == null || task == null || !task.isDesiredAlive() || !task.status().isReady()) {
      return false;
    }
    for (Attachment to : task.attachments()) {
      for (Attachment from : own.attachments()) {
        if (from.network().equals(to.network()) && from.address().isV4() && to.address().isV4()) {
          targets.computeIfAbsent(task.id(), _ -> new Target()).probe =
              prober.send(from.address(), to.address());
          return true;
        }
      }
    }
    return false;
  }

  private void report(View view) {
    Set<TaskId> now = new HashSet<>(targets.keySet());
    now.removeIf(id -> targets.getOrDefault(id, new Target()).misses < MISSES);
    if (!now.equals(silent)) {
      now.stream()
          .filter(id -> !silent.contains(id))
          .forEach(id -> LOG.warn("{} does not answer while its node is awaited", name(view, id)));
      silent = Set.copyOf(now);
      onSilent.accept(silent);
    }
  }

  private static String name(View view, TaskId id) {
    Task task = view.task(id);
    Node node = task == null || task.nodeId() == null ? null : view.node(task.nodeId());
    return task == null || node == null
        ? "task " + id
        : "task "
            + (task.scope().isEmpty() ? "" : task.scope() + "/")
            + view.nameOf(task)
            + " on node "
            + node.hostname();
  }

  /** Returns a finding for each task that does not answer. May be called from any thread. */
  List<Difference> differences() {
    View view = states.get();
    List<Difference> found = new ArrayList<>();
    silent.stream()
        .map(id -> name(view, id))
        .sorted()
        .forEach(name ->
            found.add(
                new Difference(
                    name,
                    "reachable",
                    "the task does not answer while the leader waits for its node, so it gets"
                        + " connections only if its service has no other task",
                    "start that node, or wait until the leader replaces the task")));
    return found;
  }

  /** Ends all probes. May be called from any thread. */
  synchronized void close() {
    closed = true;
    targets.values().forEach(target -> target.probe.endUnanswered());
    targets.clear();
  }
}
