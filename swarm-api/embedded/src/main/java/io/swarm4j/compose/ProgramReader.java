package io.swarm4j.compose;

import io.swarm4j.Program;
import io.swarm4j.model.Fault.Code;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code x-program} key, which defines the local program that runs in place of a
 * service's image. Deploying a stack ignores this key.
 */
final class ProgramReader {
  static final String KEY = "x-program";
  static final Vocabulary KEYS =
      Vocabulary.of("jar main command class_path jvm_options java_home external_names");

  private ProgramReader() {}

  /**
   * Returns the programs of all services, keyed by image name.
   *
   * @throws ComposeException if the file has errors
   */
  static Map<String, Program> read(Yaml root, ReadContext reading) {
    Map<String, Program> programs = new LinkedHashMap<>();
    Value services = new Value(reading, root, "").mapping().get("services");
    for (Value service : services == null ? List.<Value>of() : services.mapping().values()) {
      Map<String, Value> keys = service.mapping();
      Value section = keys.get(KEY);
      if (section == null) {
        continue;
      }
      String image = keys.containsKey("image") ? keys.get("image").text() : null;
      Program program = program(section);
      if (image == null) {
        section.fault(
            Code.MISSING,
            "",
            "x-program defines the program for the service's image, but the service has no image; add the key image");
      } else if (program != null
          && !programs.computeIfAbsent(image, _ -> program).equals(program)) {
        section.fault(
            Code.DUPLICATE,
            image,
            "another service defines a different program for the same image; give each program its own image name");
      }
    }
    if (reading.faultCount() > 0) {
      throw reading.exception(null, List.of());
    }
    return Collections.unmodifiableMap(programs);
  }

  private static @Nullable Program program(Value section) {
    int faults = section.reading().faultCount();
    Map<String, Value> keys = section.mapping();
    keys.forEach((key, value) -> {
      if (!KEYS.knows(key)) {
        value.fault(
            Code.INVALID,
            key,
            "unknown key; "
                + KEYS.nearest(key)
                    .map(near -> "did you mean " + near + "?")
                    .orElse("write one of " + KEYS.known()));
      }
    });
    List<String> kinds = Stream.of("jar", "main", "command").filter(keys::containsKey).toList();
    if (kinds.size() != 1) {
      section.fault(Code.INVALID, "", "x-program needs exactly one of jar, main and command");
      return null;
    }
    Program program = begin(kinds.getFirst(), Objects.requireNonNull(keys.get(kinds.getFirst())));
    for (Map.Entry<String, Value> key : keys.entrySet()) {
      Program before = program;
      UnaryOperator<Program> option = option(key.getKey(), key.getValue());
      program = before == null ? null : key.getValue().build(() -> option.apply(before));
    }
    return section.reading().faultCount() > faults ? null : program;
  }

  private static @Nullable Program begin(String kind, Value value) {
    if (kind.equals("command")) {
      String[] words = words(value);
      if (words.length > 0 && words[0].matches("[^/$][^$]*/[^$]*")) {
        words[0] = resolveCommand(value, words[0]);
      }
      return value.build(() -> Program.command(words));
    } else if (kind.equals("jar")) {
      Path jar = path(value);
      return jar == null ? null : Program.jar(jar);
    }
    String name = value.text();
    return name == null ? null : value.build(() -> Program.main(name));
  }

  /** Resolves a relative command path against the compose file's folder. */
  private static String resolveCommand(Value at, String command) {
    try {
      return at.resolve(command).toString();
    } catch (IllegalArgumentException refused) {
      at.fault(Code.INVALID, command, "'" + Value.shorten(command) + "' " + refused.getMessage());
      return command;
    }
  }

  private static UnaryOperator<Program> option(String key, Value value) {
    return switch (key) {
      case "jvm_options" -> program -> program.withJvmOptions(words(value));
      case "external_names" ->
          program -> program.withExternalNames(Boolean.TRUE.equals(value.bool()));
      case "class_path" ->
          program ->
              program.withClassPath(
                  value.listOrOne().stream()
                      .map(ProgramReader::path)
                      .filter(Objects::nonNull)
                      .toArray(Path[]::new));
      case "java_home" -> {
        Path home = path(value);
        yield program -> home == null ? program : program.withJavaHome(home);
      }
      default -> UnaryOperator.identity();
    };
  }

  private static String[] words(Value value) {
    List<String> words = value.isScalar() ? value.parse(Words::split) : value.texts();
    return words == null ? new String[0] : words.toArray(String[]::new);
  }

  private static @Nullable Path path(Value value) {
    return value.parse(value::resolve);
  }
}
