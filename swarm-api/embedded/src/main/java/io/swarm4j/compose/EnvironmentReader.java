package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the {@code environment} and {@code env_file} keys of a service. */
final class EnvironmentReader {
  static final String FILES = "env_file";

  /**
   * An internal key that {@link YamlMerge} adds to a service when it merges several compose files.
   * Its value holds the {@code environment} and {@code env_file} of the earlier files. The key
   * contains a line break, so that it cannot clash with a user's key.
   */
  static final String EARLIER_FILES = "x-\nbelow";

  static final List<String> KEYS = List.of("environment", FILES, EARLIER_FILES);

  private static final Vocabulary LONG_FILE = Vocabulary.of("path required format");

  private EnvironmentReader() {}

  /**
   * The environment variables of a service's tasks.
   *
   * @param values the variables that have a value
   * @param hidden the names of the variables that tasks do not get, even if their image sets them
   */
  record Variables(Map<String, String> values, Set<String> hidden) {

    private void set(String name, String value) {
      hidden.remove(name);
      values.put(name, value);
    }

    private void hide(String name) {
      values.remove(name);
      hidden.add(name);
    }
  }

  /**
   * Returns the environment variables of a service. Later entries of {@code env_file} override
   * earlier ones, and {@code environment} overrides them all.
   */
  static Variables read(ComposeFields service) {
    Variables variables = new Variables(new LinkedHashMap<>(), new TreeSet<>());
    Value section = service.section();
    if (section.node() instanceof Yaml.Mapping mapping
        && mapping.entries().containsKey(EARLIER_FILES)) {
      Yaml below = mapping.entries().get(EARLIER_FILES).value();
      Value former = new Value(section.reading(), below, section.path());
      Variables earlier = read(ComposeFields.of(former, ServiceReader.KEYS));
      earlier.values().forEach(variables::set);
      earlier.hidden().forEach(variables::hide);
    }
    Value files = service.get(FILES);
    if (files != null) {
      for (Value file : files.listOrOne()) {
        Map<String, String> lines =
            file.reading().isProject()
                ? readComposeEnvFile(file, variables.values())
                : file.parse(text -> lines(file, text));
        if (lines != null) {
          file.reading()
              .countGenerated(
                  file,
                  lines.entrySet().stream()
                      .mapToLong(line ->
                          Limits.PER_OBJECT + line.getKey().length() + line.getValue().length())
                      .sum());
          lines.forEach(variables::set);
        }
      }
    }
    Value environment = service.get("environment");
    if (environment != null) {
      environment.pairs().forEach(pair -> put(variables, pair));
    }
    return variables;
  }

  /**
   * Reads one {@code env_file} entry as {@code docker compose} does: the file has the syntax of
   * {@code .env}, unless the entry sets {@code format: raw}. Returns null after recording an error.
   */
  private static @Nullable Map<String, String> readComposeEnvFile(
      Value item, Map<String, String> earlier) {
    ReadContext reading = item.reading();
    ComposeFields fields =
        item.isMapping() ? ComposeFields.of(item, LONG_FILE) : ComposeFields.empty(item, LONG_FILE);
    if (item.isMapping() && fields.required("path", "write the path of the file") == null) {
      return null;
    }
    boolean optional = fields.has("required") && !fields.bool("required");
    boolean raw = fields.map("format", format -> format.oneOf(Map.of("raw", true))) != null;
    Map<String, String> known = new LinkedHashMap<>(earlier);
    known.putAll(reading.variables(item.mark()));
    return (item.isMapping() ? fields.at("path") : item)
        .parse(file -> {
          Path path = item.resolve(file);
          if (optional && !java.nio.file.Files.exists(path)) {
            return Map.of();
          }
          return raw
              ? lines(item, file)
              : DotEnv.read(reading.files().text(path), known, path, reading::warn);
        });
  }

  private static Map<String, String> lines(Value at, String file) {
    return EnvFile.read(at.reading().files().text(at.resolve(file)), at.reading().variables());
  }

  /**
   * Reads the variables of a hook or a build. One without a value is taken from the environment.
   */
  static Map<String, String> withValues(ComposeFields fields, String key) {
    Map<String, String> values = new TreeMap<>();
    for (Value.Pair pair : fields.has(key) ? fields.at(key).pairs() : List.<Value.Pair>of()) {
      values.compute(
          pair.name(),
          (name, _) ->
              pair.text() != null
                  ? pair.text()
                  : pair.at().reading().variables(pair.at().mark()).get(name));
    }
    return values;
  }

  /**
   * Adds one entry of a service's {@code environment} section. If the entry has only a name, its
   * value comes from the variables that are used to interpolate the compose file. If those
   * variables have no value for the name either, the tasks do not get the variable.
   */
  private static void put(Variables variables, Value.Pair pair) {
    if (pair.name().isEmpty()) {
      pair.at().rejectInProject(Code.INVALID, "", "the variable has no name; write NAME=value");
      return;
    }
    if (pair.name().chars().anyMatch(Character::isWhitespace)) {
      pair.at()
          .warn(
              "'"
                  + Value.shorten(pair.name())
                  + "' is used as the name of the variable, including the spaces; write NAME=value");
    }
    String outside = pair.at().reading().variables(pair.at().mark()).get(pair.name());
    String value = pair.text() == null ? outside : pair.text();
    if (value != null && value.isEmpty() && outside != null && !outside.isEmpty()) {
      pair.at()
          .warn(
              "variable "
                  + Value.shorten(pair.name())
                  + " is empty here, though the environment has a value; to use that value, write only the name");
    }
    if (value == null) {
      variables.hide(pair.name());
      pair.at()
          .warn(
              "variable "
                  + Value.shorten(pair.name())
                  + " has no value here and is not set in the environment; tasks do not get it");
    } else {
      variables.set(pair.name(), value);
    }
  }
}
