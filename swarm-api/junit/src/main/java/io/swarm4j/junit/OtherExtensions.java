package io.swarm4j.junit;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The JUnit extensions that the annotations of a test class register before and after {@link
 * SwarmExtension}. They decide how early the swarm of the class has to start.
 */
record OtherExtensions(
    List<Class<? extends Extension>> before, List<Class<? extends Extension>> after) {

  /** The extensions that are known to start an application before all tests of a class. */
  private static final Set<String> FRAMEWORKS =
      Set.of("MicronautJunit5Extension", "QuarkusTestExtension", "QuarkusIntegrationTestExtension");

  private static final String SPRING = "SpringExtension";

  /** Whether Spring's test framework is available. Only then may {@link SpringBeans} be loaded. */
  static final boolean HAS_SPRING = hasSpring();

  private static boolean hasSpring() {
    try {
      return OtherExtensions.class
          .getModule()
          .canRead(
              Class.forName("org.springframework.test.context.junit.jupiter." + SPRING)
                  .getModule());
    } catch (ClassNotFoundException | LinkageError absent) {
      return false;
    }
  }

  static OtherExtensions of(Class<?> testClass) {
    List<Class<? extends Extension>> all =
        AnnotationSupport.findRepeatableAnnotations(testClass, ExtendWith.class).stream()
            .flatMap(extensions -> Stream.of(extensions.value()))
            .distinct()
            .toList();
    int own = all.indexOf(SwarmExtension.class);
    return new OtherExtensions(all.subList(0, Math.max(0, own)), all.subList(own + 1, all.size()));
  }

  boolean includeSpring() {
    return Stream.concat(before.stream(), after.stream())
        .anyMatch(type -> type.getSimpleName().equals(SPRING));
  }

  /**
   * Checks whether an extension acts before the swarm's own callback would. Spring does not count,
   * because it creates its context only with the test instance.
   */
  boolean actFirst() {
    return before.stream()
        .filter(type -> !type.getSimpleName().equals(SPRING))
        .anyMatch(BeforeAllCallback.class::isAssignableFrom);
  }

  boolean startApplicationFirst() {
    return before.stream().anyMatch(type -> FRAMEWORKS.contains(type.getSimpleName()));
  }

  /**
   * Checks whether a condition that JUnit has yet to evaluate will skip the class, such as an
   * {@code @EnabledOnOs} below {@code @SwarmTest}.
   */
  boolean willSkip(ExtensionContext context) {
    return after.stream()
        .filter(ExecutionCondition.class::isAssignableFrom)
        .filter(type -> !FRAMEWORKS.contains(type.getSimpleName()))
        .map(type -> (ExecutionCondition) ReflectionSupport.newInstance(type))
        .anyMatch(condition -> condition.evaluateExecutionCondition(context).isDisabled());
  }
}
