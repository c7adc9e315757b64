package io.swarm4j.internal.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.internal.Subprocess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the static methods of {@link io.swarm4j.StandIn}. Thread-safe. */
public final class InstalledPrograms {
  private static final Logger LOG = LoggerFactory.getLogger(InstalledPrograms.class);
  private static final Pattern VERSION = Pattern.compile("\\d+(\\.\\d+)+");
  private static final Map<Path, String> VERSIONS = new ConcurrentHashMap<>();
  private static final Set<String> ANNOUNCED = ConcurrentHashMap.newKeySet();

  private static final Map<String, String> DIFFERENCES = new ConcurrentHashMap<>();
  private static final String REMEDY =
      ". If that is the cause, run the image as a container, with @SwarmTest(containers = ALWAYS)";

  private InstalledPrograms() {}

  /**
   * Finds an installed program in the given folders or on the {@code PATH}. See {@link
   * io.swarm4j.StandIn#find}.
   */
  public static Optional<Path> find(String name, List<Path> folders) {
    Stream<Path> searchPath =
        Stream.of(Objects.toString(System.getenv("PATH"), "").split(File.pathSeparator))
            .filter(folder -> !folder.isEmpty())
            .map(Path::of);
    return Stream.concat(folders.stream(), searchPath)
        .map(folder -> folder.toAbsolutePath().resolve(name))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  /**
   * Returns the version number that a program prints for {@code --version}. See {@link
   * io.swarm4j.StandIn#versionOf}.
   */
  public static String versionOf(Path program) {
    return VERSIONS.computeIfAbsent(program, InstalledPrograms::askVersion);
  }

  private static String askVersion(Path program) {
    ProcessBuilder command = new ProcessBuilder("" + program, "--version");
    try (InputStream output =
        Subprocess.spawn(command.redirectErrorStream(true)).getInputStream()) {
      String text = new String(output.readAllBytes(), UTF_8).strip();
      Matcher number = VERSION.matcher(text.replace(program.toString(), ""));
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
   * Logs once which installed program substitutes for an image, and returns that message. See
   * {@link io.swarm4j.StandIn#announce}.
   */
  public static String announce(String product, String version, String repository, String tag) {
    String sentence = product + " " + version + " stands in for " + repository + ":" + tag;
    String difference = difference(product, version, repository, tag);
    if (difference.isEmpty()) {
      DIFFERENCES.remove(repository + ":" + tag);
    } else {
      DIFFERENCES.put(repository + ":" + tag, sentence + difference + REMEDY);
    }
    if (ANNOUNCED.add(sentence)) {
      if (difference.isEmpty()) {
        LOG.info("{}", sentence);
      } else {
        LOG.warn("{}{}", sentence, difference);
      }
    }
    return sentence;
  }

  /**
   * Returns the first sentence for the failures of an image whose announced stand-in is another
   * product or major version, or null if there is no such stand-in.
   */
  static @Nullable String differenceOf(String repository, String tag) {
    return DIFFERENCES.get(repository + ":" + tag);
  }

  private static String difference(String product, String version, String repository, String tag) {
    String installed = product.toLowerCase(Locale.ROOT).replaceFirst("[^a-z].*", "");
    if (!repository.contains(installed) && !installed.startsWith(repository)) {
      return ", which is another product";
    }
    String wanted = major(tag);
    if (repository.equals("confluentinc/cp-kafka") && wanted.matches("[6-9]")) {
      wanted = "" + (Integer.parseInt(wanted) - 4); // Confluent Platform 7 contains Kafka 3.
    }
    return wanted.isEmpty() || wanted.equals(major(version))
        ? ""
        : ", which names another major version";
  }

  private static String major(String version) {
    return version.replaceFirst("\\D.*", "");
  }
}
