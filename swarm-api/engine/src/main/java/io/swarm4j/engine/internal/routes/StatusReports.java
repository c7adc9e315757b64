package io.swarm4j.engine.internal.routes;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Formats the status reports of nodes, services and tasks for the {@code explain} command. */
final class StatusReports {
  private StatusReports() {}

  /**
   * Returns a one-line status report for each node and service. Operators get reports about the
   * services of all scopes, and tenants get no reports about nodes.
   */
  static String ofAll(Access access) {
    Swarm swarm = visible(access);
    View view = swarm.view();
    List<String> lines = new ArrayList<>();
    for (Node node : nodes(access)) {
      lines.add(swarm.nodes().explain(node, view).toString());
    }
    for (Service service : swarm.services().list()) {
      lines.add(swarm.services().explain(service, view).toString());
    }
    view.services().stream()
        .filter(service -> !service.isRemoved() && !prefix(swarm, service).isEmpty())
        .sorted(Comparator.comparing(Service::qualifiedName))
        .forEach(
            service -> lines.add(prefix(swarm, service) + swarm.services().explain(service, view)));
    return text(lines);
  }

  /**
   * Returns a one-line status report for each node, service or task that matches a name, an id, or
   * an id prefix of at least 12 characters. A slot name such as {@code web.1} matches the slot's
   * newest task. An operator refers to a tenant's service by prefixing its scope, as in {@code
   * acme/web}.
   */
  static String of(Access access, String name) {
    Swarm swarm = visible(access);
    View view = swarm.view();
    List<String> lines = new ArrayList<>();
    for (Node node : nodes(access)) {
      if (node.hostname().equals(name) || isMeant(node.id().toString(), name)) {
        lines.add(swarm.nodes().explain(node, view).toString());
      }
    }
    for (Service service : view.services()) {
      String prefix = prefix(swarm, service);
      if (!service.isRemoved()
          && (name.equals(prefix + service.name()) || isMeant(service.id().toString(), name))) {
        lines.add(prefix + swarm.services().explain(service, view));
      }
    }
    view.tasks().stream()
        .filter(task -> name.equals(prefix(swarm, task) + view.nameOf(task)))
        .max(Comparator.comparingLong(Task::generation))
        .or(() ->
            view.tasks().stream().filter(task -> isMeant(task.id().toString(), name)).findAny())
        .ifPresent(task -> lines.add(prefix(swarm, task) + swarm.tasks().explain(task, view)));
    if (lines.isEmpty()) {
      throw NotFoundException.of("node, service or task", name);
    }
    return text(lines);
  }

  /**
   * Returns the {@code Swarm} that shows everything that the caller may see. A tenant sees its own
   * scope, and an operator sees all scopes.
   */
  private static Swarm visible(Access access) {
    return access.isTenant() ? access.swarm() : Access.allScopes(access.swarm());
  }

  private static String prefix(Swarm caller, StoreObject object) {
    return object.scope().equals(caller.scope()) ? "" : object.scope() + "/";
  }

  private static List<Node> nodes(Access access) {
    return access.isTenant() ? List.of() : access.swarm().nodes().list();
  }

  /**
   * Joins reports with newlines. Each report is sanitized first, so that a line break in a label or
   * error cannot look like the report of another service.
   */
  private static String text(List<String> lines) {
    return String.join("\n", lines.stream().map(Printable::line).toList());
  }

  private static boolean isMeant(String id, String name) {
    return name.length() >= 12 && id.startsWith(name);
  }
}
