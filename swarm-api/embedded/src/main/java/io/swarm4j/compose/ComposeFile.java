package io.swarm4j.compose;

import io.swarm4j.Program;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.text.internal.TextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads compose files of version 3 into a {@link Stack} that can be deployed to a swarm.
 *
 * <pre>{@code
 * ComposeOptions options = ComposeOptions.builder("shop").environment(System.getenv()).build();
 * Stack stack = ComposeFile.read(Path.of("shop.yml"), options);
 * stack.warnings().forEach(System.out::println);
 * swarm.stacks().deploy(stack);
 * }</pre>
 *
 * <p>With few exceptions, the reader accepts the files that {@code docker stack deploy} accepts. A
 * key that this command ignores is dropped with a warning, and an unknown key is an error. {@link
 * ComposeOptions.Builder#strict} changes that. The reader continues after an error, so that one
 * {@link ComposeException} reports all errors of a file, each with its line, column and remedy.
 *
 * <p>Reading a file does not contact or change a swarm, so errors that depend on the swarm, such as
 * a missing external secret or a key that its containers would lose, are found only at deployment.
 * This class has no state. Its methods are thread-safe and read files on the calling thread. See
 * {@code docs/compose.md} in the manual.
 */
public final class ComposeFile {
  private static final String DOT_ENV = ".env";
  private static final Pattern DEFAULT_NAME =
      Pattern.compile("(?:.*[/\\\\])?((?:docker-)?compose)\\.ya?ml");

  private ComposeFile() {}

  /**
   * Reads a compose file into a stack. Relative paths in the file are resolved against the file's
   * folder, and variables are also read from the {@code .env} file in that folder. Set {@link
   * ComposeOptions#directory} to use another folder.
   *
   * @throws ComposeException if the file cannot be read or has errors
   */
  public static Stack read(Path file, ComposeOptions options) {
    return read(List.of(file), options);
  }

  /**
   * Reads several compose files and merges them into one stack, as the docker CLI does. Each file
   * overrides the files before it.
   *
   * <p>Mappings are merged by key, ports by published port, mounts by target, and secrets and
   * configs by source. Commands and single values are replaced, and other lists are appended.
   * Relative paths in all files are resolved against the folder of the first file, unless {@link
   * ComposeOptions#directory} is set.
   *
   * @throws ComposeException if the list is empty, or if a file cannot be read or has errors
   * @since 0.2.0
   */
  public static Stack read(List<Path> files, ComposeOptions options) {
    return load(files, options).read(StackReader::read);
  }

  /**
   * Returns the programs that the services define under {@code x-program}, keyed by image name.
   * Register them with a swarm builder: {@code ComposeFile.programs(files,
   * options).forEach(builder::image)}.
   *
   * <p>Deploying a stack ignores {@code x-program}, so a file that somebody else wrote cannot start
   * a program on this machine unless you call this method.
   *
   * @throws ComposeException if a file cannot be read or a program definition is invalid
   * @since 0.3.0
   */
  public static Map<String, Program> programs(List<Path> files, ComposeOptions options) {
    return load(files, options).read(ProgramReader::read);
  }

  private static Source load(List<Path> files, ComposeOptions options) {
    if (files.isEmpty()) {
      throw refuse("", "no compose file is given; name at least one");
    }
    Path first = files.getFirst().toAbsolutePath().normalize();
    Path parent = Optional.ofNullable(first.getParent()).orElse(first);
    Files reader = new Files(parent, options);
    Map<String, String> texts = new LinkedHashMap<>();
    for (Path file : files) {
      String text;
      try {
        text = reader.text(file.toAbsolutePath().normalize());
      } catch (IllegalArgumentException unreadable) {
        throw refuse(file.toString(), "the compose file " + unreadable.getMessage());
      }
      try {
        // Unlike an env file, a YAML file must be validly encoded even in its comments.
        texts.put(file.toString(), TextFile.requireValid(text, 1));
      } catch (IllegalArgumentException invalid) {
        throw refuse(file.toString(), String.valueOf(invalid.getMessage()));
      }
    }
    return new Source(texts, options, options.directory().orElse(parent), true);
  }

  /**
   * Reads the text of a compose file into a stack. Relative paths in the text are resolved against
   * {@link ComposeOptions#directory}, or against the JVM's working directory if that option is not
   * set. A {@code .env} file is read only if the option is set.
   *
   * @param name the file name that errors and warnings show for this text
   * @throws ComposeException if the text is larger than 4 MiB or has errors
   */
  public static Stack read(String name, String text, ComposeOptions options) {
    if (text.length() > Limits.FILE_BYTES) {
      throw refuse(name, "the compose file is larger than " + Limits.FILE_BYTES + " bytes");
    }
    Path directory = options.directory().or(options::confinedTo).orElse(Path.of(""));
    return new Source(
            Map.of(name, text),
            options,
            directory,
            options.directory().or(options::confinedTo).isPresent())
        .read(StackReader::read);
  }

  /**
   * The texts of the compose files by their names.
   *
   * @param readsDotEnv whether the file {@code .env} of the directory is read
   */
  private record Source(
      Map<String, String> texts, ComposeOptions options, Path directory, boolean readsDotEnv) {

    /** Merges the files, and passes them to a reader in the form of a stack file. */
    <T> T read(BiFunction<Yaml, ReadContext, T> reader) {
      Files files = new Files(options.selfContained() ? null : directory, options);
      boolean readsFolder = readsDotEnv && !options.selfContained();
      List<Warning> warnings = new ArrayList<>();
      Map<String, String> variables = readsFolder ? dotEnv(files, options, warnings) : Map.of();
      ReadContext reading = new ReadContext(options, files, variables, List.copyOf(texts.keySet()));
      warnings.forEach(reading::warn);
      List<Yaml> documents = new ArrayList<>();
      texts.forEach((name, text) -> documents.add(YamlReader.read(name, text, reading::fault)));
      Yaml whole = merged(documents, reading);
      Map.Entry<String, String> first = texts.entrySet().iterator().next();
      if (!options.containers()
          && !ProjectDetection.isProject(
              options.meaning(), first.getKey(), first.getValue(), whole)) {
        return reader.apply(ServiceSelection.apply(whole, reading), reading);
      }
      reading.readAsProject(Tree.text(whole, "name"));
      if (readsFolder) {
        warnOfUnusedOverride(texts.keySet(), whole, reading);
      }
      return reader.apply(ProjectTranslation.toStack(merged(documents, reading), reading), reading);
    }
  }

  private static Yaml merged(List<Yaml> documents, ReadContext reading) {
    YamlMerge merge = new YamlMerge(reading::interpolateQuietly, reading.isProject());
    Yaml root = documents.getFirst();
    for (Yaml next : documents.subList(1, documents.size())) {
      if (root instanceof Yaml.Mapping) {
        // Merges the next YAML document only if it is a mapping. Any other document replaces the
        // result, so that the file is rejected later for not being a mapping.
        root = next instanceof Yaml.Mapping ? merge.merge(root, next) : next;
      }
    }
    return root;
  }

  /**
   * Warns if an override file, such as {@code compose.override.yml}, exists next to the only given
   * compose file. Docker Compose reads such a file automatically, but only if no file is named
   * explicitly.
   */
  private static void warnOfUnusedOverride(Set<String> files, Yaml root, ReadContext reading) {
    Matcher name = DEFAULT_NAME.matcher(files.iterator().next());
    if (files.size() > 1 || !name.matches()) {
      return;
    }
    for (String suffix : List.of(".override.yml", ".override.yaml")) {
      String override = name.group(1) + suffix;
      if (reading.files().isFile(reading.files().sibling(override))) {
        reading.warn(
            root.mark(),
            "services",
            override
                + " is not read, as with docker compose -f; to apply it, pass it as a second file");
      }
    }
  }

  private static Map<String, String> dotEnv(
      Files files, ComposeOptions options, List<Warning> warnings) {
    Path path = files.sibling(DOT_ENV);
    if (!files.isFile(path)) {
      return Map.of();
    }
    try {
      return DotEnv.read(files.text(path), options.environment(), path, warnings::add);
    } catch (IllegalArgumentException refused) {
      throw refuse(path.toString(), "the file .env: " + refused.getMessage());
    }
  }

  private static ComposeException refuse(String file, String message) {
    return new ComposeException(
        List.of(new ComposeFault(new Mark(file, 1, 1), Code.INVALID, "", "", message)));
  }
}
