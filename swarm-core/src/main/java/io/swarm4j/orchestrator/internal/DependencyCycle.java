package io.swarm4j.orchestrator.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds cycles in the dependencies between services. */
public final class DependencyCycle {
  private DependencyCycle() {}

  /**
   * Returns the first dependency cycle that is reachable from a service, or an empty list if there
   * is none. The first service of the cycle is repeated at the end of the list. The search is
   * iterative, because a compose file can contain a very long chain of dependencies.
   *
   * @param start the name of the service at which the search starts
   * @param waits maps the name of each service to the names of its dependencies
   * @param done the services that have already been searched; this method adds the services that it
   *     visits
   */
  public static List<String> from(String start, Map<String, List<String>> waits, Set<String> done) {
    if (done.contains(start)) {
      return List.of();
    }
    List<String> path = new ArrayList<>(List.of(start));
    Set<String> onPath = new HashSet<>(path);
    Deque<Iterator<String>> open = new ArrayDeque<>();
    open.push(waits.getOrDefault(start, List.of()).iterator());
    List<String> cycle = List.of();
    while (!open.isEmpty()) {
      if (!open.peek().hasNext()) {
        open.pop();
        String left = path.removeLast();
        onPath.remove(left);
        done.add(left);
        continue;
      }
      String next = open.peek().next();
      if (onPath.contains(next)) {
        if (cycle.isEmpty()) {
          cycle = new ArrayList<>(path.subList(path.indexOf(next), path.size()));
          cycle.add(next);
        }
      } else if (!done.contains(next)) {
        path.add(next);
        onPath.add(next);
        open.push(waits.getOrDefault(next, List.of()).iterator());
      }
    }
    return cycle;
  }
}
