package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the {@code include} and {@code extends} keys of a Compose file by merging in the files
 * and services that they refer to.
 */
final class ProjectImports {
  private static final int MAX_DEPTH = 16;

  private final ReadContext reading;
  private final YamlMerge merge;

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
    Path first = files.isEmpty() ? null : path(directory == null ? files.get(0) : directory);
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
    return new Value(reading, node, "include")
        .parse(text -> reading.files().resolve(text, reading.variables()));
  }

  /**
   * Returns the interpolation variables for one item of {@code include}. The variables of the
   * including file take precedence over those of the item's {@code env_file} or {@code .env}.
   */
  private Map<String, String> variablesOf(Yaml item, Path folder) {
    Map<String, String> outer = reading.variables(item.mark());
    List<Yaml> files = Tree.items(Tree.get(item, "env_file"));
    Path dotEnv = folder.resolve(".env");
    if (files.isEmpty() && java.nio.file.Files.isRegularFile(dotEnv)) {
      files = List.of(Tree.scalar(item.mark(), escaped(dotEnv)));
    }
    Map<String, String> all = new TreeMap<>(outer);
    for (Yaml file : files) {
      Map<String, String> read =
          new Value(reading, file, "include.env_file")
              .parse(text -> {
                Path path = reading.files().resolve(text, outer);
                return DotEnv.read(
                    reading.files().text(path),
                    all,
                    (line, message) ->
                        reading.warn(new Mark(path.toString(), line, 1), "", message));
              });
      all.putAll(read == null ? Map.of() : read);
      all.putAll(outer);
    }
    return all;
  }

  private static String escaped(Path path) {
    return path.toString().replace("$", "$$");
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
   * Reads an imported compose file and makes its relative paths absolute. Returns null after
   * recording an error.
   *
   * @param folder the folder against which relative paths are resolved, or null for the folder of
   *     the imported file
   */
  private @Nullable Yaml load(
      Value at, @Nullable Path folder, Map<String, String> variables, int depth) {
    checkDepth(at, depth);
    return at.parse(text -> {
      Path path = reading.files().resolve(text, reading.variables());
      // Creates a distinct String instance for the file name. The variables to substitute in an
      // imported file are looked up by the identity of this string, not by its value.
      String name = new String(path.toString().toCharArray());
      reading.setVariables(name, variables);
      Yaml file = YamlReader.read(name, reading.files().text(path), reading::fault);
      reading.countGenerated(at, file.weight());
      return rebased(file, folder != null ? folder : Objects.requireNonNull(path.getParent()));
    });
  }

  private Yaml rebased(Yaml file, Path folder) {
    String prefix = escaped(folder) + "/";
    UnaryOperator<Yaml> path = node -> prefixed(node, prefix, "[^/~].*");
    UnaryOperator<Yaml> source = node -> prefixed(node, prefix, "\\..*");
    Yaml moved =
        Tree.withEach(
            under(file, all -> rebasedIncludes(all, path), "include"),
            "services",
            (name, service) -> {
              Yaml mounted = inEach(rebasedProgram(service, prefix), "volumes", "source", source);
              return under(inEach(mounted, "env_file", "path", path), path, "extends", "file");
            });
    if (reading.readsBuilds()) {
      moved =
          Tree.withEach(
              ContainerTranslation.withLongBuilds(moved),
              "services",
              (name, service) -> under(service, build -> rebasedBuild(build, prefix), "build"));
    }
    for (String section : List.of("secrets", "configs")) {
      moved = Tree.withEach(moved, section, (name, payload) -> under(payload, path, "file"));
    }
    return moved;
  }

  private Yaml rebasedBuild(Yaml build, String prefix) {
    return under(
        Tree.withDefault(build, Tree.scalar(build.mark(), "."), "context"),
        context -> prefixed(context, prefix, ContainerTranslation.RELATIVE_CONTEXT),
        "context");
  }

  private static Yaml rebasedIncludes(Yaml includes, UnaryOperator<Yaml> path) {
    List<Yaml> items = new ArrayList<>(Tree.items(includes));
    items.replaceAll(path);
    for (String key : List.of("path", "env_file", "project_directory")) {
      items.replaceAll(item -> under(item, value -> oneOrEach(value, path), key));
    }
    return Tree.sequence(includes.mark(), items);
  }

  private Yaml rebasedProgram(Yaml service, String prefix) {
    UnaryOperator<Yaml> path = node -> prefixed(node, prefix, "[^/~].*");
    Yaml moved = service;
    for (String key : List.of("jar", "class_path", "java_home")) {
      moved = under(moved, value -> oneOrEach(value, path), ProgramReader.KEY, key);
    }
    return under(moved, words -> rebasedCommand(words, prefix), ProgramReader.KEY, "command");
  }

  private Yaml rebasedCommand(Yaml command, String prefix) {
    List<Yaml> words = new ArrayList<>();
    try {
      if (command instanceof Yaml.Scalar line) {
        Words.split(line.text()).forEach(word -> words.add(Tree.scalar(line.mark(), word)));
      } else {
        words.addAll(Tree.items(command));
      }
    } catch (IllegalArgumentException malformed) {
      // Leaves the malformed command unchanged, because ProgramReader reports the error later.
      return command;
    }
    Yaml first = words.isEmpty() ? null : prefixed(words.get(0), prefix, "[^/$][^$]*/[^$]*");
    if (first == null || first.equals(words.get(0))) {
      return command;
    }
    words.set(0, first);
    return Tree.sequence(command.mark(), words);
  }

  private static Yaml oneOrEach(Yaml node, UnaryOperator<Yaml> change) {
    return node instanceof Yaml.Sequence list
        ? Tree.sequence(list.mark(), list.items().stream().map(change).toList())
        : change.apply(node);
  }

  /**
   * Returns a copy of {@code node} in which {@code change} has been applied to every item of the
   * list named {@code list}. Compose allows an item to be a scalar (short syntax) or a mapping
   * (long syntax). The function is therefore applied both to the item itself and to the item's
   * value for {@code key}.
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
    String path = reading.interpolateQuietly(node);
    if (!path.matches(relative)) {
      return node;
    }
    Optional.ofNullable(reading.docker()).ifPresent(docker -> docker.noteRebased(node.mark()));
    boolean fromVariable = path.startsWith("./") && !Tree.text(node).startsWith("./");
    String written = fromVariable ? path.replace("$", "$$") : Tree.text(node);
    return Tree.scalar(node.mark(), prefix + written.replaceFirst("^\\./", ""));
  }
}
