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
 * An allow-list for the components of spec records. A spec is rejected if it sets a component that
 * has no rule.
 *
 * @param <C> the type of the context that rules receive in addition to the value
 */
final class FieldRules<C> {
  /** The spec types to which this allow-list of fields applies. */
  static final List<Class<?>> SPECS =
      List.of(
          ServiceSpec.class, NetworkSpec.class, SecretSpec.class, ConfigSpec.class, ExecSpec.class);

  /** Record types that are checked as a single value, without descending into their components. */
  private static final Set<Class<?>> VALUES = Set.of(Payload.class, Ip.class, Subnet.class);

  private final Map<String, Rule<C>> rules = new HashMap<>();
  private final Rule<C> undecided = new Rule<>((_, _) -> false, _ -> "no value");

  private record Rule<C>(BiPredicate<C, Object> allows, Function<C, String> accepted) {}

  /** Receives each value that a rule rejects. */
  interface Refusals {
    void refuse(String path, Object value, String accepted);
  }

  /**
   * Allows any value for the space-separated {@code components} of a record type. Records nested in
   * these components are still checked against their own rules.
   */
  FieldRules<C> allow(Class<?> type, String components) {
    return when(type, components, Object.class, _ -> true, "");
  }

  /**
   * Adds a rule that forbids setting some fields of a Java record type.
   *
   * @param components the names of the fields, separated by spaces
   * @param accepted the text with which the error describes what is allowed
   */
  FieldRules<C> forbid(Class<?> type, String components, String accepted) {
    return when(type, components, Object.class, _ -> false, accepted);
  }

  /**
   * Adds a rule that allows the given components of a record type to have only values that match a
   * predicate. If a component is a collection or a map, the predicate is applied to each element or
   * entry.
   *
   * @param components the names of the record components, separated by spaces
   */
  <V> FieldRules<C> when(
      Class<?> type, String components, Class<V> kind, Predicate<V> allows, String accepted) {
    return given(type, components, kind, (_, value) -> allows.test(value), _ -> accepted);
  }

  /**
   * Adds a rule like {@link #when}, but one that depends on the context of the check. {@code
   * allows} receives the context and a value, and decides whether the value is allowed. {@code
   * accepted} receives the context, and returns a description of the allowed values.
   */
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

  /**
   * Returns the names of all spec fields for which the allow-list has a rule, in the format of
   * {@link #key}.
   */
  Set<String> decided() {
    return rules.keySet();
  }

  static String key(RecordComponent field) {
    return field.getDeclaringRecord().getName() + "." + field.getName();
  }

  /**
   * Checks every component that is set in a spec, and reports the rejected values to {@code
   * refusals}.
   *
   * @param opened the paths of fields that are exempt from the check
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
     * Checks the components of a record against the allow-list. Components that are null, zero or
     * false are skipped.
     *
     * @param place the record's position in the spec, as error messages show it. It includes list
     *     indexes
     * @param path the record's position in the form that is used to look up fields that are exempt
     *     from the check. It begins with the spec's type name and has no list indexes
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

  /**
   * Returns the values of a record's components, omitting those that are null, zero, false or
   * empty.
   */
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

  /**
   * Returns every field of the spec types, keyed by its path without list indexes. Fields of
   * different subtypes of a sealed interface can share a path.
   */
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
        paths.computeIfAbsent(own, _ -> new ArrayList<>()).add(field);
        collect(field.getGenericType(), own, paths);
      }
    }
  }
}
