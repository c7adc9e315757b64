package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the {@code include} and {@code extends} keys of a Compose file by merging in the files
 * and services that they refer to.
 */
final class ProjectImports {
  private static final int MAX_DEPTH = 16;

  private final ReadContext reading;
  private final YamlMerge merge;

  /** The files that have been parsed, by their path and surroundings. */
  private final Map<List<Object>, Yaml> loaded = new HashMap<>();

  ProjectImports(ReadContext reading) {
    this.reading = reading;
    this.merge = new YamlMerge(reading::interpolateQuietly, true);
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
      whole = merge.merge(included(item, depth), whole);
      reading.countGenerated(
          new Value(reading, item, "include"), Tree.entries(Tree.get(whole, "services")).size());
    }
    return whole;
  }

  /**
   * Reads one item of a compose file's {@code include} as a separate project. The project's folder
   * is that of the item's first file, unless {@code project_directory} names another.
   */
  private Yaml included(Yaml item, int depth) {
    Yaml merged = Tree.mapping(item.mark());
    List<Yaml> files = Tree.items(Objects.requireNonNullElse(Tree.get(item, "path"), item));
    Yaml directory = Tree.get(item, "project_directory");
    Path first = files.isEmpty() ? null : path(directory == null ? files.getFirst() : directory);
    if (first == null) {
      return merged;
    }
    Path folder = directory == null ? Objects.requireNonNullElse(first.getParent(), first) : first;
    Map<String, String> variables = variablesOf(item, folder);
    for (Yaml name : files) {
      Yaml file = load(new Value(reading, name, "include"), folder, variables, depth);
      merged = file == null ? merged : merge.merge(merged, resolve(file, depth + 1));
    }
    return merged;
  }

  private @Nullable Path path(Yaml node) {
    return new Value(reading, node, "include").parse(text -> reading.resolve(node.mark(), text));
  }

  /**
   * Returns the interpolation variables for one item of {@code include}. The variables of the
   * including file take precedence over those of the item's {@code env_file} or {@code .env}.
   */
  private Map<String, String> variablesOf(Yaml item, Path folder) {
    Map<String, String> outer = reading.variables(item.mark());
    List<Yaml> files = Tree.items(Tree.get(item, "env_file"));
    Path dotEnv = folder.resolve(".env");
    if (files.isEmpty() && reading.files().isFile(dotEnv)) {
      files = List.of(Tree.scalar(item.mark(), dotEnv.toString().replace("$", "$$")));
    }
    Map<String, String> all = new TreeMap<>(outer);
    for (Yaml file : files) {
      Map<String, String> read =
          new Value(reading, file, "include.env_file")
              .parse(text -> {
                Path path = reading.resolve(file.mark(), text);
                return DotEnv.read(reading.files().text(path), all, path, reading::warn);
              });
      all.putAll(read == null ? Map.of() : read);
      all.putAll(outer);
    }
    return all;
  }

  private Yaml extended(Yaml root, String name, Yaml service, int depth) {
    Yaml key = Tree.get(service, "extends");
    if (key == null) {
      return service;
    }
    Value at = new Value(reading, key, "services." + name + ".extends");
    Yaml own = Tree.without(service, "extends");
    Yaml path = Tree.get(key, "file");
    Yaml file =
        path == null
            ? root
            : load(
                new Value(reading, path, at.under("file")),
                null,
                reading.variables(key.mark()),
                depth);
    if (file == null) {
      return own;
    }
    checkDepth(at, depth);
    String wanted = reading.interpolateQuietly(key) + reading.interpolateQuietly(key, "service");
    Yaml base = Tree.get(file, "services", wanted);
    if (base == null) {
      at.fault(
          Code.UNKNOWN_REFERENCE,
          wanted,
          "service '"
              + Value.shorten(wanted)
              + "' is not defined in the file that extends refers to; name a service of that file");
      return own;
    }
    reading.countGenerated(at, Tree.entries(base).size() * Limits.PER_OBJECT);
    Yaml merged = merge.merge(services(extended(file, wanted, base, depth + 1)), services(own));
    return Objects.requireNonNullElse(Tree.get(merged, "services", "one"), own);
  }

  private static Yaml services(Yaml one) {
    return Tree.with(Tree.mapping(one.mark()), one, "services", "one");
  }

  private void checkDepth(Value at, int depth) {
    reading.countGenerated(at, Limits.PER_OBJECT);
    if (depth >= MAX_DEPTH) {
      at.fault(
          Code.CONTRADICTION,
          "",
          "the references of extends or include form a cycle, or are nested deeper than "
              + MAX_DEPTH
              + " levels; remove one of the references");
      throw reading.exception(null, List.of());
    }
  }

  /**
   * Parses an imported compose file, unless that has been done already. Returns null after
   * recording an error.
   *
   * @param folder the folder against which relative paths are resolved, or null for the folder of
   *     the imported file
   */
  private @Nullable Yaml load(
      Value at, @Nullable Path folder, Map<String, String> variables, int depth) {
    checkDepth(at, depth);
    return at.parse(text -> {
      Path path = at.resolve(text);
      var surroundings =
          new ReadContext.Imported(
              variables, folder != null ? folder : Objects.requireNonNull(path.getParent()));
      return loaded.computeIfAbsent(
          List.of(path, surroundings),
          _ -> {
            // The surroundings of a file are looked up by the identity of its name.
            String name = new String(path.toString().toCharArray());
            reading.register(name, surroundings);
            Yaml file = YamlReader.read(name, reading.files().text(path), reading::fault);
            reading.countGenerated(at, file.weight());
            return file;
          });
    });
  }
}
