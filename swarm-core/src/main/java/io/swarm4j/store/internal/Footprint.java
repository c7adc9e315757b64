package io.swarm4j.store.internal;

import io.swarm4j.model.Payload;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap usage of stored objects. The encoded size is not a good measure, because many
 * short strings take ten times their encoded size. A part that occurs twice is counted twice, as it
 * is duplicated on a manager that has decoded it from the log.
 */
public final class Footprint {
  /** Estimated heap bytes of a task without an error or result, including its index entries. */
  public static final int TASK_BYTES = 640;

  private static final int OBJECT = 16;
  private static final int FIELD = 4;
  private static final int STRING = 44;
  private static final int MAP_ENTRY = 48;

  /**
   * Limits the cost of estimating the heap size of a change. The estimate skips list elements that
   * the old and the new version of an object share, and searches at most this many elements of a
   * list to find a shared element.
   */
  private static final int MAX_COMPARED = 128;

  /**
   * The reference fields of each record class. Fields are used instead of accessors, because the
   * JVM would generate a class for each reflectively called accessor.
   */
  private static final ClassValue<Field[]> FIELDS =
      new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
          return Arrays.stream(type.getDeclaredFields())
              .filter(field -> !Modifier.isStatic(field.getModifiers()))
              .filter(field -> !field.getType().isPrimitive() && field.trySetAccessible())
              .toArray(Field[]::new);
        }
      };

  private Footprint() {}

  /**
   * Returns the estimated heap size of an object in bytes. The estimate is the same on every
   * manager.
   */
  public static long of(@Nullable StoreObject object) {
    return beyond(object, null);
  }

  /** Returns the estimated size in bytes of a spec, or of a collection or map of such values. */
  public static long ofValue(Object value) {
    return walk(value, null);
  }

  /**
   * Returns the estimated heap bytes of {@code object} that are not shared with {@code other},
   * which is another version of the same object.
   */
  public static long beyond(@Nullable StoreObject object, @Nullable StoreObject other) {
    return object instanceof Task task
        ? TASK_BYTES + EntrySize.ofContent(task.status())
        : walk(object, other);
  }

  @SuppressWarnings("ReferenceEquality") // Only identical instances share memory.
  private static long walk(@Nullable Object value, @Nullable Object other) {
    if (value == null || value == other || value instanceof Enum<?>) {
      return 0;
    } else if (value instanceof String text) {
      return text.isEmpty() ? 0 : STRING + text.length();
    } else if (value instanceof Payload payload) {
      return 2L * OBJECT + payload.size();
    } else if (value instanceof Record record) {
      return ofRecord(record, record.getClass().isInstance(other) ? other : null);
    } else if (value instanceof Collection<?> all) {
      return ofElements(all, other instanceof List<?> list ? list : List.of());
    } else if (value instanceof Map<?, ?> map) {
      long bytes = 0;
      Map<?, ?> others = other instanceof Map<?, ?> known ? known : Map.of();
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        bytes += MAP_ENTRY + walk(entry.getKey(), null);
        bytes += walk(entry.getValue(), others.get(entry.getKey()));
      }
      return bytes;
    }
    return value instanceof byte[] bytes ? OBJECT + bytes.length : OBJECT;
  }

  private static long ofRecord(Record record, @Nullable Object other) {
    long bytes = OBJECT;
    try {
      for (Field field : FIELDS.get(record.getClass())) {
        bytes += FIELD + walk(field.get(record), other == null ? null : field.get(other));
      }
    } catch (IllegalAccessException impossible) {
      throw new IllegalStateException(
          "a record field cannot be read although it was made accessible", impossible);
    }
    return bytes;
  }

  private static long ofElements(Collection<?> all, List<?> others) {
    long bytes = 0;
    for (Object element : all) {
      bytes += FIELD + (isAmong(element, others) ? 0 : walk(element, null));
    }
    return bytes;
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isAmong(Object element, List<?> others) {
    for (int i = 0; i < Math.min(others.size(), MAX_COMPARED); i++) {
      if (others.get(i) == element) {
        return true;
      }
    }
    return false;
  }
}
