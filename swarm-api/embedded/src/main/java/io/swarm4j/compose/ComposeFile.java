package io.swarm4j.compose;

import io.swarm4j.Program;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.text.internal.TextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Reads compose files of version 3 as a stack of a swarm.
 *
 * <p>What the docker CLI deploys is read, too. Keys that a swarm has no use for are left out with a
 * warning, or refused where {@link ComposeOptions#strict} is set. All faults of a file are reported
 * together, each with line, column and remedy. Nothing is applied. All methods are thread-safe.
 */
public final class ComposeFile {
  private static final String DOT_ENV = ".env";

  private ComposeFile() {}

  /**
   * Reads a file. Relative paths in it start from its folder, where {@code .env} is read, too.
   *
   * @throws ComposeException if the file cannot be read or anything in it is refused
   */
  public static Stack read(Path file, ComposeOptions options) {
    return read(List.of(file), options);
  }

  /**
   * Reads several files as one stack, each laid over those before it as the docker CLI does:
   * mappings are merged by key, ports by published number, mounts by target, secrets and configs by
   * source; commands and single values are replaced, other lists appended. Relative paths in all of
   * them start from the folder of the first.
   *
   * @throws ComposeException if a file cannot be read or anything in it is refused
   */
  public static Stack read(List<Path> files, ComposeOptions options) {
    return read(files, options, StackReader::read);
  }

  /**
   * The programs that services name under {@code x-program}, by image, to be given to a builder:
   * {@code ComposeFile.programs(files, options).forEach(builder::image)}. A deployment ignores that
   * key, so the file of another author starts no program unless you call this.
   *
   * @throws ComposeException if a file cannot be read or a program in it is refused
   */
  public static Map<String, Program> programs(List<Path> files, ComposeOptions options) {
    return read(files, options, ProgramReader::read);
  }

  private static <T> T read(
      List<Path> files, ComposeOptions options, BiFunction<Yaml, Reading, T> content) {
    if (files.isEmpty()) {
      throw refuse("", "no compose file is given; name at least one");
    }
    Path first = files.get(0).toAbsolutePath().normalize();
    Path parent = Optional.ofNullable(first.getParent()).orElse(first);
    Files reader = new Files(parent);
    Map<String, String> texts = new LinkedHashMap<>();
    for (Path file : files) {
      String text;
      try {
        text = reader.text(file.toAbsolutePath().normalize());
      } catch (IllegalArgumentException unreadable) {
        throw refuse(file.toString(), "the compose file " + unreadable.getMessage());
      }
      try {
        texts.put(file.toString(), TextFile.requireValid(text, 1)); // YAML allows no other bytes
      } catch (IllegalArgumentException invalid) {
        throw refuse(file.toString(), String.valueOf(invalid.getMessage()));
      }
    }
    return parse(texts, options, options.directory().orElse(parent), true, content);
  }

  /**
   * Reads a text. Relative paths in it start from {@link ComposeOptions#directory}, else from the
   * working directory of the program; {@code .env} is read only from a directory that is given.
   *
   * @param name what marks call the text
   * @throws ComposeException if anything in it is refused
   */
  public static Stack read(String name, String text, ComposeOptions options) {
    if (text.length() > Limits.FILE_BYTES) {
      throw refuse(name, "the compose file is larger than " + Limits.FILE_BYTES + " bytes");
    }
    Path directory = options.directory().orElse(Path.of(""));
    return parse(
        Map.of(name, text), options, directory, options.directory().isPresent(), StackReader::read);
  }

  private static <T> T parse(
      Map<String, String> texts,
      ComposeOptions options,
      Path directory,
      boolean dotEnv,
      BiFunction<Yaml, Reading, T> content) {
    List<Warning> warnings = new ArrayList<>();
    Files files = new Files(options.selfContained() ? null : directory);
    Map<String, String> variables =
        dotEnv && !options.selfContained() ? dotEnv(files, options, warnings) : Map.of();
    Reading reading = new Reading(options, files, variables, List.copyOf(texts.keySet()));
    warnings.forEach(reading::warn);
    Yaml root = null;
    for (Map.Entry<String, String> text : texts.entrySet()) {
      Yaml next = YamlReader.read(text.getKey(), text.getValue(), reading::fault);
      if (root instanceof Yaml.Mapping && next instanceof Yaml.Mapping) {
        root = new YamlMerge(reading::quietly).merge(root, next);
      } else if (root == null || root instanceof Yaml.Mapping) {
        root = next; // whatever is no mapping is refused for that
      }
    }
    Yaml whole = Objects.requireNonNull(root);
    Map.Entry<String, String> first = texts.entrySet().iterator().next();
    if (ProjectDetection.isProject(options.meaning(), first.getKey(), first.getValue(), whole)) {
      reading.readAsProject();
      whole = ProjectTranslation.toStack(whole, reading);
    }
    return content.apply(whole, reading);
  }

  private static Map<String, String> dotEnv(
      Files files, ComposeOptions options, List<Warning> warnings) {
    Path path = files.resolve(DOT_ENV, Map.of());
    if (!java.nio.file.Files.isRegularFile(path)) {
      return Map.of();
    }
    try {
      return DotEnv.read(
          files.text(path),
          options.environment(),
          (line, message) ->
              warnings.add(new Warning(new Mark(path.toString(), line, 1), "", message)));
    } catch (IllegalArgumentException refused) {
      throw refuse(path.toString(), "the file .env: " + refused.getMessage());
    }
  }

  private static ComposeException refuse(String file, String message) {
    return new ComposeException(
        List.of(new ComposeFault(new Mark(file, 1, 1), Code.INVALID, "", "", message)));
  }
}
