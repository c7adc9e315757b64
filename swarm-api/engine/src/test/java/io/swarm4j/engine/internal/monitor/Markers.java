package io.swarm4j.engine.internal.monitor;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Payload;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Plants unique marker strings in the text fields of records, and detects them in output. Tests use
 * the markers as secrets that must not leak.
 */
final class Markers {
  private static final int PART = 8;

  private static final Set<String> PATHS = Set.of("Http.path");

  private final Random random = new Random(1);
  private final Map<String, String> places = new ConcurrentHashMap<>();
  private final Set<String> planted = new HashSet<>();
  private final Set<String> exempt;

  /**
   * Creates markers for all text fields except the exempt ones.
   *
   * @param exempt the fields to skip, as {@code Type.field}, or as {@code Type} for all fields of a
   *     type
   */
  Markers(Set<String> exempt) {
    this.exempt = exempt;
  }

  /** Returns a new random marker, and remembers the place for which it was created. */
  String next(String place) {
    StringBuilder marker = new StringBuilder();
    random.ints(2 * PART, 'a', 'z' + 1).forEach(marker::appendCodePoint);
    places.put(marker.toString(), place);
    return marker.toString();
  }

  /** Returns all markers that have been created. */
  Set<String> all() {
    return Set.copyOf(places.keySet());
  }

  /**
   * Returns the places whose marker, or half of it, occurs in the text. Case and non-letters are
   * ignored, so that a reformatted marker is found too.
   */
  Set<String> foundIn(String text) {
    String letters = text.replace("\\u0000", "").toLowerCase(Locale.ROOT).replaceAll("[^a-z]+", "");
    Set<String> found = new TreeSet<>();
    places.forEach((marker, place) -> {
      if (letters.contains(marker.substring(0, PART)) || letters.contains(marker.substring(PART))) {
        found.add(place);
      }
    });
    return found;
  }

  /**
   * Returns a copy of the record with a new marker in each text field, including the fields of
   * nested records.
   */
  @SuppressWarnings("unchecked")
  <T extends Record> T plant(T record) {
    try {
      RecordComponent[] fields = record.getClass().getRecordComponents();
      Constructor<?> constructor =
          record
              .getClass()
              .getDeclaredConstructor(
                  Arrays.stream(fields).map(RecordComponent::getType).toArray(Class<?>[]::new));
      Object[] values = new Object[fields.length];
      for (int i = 0; i < fields.length; i++) {
        values[i] = planted(fields[i], fields[i].getAccessor().invoke(record));
      }
      return (T) constructor.newInstance(values);
    } catch (InvocationTargetException refused) {
      if (refused.getCause() instanceof InvalidSpecException invalid) {
        throw new AssertionError(
            "a field takes no free text; exempt it: " + invalid.getMessage(), invalid);
      }
      throw new AssertionError(refused);
    } catch (ReflectiveOperationException inaccessible) {
      throw new LinkageError(inaccessible.getMessage(), inaccessible);
    }
  }

  private Object planted(RecordComponent field, Object value) {
    String place = place(field);
    if (isExempt(field)) {
      return value;
    } else if (isText(field.getGenericType())) {
      planted.add(place);
      Class<?> type = field.getType();
      String marker = (PATHS.contains(place) ? "/" : "") + next(place);
      return type == Payload.class
          ? Payload.of(marker)
          : type == List.class
              ? List.of(marker)
              : type == Set.class
                  ? Set.of(marker)
                  : type == Map.class ? Map.of(field.getName(), marker) : marker;
    } else if (value instanceof Record nested) {
      return plant(nested);
    } else if (value instanceof List<?> list) {
      return list.stream()
          .map(each -> each instanceof Record nested ? plant(nested) : each)
          .toList();
    }
    return value;
  }

  /** Returns the text fields that are reachable from a type and have not received a marker yet. */
  List<String> missedIn(Type type) {
    List<String> missed = new ArrayList<>();
    if (type instanceof ParameterizedType generic) {
      Arrays.stream(generic.getActualTypeArguments())
          .forEach(each -> missed.addAll(missedIn(each)));
    } else if (type instanceof Class<?> sealed && sealed.isSealed() && !sealed.isEnum()) {
      Arrays.stream(sealed.getPermittedSubclasses()).forEach(each -> missed.addAll(missedIn(each)));
    } else if (type instanceof Class<?> record && record.isRecord()) {
      for (RecordComponent field : record.getRecordComponents()) {
        if (isExempt(field) || planted.contains(place(field))) {
          continue;
        }
        missed.addAll(
            isText(field.getGenericType())
                ? List.of(place(field))
                : missedIn(field.getGenericType()));
      }
    }
    return missed;
  }

  private boolean isExempt(RecordComponent field) {
    return exempt.contains(place(field))
        || exempt.contains(field.getDeclaringRecord().getSimpleName());
  }

  private static String place(RecordComponent field) {
    return field.getDeclaringRecord().getSimpleName() + "." + field.getName();
  }

  private static boolean isText(Type type) {
    return type instanceof ParameterizedType generic
        ? Arrays.stream(generic.getActualTypeArguments()).allMatch(String.class::equals)
        : type == String.class || type == Payload.class;
  }
}
