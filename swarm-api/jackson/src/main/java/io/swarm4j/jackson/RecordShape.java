package io.swarm4j.jackson;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a record class is represented in JSON.
 *
 * @param typeName the value of the {@code type} field if the record implements a sealed interface,
 *     or null otherwise
 */
record RecordShape(
    List<RecordComponent> components, Constructor<?> constructor, @Nullable String typeName) {

  /** The fields that hold keys or credentials and are never written to JSON, by record class. */
  private static final Map<Class<?>, Set<String>> CONFIDENTIAL_FIELDS =
      Map.of(
          Cluster.class, Set.of("authority", "unlockKey", "overlayKeys"),
          ServiceSpec.class, Set.of("registryLogin"));

  private static final ClassValue<RecordShape> SHAPES =
      new ClassValue<>() {
        @Override
        protected RecordShape computeValue(Class<?> type) {
          return make(type);
        }
      };

  static RecordShape of(Class<?> type) {
    return SHAPES.get(type);
  }

  private static RecordShape make(Class<?> type) {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] parameters =
        Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    boolean oneOfSeveral = Arrays.stream(type.getInterfaces()).anyMatch(Class::isSealed);
    try {
      return new RecordShape(
          List.of(components),
          type.getConstructor(parameters),
          oneOfSeveral ? type.getSimpleName() : null);
    } catch (NoSuchMethodException hidden) {
      throw new SwarmException(
          type.getName()
              + " cannot be converted to or from JSON, because it is not part of the public API",
          hidden);
    }
  }

  boolean isConfidential(RecordComponent component) {
    return CONFIDENTIAL_FIELDS
        .getOrDefault(component.getDeclaringRecord(), Set.of())
        .contains(component.getName());
  }

  static @Nullable Object get(RecordComponent component, Object owner) {
    try {
      return component.getAccessor().invoke(owner);
    } catch (IllegalAccessException | InvocationTargetException impossible) {
      throw new SwarmException("cannot read " + component, impossible);
    }
  }

  /**
   * Creates a record from its component values. An unchecked exception from the record's
   * constructor is rethrown unchanged.
   */
  Object make(@Nullable Object[] values) {
    try {
      return constructor.newInstance(values);
    } catch (InvocationTargetException refused) {
      if (refused.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new SwarmException("cannot create an instance of " + constructor.getName(), refused);
    } catch (ReflectiveOperationException impossible) {
      throw new SwarmException("cannot create an instance of " + constructor.getName(), impossible);
    }
  }
}
