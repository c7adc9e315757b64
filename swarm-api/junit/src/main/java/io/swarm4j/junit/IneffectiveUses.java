package io.swarm4j.junit;

import java.lang.reflect.Modifier;
import java.util.List;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/**
 * Warns of tests that run without the servers which a {@link SwarmTest} near them seems to start.
 */
final class IneffectiveUses {
  private IneffectiveUses() {}

  /** Warns of the static nested classes of an annotated class, which JUnit runs on their own. */
  static void checkNestedClasses(Class<?> outer) {
    for (Class<?> nested : outer.getDeclaredClasses()) {
      if (AnnotationSupport.isAnnotated(nested, SwarmTest.class)) {
        continue;
      }
      int modifiers = nested.getModifiers();
      if (Modifier.isStatic(modifiers)
          && !Modifier.isAbstract(modifiers)
          && hasPlainTests(nested)) {
        StackFile.print(
            List.of(
                "@SwarmTest does not apply to the static class "
                    + nested.getName()
                    + ", so its tests get no swarm; make it an inner class with @Nested, or annotate it too"));
      }
      checkNestedClasses(nested);
    }
  }

  private static boolean hasPlainTests(Class<?> type) {
    return AnnotationSupport.findAnnotatedMethods(
            type, Testable.class, HierarchyTraversalMode.TOP_DOWN)
        .stream()
        .anyMatch(method -> !AnnotationSupport.isAnnotated(method, SwarmTest.class));
  }
}
