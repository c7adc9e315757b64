package io.swarm4j.internal.admission;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Payload;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An allow-list over the components of spec records. A component without a rule must not be set.
 *
 * @param <C> what rules know beside the value
 */
final class FieldRules<C> {
  /** The specs that are judged. */
  static final List<Class<?>> SPECS =
      List.of(
          ServiceSpec.class, NetworkSpec.class, SecretSpec.class, ConfigSpec.class, ExecSpec.class);

  /** Records that are judged as a whole. */
  private static final Set<Class<?>> VALUES = Set.of(Payload.class, Ip.class, Subnet.class);

  private final Map<String, Rule<C>> rules = new HashMap<>();
  private final Rule<C> undecided = new Rule<>((context, value) -> false, context -> "no value");

  private record Rule<C>(BiPredicate<C, Object> allows, Function<C, String> accepted) {}

  /** Hears of a value that is not allowed. */
  interface Refusals {
    void refuse(String path, Object value, String accepted);
  }

  /** Allows any value in some components; records within them have rules of their own. */
  FieldRules<C> open(Class<?> type, String components) {
    return when(type, components, Object.class, value -> true, "");
  }

  /** Allows no value. */
  FieldRules<C> closed(Class<?> type, String components, String accepted) {
    return when(type, components, Object.class, value -> false, accepted);
  }

  /** Allows some values; of a collection each element is judged, of a map each entry. */
  <V> FieldRules<C> when(
      Class<?> type, String components, Class<V> kind, Predicate<V> allows, String accepted) {
    return given(type, components, kind, (context, value) -> allows.test(value), any -> accepted);
  }

  /** The same for a rule that needs the context. */
  <V> FieldRules<C> given(
      Class<?> type,
      String components,
      Class<V> kind,
      BiPredicate<C, V> allows,
      Function<C, String> accepted) {
    Rule<C> rule = new Rule<>((context, value) -> allows.test(context, kind.cast(value)), accepted);
    List.of(components.split(" ")).forEach(name -> rules.put(type.getName() + "." + name, rule));
    return this;
  }

  /** The components that have a rule, as {@link #key} names them. */
  Set<String> decided() {
    return rules.keySet();
  }

  static String key(RecordComponent field) {
    return field.getDeclaringRecord().getName() + "." + field.getName();
  }

  /**
   * Judges all that is set in a spec.
   *
   * @param opened paths that are not judged
   */
  void check(C context, Record spec, Set<String> opened, Refusals refusals) {
    new Walk(context, opened, refusals).record(spec, "", spec.getClass().getSimpleName());
  }

  private final class Walk {
    private final C context;
    private final Set<String> opened;
    private final Refusals refusals;

    Walk(C context, Set<String> opened, Refusals refusals) {
      this.context = context;
      this.opened = opened;
      this.refusals = refusals;
    }

    /**
     * @param place the path within the spec, with indexes
     * @param path the same from the spec's type on, without indexes
     */
    void record(Record record, String place, String path) {
      for (RecordComponent field : record.getClass().getRecordComponents()) {
        String at = (place.isEmpty() ? "" : place + ".") + field.getName();
        String own = path + "." + field.getName();
        Object value = opened.contains(own) ? null : read(field, record);
        if (value instanceof Collection<?> elements) {
          int index = 0;
          for (Object element : elements) {
            value(field, element, at + "[" + index++ + "]", own);
          }
        } else if (value instanceof Map<?, ?> map) {
          map.entrySet().forEach(entry -> value(field, entry, at, own));
        } else if (value != null && !(field.getType().isPrimitive() && isZero(value))) {
          value(field, value, at, own);
        }
      }
    }

    private void value(RecordComponent field, Object value, String place, String path) {
      Rule<C> rule = rules.getOrDefault(key(field), undecided);
      if (!rule.allows.test(context, value)) {
        refusals.refuse(place, value, rule.accepted.apply(context));
      } else if (value instanceof Record inner && !VALUES.contains(inner.getClass())) {
        record(inner, place, path);
      }
    }
  }

  /** The components of a record that are set. */
  static Stream<Object> values(Record record) {
    return Stream.of(record.getClass().getRecordComponents())
        .flatMap(field -> Stream.ofNullable(read(field, record)))
        .filter(value -> !isZero(value) && !value.equals(Map.of()) && !value.equals(List.of()));
  }

  private static boolean isZero(Object value) {
    return value.equals(false) || (value instanceof Number number && number.doubleValue() == 0);
  }

  private static @Nullable Object read(RecordComponent field, Record record) {
    try {
      return field.getAccessor().invoke(record);
    } catch (ReflectiveOperationException failed) {
      throw new IllegalStateException("cannot read " + key(field), failed);
    }
  }

  /** Every field of the specs, by its path without indexes; variants share one path. */
  static Map<String, List<RecordComponent>> paths() {
    Map<String, List<RecordComponent>> paths = new TreeMap<>();
    SPECS.forEach(spec -> collect(spec, spec.getSimpleName(), paths));
    return paths;
  }

  private static void collect(Type type, String path, Map<String, List<RecordComponent>> paths) {
    if (type instanceof ParameterizedType generic) {
      List.of(generic.getActualTypeArguments()).forEach(each -> collect(each, path, paths));
    } else if (type instanceof Class<?> variants && variants.isSealed()) {
      List.of(variants.getPermittedSubclasses()).forEach(each -> collect(each, path, paths));
    } else if (type instanceof Class<?> record && record.isRecord() && !VALUES.contains(record)) {
      for (RecordComponent field : record.getRecordComponents()) {
        String own = path + "." + field.getName();
        paths.computeIfAbsent(own, first -> new ArrayList<>()).add(field);
        collect(field.getGenericType(), own, paths);
      }
    }
  }
}
