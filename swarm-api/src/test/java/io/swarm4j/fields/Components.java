package io.swarm4j.fields;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Subnet;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the record components of specs by reflection. A component is identified by a key such as
 * {@code ContainerSpec.user}.
 */
final class Components {
  /** Records that stand for a single value, whose components are not settings of their own. */
  private static final Set<Class<?>> VALUES = Set.of(Ip.class, Payload.class, Subnet.class);

  private Components() {}

  /**
   * One place at which a component occurs in a spec.
   *
   * @param replace returns a copy of the whole spec with another value at this place
   */
  record Place(RecordComponent component, Object value, Function<Object, Record> replace) {

    String key() {
      return Components.key(component);
    }

    /** Checks whether the value differs from the one that the component has if it is left out. */
    boolean isSet() {
      Object empty = empty(component.getType());
      if (value == null
          || value.equals(empty)
          || value.equals("")
          || (value instanceof Collection<?> many && many.isEmpty())
          || (value instanceof Map<?, ?> map && map.isEmpty())) {
        return false;
      }
      try {
        return !replace.apply(value).equals(replace.apply(empty));
      } catch (RuntimeException required) {
        return true;
      }
    }
  }

  static String key(RecordComponent component) {
    return component.getDeclaringRecord().getSimpleName() + "." + component.getName();
  }

  private static Object empty(Class<?> type) {
    return Array.get(Array.newInstance(type, 1), 0);
  }

  /** Returns all components that are reachable from the types, by key. */
  static Map<String, RecordComponent> below(Type... roots) {
    Map<String, RecordComponent> found = new TreeMap<>();
    Stream.of(roots).forEach(root -> collect(root, found));
    return found;
  }

  private static void collect(Type type, Map<String, RecordComponent> found) {
    if (type instanceof ParameterizedType container) {
      Stream.of(container.getActualTypeArguments()).forEach(each -> collect(each, found));
    } else if (type instanceof Class<?> sealed && sealed.isSealed() && !sealed.isEnum()) {
      Stream.of(sealed.getPermittedSubclasses()).forEach(each -> collect(each, found));
    } else if (type instanceof Class<?> record && record.isRecord() && !VALUES.contains(record)) {
      for (RecordComponent component : record.getRecordComponents()) {
        if (found.put(key(component), component) == null) {
          collect(component.getGenericType(), found);
        }
      }
    }
  }

  /** Returns every place of every component in the spec. */
  static List<Place> in(Record spec) {
    List<Place> places = new ArrayList<>();
    walk(spec, Record.class::cast, places);
    return places;
  }

  private static void walk(Object value, Function<Object, Record> replace, List<Place> places) {
    if (value instanceof List<?> list) {
      for (int i = 0; i < list.size(); i++) {
        int index = i;
        Function<Object, Record> replaceElement =
            element -> {
              List<Object> copy = new ArrayList<>(list);
              copy.set(index, element);
              return replace.apply(copy);
            };
        walk(list.get(i), replaceElement, places);
      }
    } else if (value instanceof Record record && !VALUES.contains(record.getClass())) {
      for (RecordComponent component : record.getClass().getRecordComponents()) {
        Place place =
            new Place(
                component,
                read(record, component),
                other -> replace.apply(with(record, component, other)));
        places.add(place);
        walk(place.value(), place.replace(), places);
      }
    }
  }

  private static Object read(Record record, RecordComponent component) {
    try {
      return component.getAccessor().invoke(record);
    } catch (ReflectiveOperationException unreadable) {
      throw new LinkageError(key(component), unreadable);
    }
  }

  /** Copies a record, and throws {@link IllegalArgumentException} if it rejects the new value. */
  private static Object with(Record record, RecordComponent changed, Object value) {
    RecordComponent[] all = record.getClass().getRecordComponents();
    try {
      return record
          .getClass()
          .getConstructor(Stream.of(all).map(RecordComponent::getType).toArray(Class<?>[]::new))
          .newInstance(
              Stream.of(all)
                  .map(
                      each -> each.getName().equals(changed.getName()) ? value : read(record, each))
                  .toArray());
    } catch (InvocationTargetException rejected) {
      throw new IllegalArgumentException(rejected.getCause());
    } catch (ReflectiveOperationException unusable) {
      throw new LinkageError(key(changed), unusable);
    }
  }
}
