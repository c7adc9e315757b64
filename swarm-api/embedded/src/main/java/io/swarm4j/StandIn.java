package io.swarm4j;

import io.swarm4j.internal.runtime.InstalledPrograms;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Supplies a local {@link Program} as a substitute for a container image, such as an installed
 * PostgreSQL server for the image {@code postgres}.
 *
 * <p>Implementations are discovered through {@link java.util.ServiceLoader}. They are consulted for
 * those images of a stack for which nothing else is registered; see {@link Swarm.Builder#standIns}.
 * See {@code docs/stand-ins.md} in the manual.
 *
 * @since 0.4.0
 */
@FunctionalInterface
public interface StandIn {
  /**
   * Returns the program that substitutes for an image.
   *
   * @param repository the image's repository without the default registry, such as {@code postgres}
   *     or {@code apache/kafka}
   * @param tag the image's tag, such as {@code 16-alpine}, or {@code latest} if the reference has
   *     no tag
   * @return the program, or empty if this provider does not know the image
   * @throws io.swarm4j.model.SwarmException if this provider knows the image but the program is not
   *     installed; the image's tasks then fail with the exception's message, which should explain
   *     how to install the program
   */
  Optional<Program> programFor(String repository, String tag);

  /**
   * Finds an installed program, first in the given folders and then on this JVM's {@code PATH}.
   *
   * @param name the name of the executable file, such as {@code memcached}
   * @param folders folders in which packages install the program; they need not exist
   * @return the first executable file of that name, or empty if there is none
   * @since 0.5.0
   */
  static Optional<Path> find(String name, List<Path> folders) {
    return InstalledPrograms.find(name, folders);
  }

  /**
   * Returns the first version number that a program prints for {@code --version}. The result is
   * cached.
   *
   * @param program the path of the executable
   * @return the version number, such as {@code 1.6.18}
   * @throws io.swarm4j.model.UnavailableException if the program cannot be run or prints no version
   * @since 0.5.0
   */
  static String versionOf(Path program) {
    return InstalledPrograms.versionOf(program);
  }

  /**
   * Logs, once per JVM, which program stands in for an image. If the image names another product or
   * major version, the entry is a warning, and each failure of the image's tasks begins with that
   * difference.
   *
   * @param product the name of the installed program, such as {@code PostgreSQL}
   * @param version the version of the installed program
   * @param repository the repository of the image, such as {@code postgres}
   * @param tag the tag of the image
   * @return the logged sentence, such as {@code PostgreSQL 15.8 stands in for postgres:16}, which
   *     the program can print as the first line of a task's log
   * @since 0.5.0
   */
  static String announce(String product, String version, String repository, String tag) {
    return InstalledPrograms.announce(product, version, repository, tag);
  }
}
