package io.swarm4j.model.internal;

import io.swarm4j.model.FieldChange;
import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Subnet;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Formats records, and the differences between two records, as text. Values that {@link Disclosure}
 * does not allow are hidden, unless a method states otherwise.
 */
public final class RecordText {

  private static final ClassValue<List<RecordComponent>> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> type) {
          return List.of(type.getRecordComponents());
        }
      };

  private static final RecordText SHOWN = new RecordText(Disclosure::shows);
  private static final RecordText WHOLE = new RecordText(_ -> true);

  private final Predicate<RecordComponent> shows;

  private RecordText(Predicate<RecordComponent> shows) {
    this.shows = shows;
  }

  /** Formats a record like its default {@code toString}, but hides sensitive values. */
  public static String of(Record value) {

    return Printable.line(SHOWN.components(value));
  }

  /**
   * Returns the fields in which two records differ, with sensitive values replaced by {@link
   * Disclosure#HIDDEN}.
   */
  public static List<FieldChange> shownChanges(Record before, Record after) {
    return SHOWN.changes(before, after);
  }

  /**
   * Returns the fields in which two records differ, without hiding sensitive values. The result is
   * meant only for the author of the change.
   */
  public static List<FieldChange> allChanges(Record before, Record after) {
    return WHOLE.changes(before, after);
  }

  private List<FieldChange> changes(Record before, Record after) {
    List<FieldChange> changes = new ArrayList<>();
    compare("", before, after, false, changes);
    return List.copyOf(changes);
  }

  private void compare(
      String path,
      @Nullable Object before,
      @Nullable Object after,
      boolean shown,
      List<FieldChange> changes) {
    if (Objects.equals(before, after)) {
      return;
    }
    if (before instanceof Record one
        && after instanceof Record other
        && comparesByComponent(one, other)) {
      for (RecordComponent field : fields(one)) {
        String below = below(path, field.getName());
        compare(below, get(one, field), get(other, field), shows.test(field), changes);
      }
    } else if (before instanceof Map<?, ?> one && after instanceof Map<?, ?> other) {
      Set<Object> keys = new LinkedHashSet<>(one.keySet());
      keys.addAll(other.keySet());
      keys.forEach(key -> compare(below(path, key), one.get(key), other.get(key), shown, changes));
    } else if (before instanceof List<?> one && after instanceof List<?> other) {
      for (int i = 0; i < Math.max(one.size(), other.size()); i++) {
        compare(path + "[" + i + "]", at(one, i), at(other, i), shown, changes);
      }
    } else {
      changes.add(
          new FieldChange(
              path,
              before == null ? null : text(before, shown),
              after == null ? null : text(after, shown)));
    }
  }

  /**
   * Returns whether two records should be compared component by component. Records of different
   * types, such as two variants of a sealed type, and records with a single component are compared
   * as whole values.
   */
  private static boolean comparesByComponent(Record one, Record other) {
    return one.getClass() == other.getClass() && fields(one).size() > 1;
  }

  private String text(@Nullable Object value, boolean shown) {
    if (value == null || isPlain(value)) {
      return String.valueOf(value);
    } else if (value instanceof Record nested && !(value instanceof Payload)) {
      // If nothing must be hidden, prefer the record's own toString, which is shorter for types
      // such as Constraint.
      return hasHiddenText(nested, false) ? components(nested) : nested.toString();
    } else if (value instanceof Map<?, ?> map) {
      StringJoiner entries = new StringJoiner(", ", "{", "}");
      map.forEach((key, each) -> entries.add(key + "=" + text(each, shown)));
      return entries.toString();
    } else if (value instanceof Collection<?> collection) {
      StringJoiner elements = new StringJoiner(", ", "[", "]");
      collection.forEach(each -> elements.add(text(each, shown)));
      return elements.toString();
    }
    return shown ? value.toString() : Disclosure.HIDDEN;
  }

  private String components(Record value) {
    StringJoiner text = new StringJoiner(", ", value.getClass().getSimpleName() + "[", "]");
    for (RecordComponent field : fields(value)) {
      Object each = get(value, field);
      // A payload is safe to print, because its toString shows only its size.
      text.add(field.getName() + "=" + text(each, each instanceof Payload || shows.test(field)));
    }
    return text.toString();
  }

  private static boolean hasHiddenText(@Nullable Object value, boolean shown) {
    if (value == null || isPlain(value)) {
      return false;
    } else if (value instanceof Record nested) {
      return fields(nested).stream()
          .anyMatch(field -> hasHiddenText(get(nested, field), Disclosure.shows(field)));
    } else if (value instanceof Map<?, ?> map) {
      return hasHiddenText(map.values(), shown);
    } else if (value instanceof Collection<?> collection) {
      return collection.stream().anyMatch(each -> hasHiddenText(each, shown));
    }
    return !shown;
  }

  /**
   * Returns whether the value has a type that cannot hold free text, such as a number, enum
   * constant or id, and is therefore always safe to show.
   */
  static boolean isPlain(Object value) {
    return value instanceof Number
        || value instanceof Boolean
        || value instanceof Enum
        || value instanceof Temporal
        || value instanceof TemporalAmount
        || value instanceof Id
        || value instanceof Ip
        || value instanceof Subnet;
  }

  static List<RecordComponent> fields(Record value) {
    return COMPONENTS.get(value.getClass());
  }

  static @Nullable Object get(Record from, RecordComponent field) {
    try {
      return field.getAccessor().invoke(from);
    } catch (IllegalAccessException | InvocationTargetException inaccessible) {
      throw new IllegalStateException(field + " cannot be read", inaccessible);
    }
  }

  private static @Nullable Object at(List<?> list, int index) {
    return index < list.size() ? list.get(index) : null;
  }

  static String below(String path, Object part) {
    return path.isEmpty() ? part.toString() : path + "." + part;
  }
}
