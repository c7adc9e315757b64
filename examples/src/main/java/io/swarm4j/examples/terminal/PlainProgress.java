package io.swarm4j.examples.terminal;

import io.swarm4j.Swarm;
import io.swarm4j.event.SwarmEvent;
import io.swarm4j.event.internal.Relocation;
import io.swarm4j.model.Node;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Prints one line for each state change of a task or node, for output that goes to a file or a
 * pipe. If the tasks of a service keep failing for the same reason, the reason is printed the first
 * time, and then on the 10th, the 100th and so on.
 */
public final class PlainProgress implements Consumer<SwarmEvent> {
  private final Swarm swarm;
  private final PrintStream out;
  private final Instant start = Instant.now();
  private final Map<String, Integer> failures = new HashMap<>();
  private final Set<String> failing = new HashSet<>();

  private PlainProgress(Swarm swarm, PrintStream out) {
    this.swarm = swarm;
    this.out = out;
  }

  /**
   * Starts to print the swarm's events, and returns a handle that stops the printing when it is
   * closed.
   */
  public static AutoCloseable of(Swarm swarm, PrintStream out) {
    return swarm.watch(new PlainProgress(swarm, out));
  }

  @Override
  public void accept(SwarmEvent event) {
    if (event instanceof SwarmEvent.TaskCreated made) {
      accept(made.task());
    } else if (event instanceof SwarmEvent.TaskChanged changed && changed.isTransition()) {
      accept(changed.after());
    } else if (event instanceof SwarmEvent.NodeJoined joined) {
      print(text(joined.node()));
    } else if (event instanceof SwarmEvent.NodeChanged changed
        && !text(changed.before()).equals(text(changed.after()))) {
      print(text(changed.after()));
    }
  }

  private void accept(Task task) {
    String slot = swarm.view().nameOf(task);
    String reason = Reasons.brief(task.status().err());
    if (task.state().isTerminal() && !reason.isEmpty()) {
      failing.add(slot);
      String service = slot.substring(0, slot.lastIndexOf('.'));
      int times = failures.merge(service + ": " + reason, 1, Integer::sum);
      if (times == 1) {
        print(text(task));
      } else if (isPowerOfTen(times)) {
        print(service + ": " + times + " times: " + reason);
      }
    } else if (task.state() == TaskState.RUNNING) {
      failing.remove(slot);
      print(text(task));
    } else if (!failing.contains(slot)) {
      print(text(task));
    }
  }

  private static boolean isPowerOfTen(int number) {
    return Integer.toString(number).matches("10+");
  }

  private String text(Task task) {
    View view = swarm.view();
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    String remark = Relocation.remark(view, task);
    return String.format(
        Locale.ROOT,
        "%s %s%s: %s%s",
        view.nameOf(task),
        task.id().toString().substring(0, 8),
        node == null ? "" : " on " + node.hostname(),
        task.state().text(),
        remark.isEmpty() ? "" : ", " + Reasons.brief(remark));
  }

  private static String text(Node node) {
    return String.format(
        Locale.ROOT,
        "node %s: %s, %s",
        node.hostname(),
        node.status().state().name().toLowerCase(Locale.ROOT),
        node.spec().availability().name().toLowerCase(Locale.ROOT));
  }

  private void print(String text) {
    Duration age = Duration.between(start, Instant.now());
    out.printf(Locale.ROOT, "%7.3f s  %s%n", age.toMillis() / 1000.0, Visible.text(text));
  }
}
