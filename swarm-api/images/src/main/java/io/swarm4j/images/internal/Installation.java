package io.swarm4j.images.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.Program;
import io.swarm4j.model.UnavailableException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds programs that are installed on this machine, and logs which installed version runs in place
 * of a container image.
 */
final class Installation {
  private static final Logger LOG = LoggerFactory.getLogger(Installation.class);
  private static final Pattern VERSION = Pattern.compile("\\d+(\\.\\d+)+");
  private static final Map<Path, String> VERSIONS = new ConcurrentHashMap<>();
  private static final Set<String> ANNOUNCED = ConcurrentHashMap.newKeySet();

  private Installation() {}

  /** Returns the folders in this JVM's {@code PATH} variable. */
  static List<Path> searchPath() {
    return Stream.of(Objects.toString(System.getenv("PATH"), "").split(File.pathSeparator))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder).toAbsolutePath())
        .toList();
  }

  /** Returns the first executable file with the given name in the given folders. */
  static Optional<Path> find(String name, List<Path> folders) {
    return folders.stream()
        .map(folder -> folder.resolve(name))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  /**
   * Returns the version number that the program prints when it is run with {@code --version}. The
   * result is cached.
   */
  static String versionOf(Path program) {
    return VERSIONS.computeIfAbsent(program, Installation::askVersion);
  }

  private static String askVersion(Path program) {
    ProcessBuilder command = new ProcessBuilder("" + program, "--version");
    try (InputStream output = command.redirectErrorStream(true).start().getInputStream()) {
      String text = new String(output.readAllBytes(), UTF_8).strip();
      Matcher number = VERSION.matcher(text);
      if (!number.find()) {
        throw new UnavailableException(
            program + " --version prints \"" + text + "\": install the program again");
      }
      return number.group();
    } catch (IOException failure) {
      throw new UnavailableException(program + " cannot be run: " + failure.getMessage(), failure);
    }
  }

  /**
   * Returns the major version of a version number or image tag, or an empty string for a tag such
   * as {@code latest}.
   */
  static String major(String version) {
    return version.replaceFirst("\\D.*", "");
  }

  /**
   * Returns a sentence that names the installed product that runs in place of an image, for use in
   * the logs of tasks. The first time, this also logs the sentence, as a warning if the major
   * version differs from the tag.
   */
  static String announce(String product, String version, String repository, String tag) {
    String sentence = product + " " + version + " stands in for " + repository + ":" + tag;
    if (ANNOUNCED.add(sentence)) {
      if (major(tag).isEmpty() || major(tag).equals(major(version))) {
        LOG.info("{}", sentence);
      } else {
        LOG.warn("{}, which names another major version", sentence);
      }
    }
    return sentence;
  }

  /**
   * Returns a program that runs the shell script resource {@code name} with the arguments {@code
   * program}, {@code text} and {@code more}.
   *
   * <p>The script's source is itself passed as an argument of {@code sh -c}. Mount targets in the
   * source are therefore replaced with their paths on this machine, as in any other argument.
   */
  static Program script(String name, Path program, String text, String... more) {
    try (InputStream source = Installation.class.getResourceAsStream(name)) {
      String script = new String(Objects.requireNonNull(source, name).readAllBytes(), UTF_8);
      return Program.command(
          Stream.concat(
                  Stream.of("/bin/sh", "-c", script, name, program.toString(), text),
                  Stream.of(more))
              .toArray(String[]::new));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
