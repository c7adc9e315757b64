package io.swarm4j.network.internal.lb;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * The difference between the frontends of two configurations. Frontends are compared by identity,
 * because comparing their contents would cost about as much as applying them again.
 *
 * @param gone the instances that only the first configuration contains, in its order
 * @param added the instances that only the second configuration contains, in its order
 */
record FrontendDifference(List<Frontend> gone, List<Frontend> added) {

  @SuppressWarnings("ReferenceEquality") // See the class comment.
  static FrontendDifference of(List<Frontend> before, List<Frontend> after) {
    int start = 0;
    int endBefore = before.size();
    int endAfter = after.size();
    while (start < endBefore && start < endAfter && before.get(start) == after.get(start)) {
      start++;
    }
    while (start < endBefore
        && start < endAfter
        && before.get(endBefore - 1) == after.get(endAfter - 1)) {
      endBefore--;
      endAfter--;
    }
    List<Frontend> former = before.subList(start, endBefore);
    List<Frontend> current = after.subList(start, endAfter);
    return new FrontendDifference(without(former, current), without(current, former));
  }

  private static List<Frontend> without(List<Frontend> all, List<Frontend> others) {
    Set<Frontend> excluded = Collections.newSetFromMap(new IdentityHashMap<>(others.size()));
    excluded.addAll(others);
    return all.stream().filter(frontend -> !excluded.contains(frontend)).toList();
  }
}
