package io.swarm4j.server.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Tells the operator which single writers and other fenced tasks a restart of a node will end. */
final class RestartedWriters {
  /** The line for a node that cannot list its tasks. */
  static final String UNKNOWN =
      "note: the restart stops the single writers and fenced tasks of this node, and those of all nodes if the swarm has no leader for longer than their lease";

  private RestartedWriters() {}

  /**
   * Returns one line for the node's own fenced tasks, and one for those that lose their leader, if
   * there are any.
   */
  static List<String> of(View view, Node self) {
    List<String> lines = new ArrayList<>();
    String own = names(view, task -> self.id().equals(task.nodeId()));
    if (!own.isEmpty()) {
      lines.add(
          "warning: the restart stops these single writers or fenced tasks, which the swarm then starts again: "
              + own);
    }
    String others =
        needsManager(view, self) ? names(view, task -> !self.id().equals(task.nodeId())) : "";
    if (!others.isEmpty()) {
      lines.add(
          "warning: the swarm has no leader without this manager, so other nodes stop these single writers or fenced tasks if the restart outlasts their lease: "
              + others);
    }
    return lines;
  }

  /** Checks whether the other reachable managers are no majority. */
  private static boolean needsManager(View view, Node self) {
    List<Node> managers = view.nodes().stream().filter(node -> node.manager() != null).toList();
    long others =
        managers.stream()
            .filter(node ->
                !node.id().equals(self.id())
                    && node.manager() != null
                    && node.manager().reachable())
            .count();
    return self.role() == Node.NodeRole.MANAGER && others <= managers.size() / 2;
  }

  private static String names(View view, Predicate<Task> where) {
    return view.tasks().stream()
        .filter(task ->
            task.holdsNode()
                && task.state().isAfter(TaskState.READY)
                && where.test(task)
                && view.specOf(task).isFenced())
        .map(view::qualifiedNameOf)
        .distinct()
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
