package io.swarm4j.compose;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Helpers that query YAML nodes and create modified copies of them. A node of an unexpected type is
 * left unchanged, so that the readers can report it later.
 */
final class Tree {
  private Tree() {}

  /** Returns the entries of a mapping, or an empty map if the node is not a mapping. */
  static Map<String, Yaml> entries(@Nullable Yaml node) {
    Map<String, Yaml> entries = new LinkedHashMap<>();
    if (node instanceof Yaml.Mapping mapping) {
      mapping.forEach((key, entry) -> entries.put(key, entry.value()));
    }
    return entries;
  }

  /**
   * Returns the items of a list. Any other node is returned as a list of one item, and an absent or
   * null node as an empty list.
   */
  static List<Yaml> items(@Nullable Yaml node) {
    if (node instanceof Yaml.Sequence sequence) {
      return sequence.items();
    }
    return node == null || isNull(node) ? List.of() : List.of(node);
  }

  /** Returns the node at the given path of keys, or null if there is none. */
  static @Nullable Yaml get(@Nullable Yaml node, String... path) {
    Yaml found = node;
    for (String key : path) {
      Yaml.Entry entry = found instanceof Yaml.Mapping mapping ? mapping.entries().get(key) : null;
      found = entry == null || entry.below() == Yaml.Below.REMOVED ? null : entry.value();
    }
    return found;
  }

  /**
   * Returns the scalar at the given path of keys without substituting variables, or an empty string
   * if there is no such scalar.
   */
  static String text(@Nullable Yaml node, String... path) {
    return get(node, path) instanceof Yaml.Scalar scalar && !scalar.isNull() ? scalar.text() : "";
  }

  /**
   * Returns a copy of {@code node} with {@code value} at the given path of keys. Missing mappings
   * along the path are created.
   */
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

  /**
   * Returns a copy of {@code node} with {@code value} at the given path of keys, or the node itself
   * if that path exists already.
   */
  static Yaml withDefault(Yaml node, Yaml value, String... path) {
    return get(node, path) == null ? with(node, value, path) : node;
  }

  /**
   * Returns a copy of {@code node} with a label among those at the given path, which may be a list
   * or a mapping. No variables are replaced in the value.
   */
  static Yaml withLabel(Yaml node, String name, String value, String... path) {
    String literal = value.replace("$", "$$");
    Yaml labels = Objects.requireNonNullElse(get(node, path), mapping(node.mark()));
    if (labels instanceof Yaml.Sequence list) {
      List<Yaml> items = new ArrayList<>(list.items());
      items.add(scalar(node.mark(), name + "=" + literal));
      return with(node, sequence(list.mark(), items), path);
    }
    return with(node, with(labels, scalar(node.mark(), literal), name), path);
  }

  static Yaml without(Yaml node, String... keys) {
    if (!(node instanceof Yaml.Mapping mapping)) {
      return node;
    }
    Map<String, Yaml.Entry> entries = new LinkedHashMap<>(mapping.entries());
    entries.keySet().removeAll(List.of(keys));
    return new Yaml.Mapping(mapping.mark(), entries, mapping.weight());
  }

  /**
   * Returns a copy of {@code node} in which {@code change} has been applied to each entry of the
   * mapping under {@code key}. An entry is removed if {@code change} returns null.
   */
  static Yaml withEach(Yaml node, String key, BiFunction<String, Yaml, @Nullable Yaml> change) {
    if (!(get(node, key) instanceof Yaml.Mapping section)) {
      return node;
    }
    Map<String, Yaml.Entry> entries = new LinkedHashMap<>();
    section.forEach((name, entry) -> {
      Yaml changed = change.apply(name, entry.value());
      if (changed != null) {
        entries.put(name, new Yaml.Entry(entry.mark(), changed));
      }
    });
    return with(node, new Yaml.Mapping(section.mark(), entries, section.weight()), key);
  }

  /**
   * Converts a list of names to a mapping that has these names as keys and no values. Any other
   * node is returned unchanged.
   */
  static Yaml byName(Yaml node) {
    if (!(node instanceof Yaml.Sequence names)) {
      return node;
    }
    Map<String, Yaml.Entry> entries = new LinkedHashMap<>();
    for (Yaml name : names.items()) {
      entries.putIfAbsent(
          text(name), new Yaml.Entry(name.mark(), new Yaml.Scalar(name.mark(), "", true)));
    }
    return new Yaml.Mapping(node.mark(), entries, node.weight());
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
