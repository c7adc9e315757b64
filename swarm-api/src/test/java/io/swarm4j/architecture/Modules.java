package io.swarm4j.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.stream.Stream;

/** Lists the packages that belong to each module. */
final class Modules {

  static final String[] CORE =
      packages(
          "model",
          "store",
          "time",
          "orchestrator",
          "dispatcher",
          "agent",
          "archive",
          "assembly",
          "write",
          "formation",
          "security",
          "event",
          "stream",
          "text",
          "volume",
          "os");
  static final String[] SCHEDULER = packages("scheduler");
  static final String[] NETWORK = packages("network");
  static final String[] RAFT = packages("raft");
  static final String[] API =
      Stream.concat(
              Stream.of("io.swarm4j"),
              Stream.of(
                  packages(
                      "internal",
                      "engine",
                      "node",
                      "compose",
                      "docker",
                      "process",
                      "programs",
                      "images",
                      "sim",
                      "jackson",
                      "junit",
                      "micrometer",
                      "spring",
                      "server")))
          .toArray(String[]::new);

  /**
   * The package of the Java agent, which runs inside the JVMs of programs and may use only the JDK.
   */
  static final String JAVA_AGENT = "io.swarm4j.programs.internal.agent";

  /** The production classes of all modules, without examples, tests and test fixtures. */
  static final JavaClasses PRODUCTION = production();

  private Modules() {}

  /**
   * Returns ArchUnit patterns for the named packages below {@code io.swarm4j}, including their
   * subpackages.
   */
  static String[] packages(String... names) {
    return Stream.of(names).map(name -> "io.swarm4j." + name + "..").toArray(String[]::new);
  }

  static String[] all(String[]... patterns) {
    return Stream.of(patterns).flatMap(Stream::of).toArray(String[]::new);
  }

  private static JavaClasses production() {
    ImportOption own =
        location ->
            !location.contains("/test-classes/")
                && !location.contains("-tests.jar")
                && !location.contains("/shaded/"); // Shaded libraries are not project code.
    return new ClassFileImporter().withImportOption(own).importPackages("io.swarm4j");
  }
}
