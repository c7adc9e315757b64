package io.swarm4j.images.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shared helpers for the stand-ins of this package, which run locally installed programs in place
 * of container images.
 */
final class Installation {
  private static final Logger LOG = LoggerFactory.getLogger(Installation.class);
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  /**
   * The name of an environment variable that lists the variables which have no effect on the task.
   * These variables configure the container image, but the task runs a locally installed program
   * instead. The list is printed in the first lines of the task's log.
   */
  static final String IGNORED = "STAND_IN_IGNORED";

  private Installation() {}

  /**
   * Finds an installed program. The normal implementation is {@link io.swarm4j.StandIn#find}, which
   * tests replace.
   */
  interface Finder {
    Optional<Path> find(String name, List<Path> folders);
  }

  /**
   * Returns the path of a program with symbolic links resolved, because the other programs of its
   * package are in the same folder as the real file.
   */
  static Path real(Path link) {
    try {
      return link.toRealPath();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns the port in a variable, or the default if the variable holds no port. */
  static int port(Map<String, String> env, String name, int byDefault) {
    String value = env.getOrDefault(name, "");
    return value.matches("[1-9][0-9]{0,4}") ? Integer.parseInt(value) : byDefault;
  }

  /**
   * Warns about environment variables that have no effect on {@code program}. The program is
   * installed on this machine and runs in place of a container image, but does not support all of
   * the image's variables. The warning appears in this JVM's log and in the log of the task.
   *
   * @param names a regular expression that matches the names of the unsupported variables
   * @return the program to run, which writes the warning to the task's log
   */
  static Program ignoring(Program program, String product, Map<String, String> env, String names) {
    List<String> ignored =
        env.keySet().stream().filter(name -> name.matches(names)).sorted().toList();
    if (ignored.isEmpty()) {
      return program;
    }
    if (WARNED.add(product + ignored)) {
      LOG.warn("the variables {} have no effect on the stand-in for {}", ignored, product);
    }
    return program.withEnv(IGNORED, String.join(" ", ignored));
  }

  /**
   * Returns a program that runs a shell script from this package's resources. The remaining
   * parameters become the script's arguments, in order.
   *
   * @param name the file name of the script
   * @param program the installed executable that the script uses
   * @param text the first line that a server's script prints to the log, or an empty string for a
   *     client's script
   * @param more any further arguments
   */
  static Program script(String name, Path program, String text, String... more) {
    String script = resource("common.sh") + resource(name);
    return Program.command(
        Stream.concat(
                Stream.of("/bin/sh", "-c", script, name, program.toString(), escaped(text)),
                Stream.of(more))
            .toArray(String[]::new));
  }

  /**
   * Encodes a text for {@code printf}. The runtime would otherwise take {@code postgres:15} for a
   * service and a port, and replace it by an address.
   */
  private static String escaped(String text) {
    StringBuilder octal = new StringBuilder();
    for (byte each : text.getBytes(UTF_8)) {
      octal.append(each == ' ' ? " " : String.format(Locale.ROOT, "\\%03o", each & 0xff));
    }
    return octal.toString();
  }

  /**
   * Reads a shell script from this package's resources. Comment lines are removed, because the
   * runtime would search them for host names and ports to rewrite.
   */
  private static String resource(String name) {
    try (InputStream source = Installation.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(source, name).readAllBytes(), UTF_8)
          .replaceAll("(?m)^ *#.*\n", "");
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
