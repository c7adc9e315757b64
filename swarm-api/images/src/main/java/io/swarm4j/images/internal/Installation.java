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

/** Finds the programs of this machine, and says which version runs in place of an image. */
final class Installation {
  private static final Logger LOG = LoggerFactory.getLogger(Installation.class);
  private static final Pattern VERSION = Pattern.compile("\\d+(\\.\\d+)+");
  private static final Map<Path, String> VERSIONS = new ConcurrentHashMap<>();
  private static final Set<String> ANNOUNCED = ConcurrentHashMap.newKeySet();

  private Installation() {}

  /** The folders of this JVM's {@code PATH}. */
  static List<Path> searchPath() {
    return Stream.of(Objects.toString(System.getenv("PATH"), "").split(File.pathSeparator))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder).toAbsolutePath())
        .toList();
  }

  /** The first executable of that name in these folders. */
  static Optional<Path> find(String name, List<Path> folders) {
    return folders.stream()
        .map(folder -> folder.resolve(name))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  /** The number that a program prints for {@code --version}. */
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

  /** The first number of a version or tag; empty for a tag such as {@code latest}. */
  static String major(String version) {
    return version.replaceFirst("\\D.*", "");
  }

  /** Logs once what stands in for an image, and returns that sentence for the tasks' own logs. */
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
   * A shell script of this package, whose first two arguments are a program and a text. The script
   * is an argument itself, so the target of a mount is replaced where it begins a word there.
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
