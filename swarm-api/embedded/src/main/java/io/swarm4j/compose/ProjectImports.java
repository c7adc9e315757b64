package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the {@code include} and {@code extends} keys of a Compose file by merging in the files
 * and services that they refer to.
 */
final class ProjectImports {
  private static final int MAX_DEPTH = 16;

  private final Reading reading;
  private final YamlMerge merge;

  ProjectImports(Reading reading) {
    this.reading = reading;
    this.merge = new YamlMerge(reading::quietly);
  }

  /**
   * Returns a copy of the document in which all {@code include} and {@code extends} keys are
   * resolved and removed.
   */
  Yaml resolve(Yaml root) {
    return resolve(root, 0);
  }

  private Yaml resolve(Yaml root, int depth) {
    Yaml whole =
        Tree.withEach(
            Tree.without(root, "include"),
            "services",
            (name, service) -> extended(root, name, service, depth));
    for (Yaml item : Tree.items(Tree.get(root, "include"))) {
      Yaml included = Tree.mapping(item.mark());
      for (Yaml path : Tree.items(Objects.requireNonNullElse(Tree.get(item, "path"), item))) {
        Yaml file = load(new Value(reading, path, "include"), depth);
        included = file == null ? included : merge.merge(included, resolve(file, depth + 1));
      }
      whole = merge.merge(included, whole);
    }
    return whole;
  }

  private Yaml extended(Yaml root, String name, Yaml service, int depth) {
    Yaml key = Tree.get(service, "extends");
    if (key == null) {
      return service;
    }
    Value at = new Value(reading, key, "services." + name + ".extends");
    Yaml own = Tree.without(service, "extends");
    Yaml path = Tree.get(key, "file");
    Yaml file = path == null ? root : load(new Value(reading, path, at.under("file")), depth);
    if (file == null) {
      return own;
    }
    checkDepth(at, depth);
    String wanted = reading.quietly(Tree.text(key) + Tree.text(key, "service"));
    Yaml base = Tree.get(file, "services", wanted);
    if (base == null) {
      at.fault(
          Code.UNKNOWN_REFERENCE,
          wanted,
          "service '" + Value.shorten(wanted) + "' is not defined there; name one that is");
      return own;
    }
    Yaml merged = merge.merge(services(extended(file, wanted, base, depth + 1)), services(own));
    return Objects.requireNonNullElse(Tree.get(merged, "services", "one"), own);
  }

  private static Yaml services(Yaml one) {
    return Tree.with(Tree.mapping(one.mark()), one, "services", "one");
  }

  private void checkDepth(Value at, int depth) {
    reading.spend(at, Limits.PER_OBJECT);
    if (depth >= MAX_DEPTH) {
      at.fault(Code.CONTRADICTION, "", "leads back to itself; remove one of the references");
      throw reading.exception(null, List.of());
    }
  }

  /**
   * Reads a referenced compose file and makes its relative paths absolute. Returns null after
   * recording an error.
   */
  private @Nullable Yaml load(Value at, int depth) {
    checkDepth(at, depth);
    return at.parse(
        text -> {
          Path path = reading.files().resolve(text, reading.variables());
          Yaml file = YamlReader.read(path.toString(), reading.files().text(path), reading::fault);
          reading.spend(at, file.weight());
          return rebased(file, Objects.requireNonNull(path.getParent()));
        });
  }

  private Yaml rebased(Yaml file, Path folder) {
    String prefix = folder.toString().replace("$", "$$") + "/";
    UnaryOperator<Yaml> path = node -> prefixed(node, prefix, "[^/~].*");
    UnaryOperator<Yaml> source = node -> prefixed(node, prefix, "\\..*");
    Yaml moved =
        Tree.withEach(
            inEach(file, "include", "path", path),
            "services",
            (name, service) -> {
              Yaml mounted = inEach(service, "volumes", "source", source);
              return under(inEach(mounted, "env_file", "path", path), path, "extends", "file");
            });
    for (String section : List.of("secrets", "configs")) {
      moved = Tree.withEach(moved, section, (name, payload) -> under(payload, path, "file"));
    }
    return moved;
  }

  /**
   * Applies {@code change} to each item of the list under {@code list}, for the short syntax, and
   * to the value under {@code key} in each item, for the long syntax.
   */
  private static Yaml inEach(Yaml node, String list, String key, UnaryOperator<Yaml> change) {
    return under(
        node,
        all -> {
          List<Yaml> items = new ArrayList<>(Tree.items(all));
          items.replaceAll(item -> under(change.apply(item), change, key));
          return Tree.sequence(all.mark(), items);
        },
        list);
  }

  private static Yaml under(Yaml node, UnaryOperator<Yaml> change, String... path) {
    Yaml present = Tree.get(node, path);
    return present == null ? node : Tree.with(node, change.apply(present), path);
  }

  private Yaml prefixed(Yaml node, String prefix, String relative) {
    return reading.quietly(Tree.text(node)).matches(relative)
        ? Tree.scalar(node.mark(), prefix + Tree.text(node).replaceFirst("^\\./", ""))
        : node;
  }
}
