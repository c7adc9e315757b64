package io.swarm4j.architecture;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** Finds cycles of dependencies between classes. */
final class Cycles {

  private Cycles() {}

  /** Returns a condition that no chain of dependencies leads from a class back to that class. */
  static ArchCondition<JavaClass> notBeUsedByWhatItUses() {
    return new ArchCondition<>("not be used by a class that it uses") {
      @Override
      public void check(JavaClass start, ConditionEvents events) {
        Map<JavaClass, String> paths = new HashMap<>(Map.of(start, start.getName()));
        Queue<JavaClass> unvisited = new ArrayDeque<>(List.of(start));
        while (!unvisited.isEmpty()) {
          JavaClass user = unvisited.remove();
          for (Dependency dependency : user.getDirectDependenciesFromSelf()) {
            JavaClass used = dependency.getTargetClass().getBaseComponentType();
            String path = paths.get(user) + " -> " + used.getName();
            if (used.equals(start) && !isPartOf(user, start)) {
              events.add(SimpleConditionEvent.violated(dependency, path));
            } else if (used.getName().startsWith("io.swarm4j.")
                && paths.putIfAbsent(used, path) == null) {
              unvisited.add(used);
            }
          }
        }
      }
    };
  }

  private static boolean isPartOf(JavaClass part, JavaClass whole) {
    return part.equals(whole) || part.getName().startsWith(whole.getName() + "$");
  }
}
