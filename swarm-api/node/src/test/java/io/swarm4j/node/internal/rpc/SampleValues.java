package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.Chance;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Generates random values of the types that the store's codec supports. */
final class SampleValues {
  private static final List<String> TEXTS = List.of("", "web", "10.0.0.7", "127.0.0.1:2377", "é");
  private static final int DEEPEST = 6;
  private static final int TRIES = 3;

  /** Fixed values for types whose validation would reject almost all random values. */
  private static final Map<Class<?>, Object> KNOWN =
      Map.of(
          ServiceSpec.class,
          ServiceSpec.of("web", "nginx"),
          NetworkSpec.class,
          NetworkSpecBuilder.builder().name("back").build(),
          ClusterSpec.class,
          ClusterSpec.DEFAULT,
          NodeDescription.class,
          NodeDescription.UNKNOWN);

  private final Chance chance;

  SampleValues(Chance chance) {
    this.chance = chance;
  }

  /**
   * Returns a random value of the type, or null if no attempt passed the constructor's validation.
   */
  @Nullable Object of(Class<?> type) {
    return value(type, 0);
  }

  private @Nullable Object value(Type type, int depth) {
    if (type instanceof WildcardType wildcard) {
      return value(wildcard.getUpperBounds()[0], depth);
    }
    if (type instanceof ParameterizedType container) {
      Object element = value(container.getActualTypeArguments()[0], depth);
      if (container.getRawType() == Map.class) {
        Object value = value(container.getActualTypeArguments()[1], depth);
        return element == null || value == null ? Map.of() : Map.of(element, value);
      }
      boolean empty = element == null || chance.nextInt(3) == 0;
      return container.getRawType() == Set.class
          ? empty ? Set.of() : Set.of(element)
          : empty ? List.of() : List.of(element);
    }
    Class<?> raw = (Class<?>) type;
    Object known = KNOWN.get(raw);
    if (known != null) {
      return known;
    }
    if (raw.isEnum()) {
      return any(raw.getEnumConstants());
    } else if (raw.isSealed()) {
      return value((Class<?>) any(raw.getPermittedSubclasses()), depth);
    }
    return raw.isRecord() ? record(raw, depth) : scalar(raw);
  }

  private Object any(Object[] choice) {
    return choice[chance.nextInt(choice.length)];
  }

  private Object scalar(Class<?> type) {
    int number = chance.nextInt(5);
    if (type == String.class) {
      return TEXTS.get(number);
    } else if (type == boolean.class || type == Boolean.class) {
      return number > 2;
    } else if (type == int.class || type == Integer.class) {
      return number;
    } else if (type == long.class || type == Long.class) {
      return (long) number;
    } else if (type == double.class || type == Double.class) {
      return number / 2.0;
    } else if (type == byte[].class) {
      return new byte[number];
    } else if (type == Instant.class) {
      return Instant.ofEpochSecond(number);
    } else if (type == Duration.class) {
      return Duration.ofSeconds(number);
    }
    throw new AssertionError(type + " is new to the store's encoding");
  }

  /**
   * Creates a record from random components. It tries several times, because constructors reject
   * some combinations.
   */
  private @Nullable Object record(Class<?> type, int depth) {
    if (depth > DEEPEST) {
      return null;
    }
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types =
        Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    try {
      Constructor<?> constructor = type.getDeclaredConstructor(types);
      constructor.setAccessible(true);
      for (int i = 0; i < TRIES; i++) {
        Object[] values = new Object[components.length];
        for (int j = 0; j < values.length; j++) {
          values[j] = value(components[j].getGenericType(), depth + 1);
        }
        try {
          return constructor.newInstance(values);
        } catch (InvocationTargetException refused) {
          if (refused.getCause() instanceof Error error) {
            throw error;
          }
        }
      }
      return null;
    } catch (ReflectiveOperationException impossible) {
      throw new LinkageError(impossible.getMessage(), impossible);
    }
  }
}
