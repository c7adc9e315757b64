package io.swarm4j.compose;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Looks into YAML, and makes changed copies of it. What has another shape than expected is left as
 * it is, for the readers to report.
 */
final class Tree {
  private Tree() {}

  /** The entries of a mapping; none of anything else. */
  static Map<String, Yaml> entries(@Nullable Yaml node) {
    Map<String, Yaml> entries = new LinkedHashMap<>();
    if (node instanceof Yaml.Mapping mapping) {
      mapping.forEach((key, entry) -> entries.put(key, entry.value()));
    }
    return entries;
  }

  /** The items of a list, or anything else as a list of one. */
  static List<Yaml> items(@Nullable Yaml node) {
    if (node instanceof Yaml.Sequence sequence) {
      return sequence.items();
    }
    return node == null || isNull(node) ? List.of() : List.of(node);
  }

  /** What stands under a path of keys. */
  static @Nullable Yaml get(@Nullable Yaml node, String... path) {
    Yaml found = node;
    for (String key : path) {
      Yaml.Entry entry = found instanceof Yaml.Mapping mapping ? mapping.entries().get(key) : null;
      found = entry == null || entry.below() == Yaml.Below.REMOVED ? null : entry.value();
    }
    return found;
  }

  /** The text under a path of keys as it is written; empty if there is none. */
  static String text(@Nullable Yaml node, String... path) {
    return get(node, path) instanceof Yaml.Scalar scalar && !scalar.isNull() ? scalar.text() : "";
  }

  /** The same with a value under a path of keys. */
  static Yaml with(Yaml node, Yaml value, String... path) {
    if (path.length == 0) {
      return value;
    }
    Yaml present = isNull(node) ? mapping(node.mark()) : node;
    if (!(present instanceof Yaml.Mapping mapping)) {
      return node;
    }
    Map<String, Yaml.Entry> entries = new LinkedHashMap<>(mapping.entries());
    Yaml.Entry former = entries.get(path[0]);
    Yaml inner = former == null ? mapping(value.mark()) : former.value();
    String[] rest = List.of(path).subList(1, path.length).toArray(String[]::new);
    entries.put(
        path[0],
        new Yaml.Entry(former == null ? value.mark() : former.mark(), with(inner, value, rest)));
    return new Yaml.Mapping(mapping.mark(), entries, mapping.weight());
  }

  /** The same, unless something stands there already. */
  static Yaml withDefault(Yaml node, Yaml value, String... path) {
    return get(node, path) == null ? with(node, value, path) : node;
  }

  static Yaml without(Yaml node, String... keys) {
    if (!(node instanceof Yaml.Mapping mapping)) {
      return node;
    }
    Map<String, Yaml.Entry> entries = new LinkedHashMap<>(mapping.entries());
    entries.keySet().removeAll(List.of(keys));
    return new Yaml.Mapping(mapping.mark(), entries, mapping.weight());
  }

  /** The same with each entry of the mapping under a key changed; null takes an entry away. */
  static Yaml withEach(Yaml node, String key, BiFunction<String, Yaml, @Nullable Yaml> change) {
    if (!(get(node, key) instanceof Yaml.Mapping section)) {
      return node;
    }
    Map<String, Yaml.Entry> entries = new LinkedHashMap<>();
    section.forEach(
        (name, entry) -> {
          Yaml changed = change.apply(name, entry.value());
          if (changed != null) {
            entries.put(name, new Yaml.Entry(entry.mark(), changed));
          }
        });
    return with(node, new Yaml.Mapping(section.mark(), entries, section.weight()), key);
  }

  /** A list of names as a mapping from them to nothing; anything else as it is. */
  static Yaml byName(Yaml node) {
    if (!(node instanceof Yaml.Sequence names)) {
      return node;
    }
    Yaml mapping = mapping(node.mark());
    for (Yaml name : names.items()) {
      mapping = with(mapping, new Yaml.Scalar(name.mark(), "", true), text(name));
    }
    return mapping;
  }

  static Yaml mapping(Mark mark) {
    return new Yaml.Mapping(mark, Map.of(), 1);
  }

  static Yaml sequence(Mark mark, List<? extends Yaml> items) {
    return new Yaml.Sequence(mark, new ArrayList<>(items), 1);
  }

  static Yaml scalar(Mark mark, String text) {
    return new Yaml.Scalar(mark, text, false);
  }

  private static boolean isNull(Yaml node) {
    return node instanceof Yaml.Scalar scalar && scalar.isNull();
  }
}
