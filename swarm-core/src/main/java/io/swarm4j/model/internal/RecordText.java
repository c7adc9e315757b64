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

/** Writes records and their differences as text, with the values that {@link Disclosure} shows. */
public final class RecordText {

  private static final ClassValue<List<RecordComponent>> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> type) {
          return List.of(type.getRecordComponents());
        }
      };

  private static final RecordText SHOWN = new RecordText(Disclosure::shows);
  private static final RecordText WHOLE = new RecordText(field -> true);

  private final Predicate<RecordComponent> shows;

  private RecordText(Predicate<RecordComponent> shows) {
    this.shows = shows;
  }

  /** The usual text form of a record, without hidden values. */
  public static String of(Record value) {
    return SHOWN.components(value);
  }

  /** The fields in which two records differ, with {@link Disclosure#HIDDEN} for hidden values. */
  public static List<FieldChange> shownChanges(Record before, Record after) {
    return SHOWN.changes(before, after);
  }

  /** The same with all values, for the author of a change. */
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
    if (before instanceof Record one && after instanceof Record other && areAlike(one, other)) {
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

  /** Variants of a sealed type are values as a whole, and so are records of a single field. */
  private static boolean areAlike(Record one, Record other) {
    return one.getClass() == other.getClass() && fields(one).size() > 1;
  }

  private String text(@Nullable Object value, boolean shown) {
    if (value == null || isPlain(value)) {
      return String.valueOf(value);
    } else if (value instanceof Record nested && !(value instanceof Payload)) {
      // A text form of its own, such as that of a constraint, says the same more briefly.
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
      // The text form of a payload is its size.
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

  /** Whether a value is of a type that cannot hold text. */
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
