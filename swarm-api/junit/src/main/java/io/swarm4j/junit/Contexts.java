package io.swarm4j.junit;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Decides from JUnit's tree of contexts which swarm a piece of test code gets.
 *
 * <p>The <em>owner</em> of a context is the nearest context, itself included, whose method or class
 * has {@link SwarmTest}. The owner's swarm serves everything below it. JUnit has two levels of
 * contexts for a template and its invocations. Each invocation of a method is an owner, whereas the
 * invocations of a class belong to that class.
 */
final class Contexts {
  private Contexts() {}

  /** Returns a context and its ancestors, innermost first. */
  static List<ExtensionContext> path(ExtensionContext context) {
    return Stream.iterate(context, Objects::nonNull, each -> each.getParent().orElse(null))
        .toList();
  }

  static Optional<SwarmTest> annotation(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(context.getElement(), SwarmTest.class);
  }

  private static Optional<ExtensionContext> owner(ExtensionContext context) {
    return path(context).stream()
        .filter(each -> annotation(each).isPresent() && !isInvocationOfClass(each))
        .findFirst();
  }

  /** Returns the owner of a context if that owner is a class. */
  static Optional<ExtensionContext> owningClass(ExtensionContext context) {
    return owner(context).filter(owner -> owner.getTestMethod().isEmpty());
  }

  /** Returns the owner of a context if that owner is a method. */
  static Optional<ExtensionContext> owningMethod(ExtensionContext context) {
    return owner(context).filter(owner -> owner.getTestMethod().isPresent());
  }

  /**
   * Checks whether a context is one invocation of a class template, such as a parameterized class.
   */
  static boolean isInvocationOfClass(ExtensionContext context) {
    return hasSegment(context, "class-template-invocation");
  }

  /** Checks the type of the last segment of a context's unique id, such as {@code method}. */
  static boolean hasSegment(ExtensionContext context, String type) {
    return context
        .getParent()
        .filter(
            parent -> context.getUniqueId().startsWith(parent.getUniqueId() + "/[" + type + ":"))
        .isPresent();
  }

  /** Returns the context of the class whose instance JUnit creates for the given context. */
  static ExtensionContext ofInstance(ExtensionContext context, Class<?> type) {
    List<ExtensionContext> classes =
        path(context).stream().filter(each -> each.getTestMethod().isEmpty()).toList();
    return classes.stream()
        .filter(each -> each.getTestClass().equals(Optional.of(type)))
        .findFirst()
        .orElse(classes.getFirst());
  }

  /** Returns the context itself, or for a dynamic test, the context of its factory. */
  static ExtensionContext withClass(ExtensionContext context) {
    return path(context).stream()
        .filter(each -> each.getTestClass().isPresent())
        .findFirst()
        .orElseThrow();
  }
}
