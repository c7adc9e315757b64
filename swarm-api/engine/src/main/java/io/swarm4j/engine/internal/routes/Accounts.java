package io.swarm4j.engine.internal.routes;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Formats the status reports of nodes, services and tasks for {@code explain}. */
final class Accounts {
  private Accounts() {}

  /** A line for each node and service. */
  static String ofAll(Access access) {
    Swarm swarm = access.swarm();
    View view = swarm.view();
    List<String> lines = new ArrayList<>();
    for (Node node : nodes(access)) {
      lines.add(swarm.nodes().explain(node, view).toString());
    }
    for (Service service : swarm.services().list()) {
      lines.add(swarm.services().explain(service, view).toString());
    }
    return text(lines);
  }

  /**
   * A line for each node, service or task with a name, id or unique id prefix; of a slot such as
   * {@code web.1}, for its newest task.
   */
  static String of(Access access, String name) {
    Swarm swarm = access.swarm();
    View view = swarm.view();
    List<String> lines = new ArrayList<>();
    for (Node node : nodes(access)) {
      if (node.hostname().equals(name) || isMeant(node.id().toString(), name)) {
        lines.add(swarm.nodes().explain(node, view).toString());
      }
    }
    for (Service service : view.services()) {
      if (!service.isRemoved()
          && (service.name().equals(name) || isMeant(service.id().toString(), name))) {
        lines.add(swarm.services().explain(service, view).toString());
      }
    }
    view.tasks().stream()
        .filter(task -> view.nameOf(task).equals(name))
        .max(Comparator.comparingLong(Task::generation))
        .or(
            () ->
                view.tasks().stream().filter(task -> isMeant(task.id().toString(), name)).findAny())
        .ifPresent(task -> lines.add(swarm.tasks().explain(task, view).toString()));
    if (lines.isEmpty()) {
      throw NotFoundException.of("node, service or task", name);
    }
    return text(lines);
  }

  private static List<Node> nodes(Access access) {
    return access.isTenant() ? List.of() : access.swarm().nodes().list();
  }

  /** A line break in a label or an error must not look like the line of another service. */
  private static String text(List<String> lines) {
    return String.join("\n", lines.stream().map(Printable::line).toList());
  }

  private static boolean isMeant(String id, String name) {
    return name.length() >= 12 && id.startsWith(name);
  }
}
