package io.swarm4j.examples;

import java.nio.file.Files;
import java.nio.file.Path;

/** Locates the files that come with the examples, regardless of the working directory. */
public final class ExamplesHome {
  /**
   * The system property in which the script {@code examples/run} passes the path of the examples
   * folder.
   */
  private static final String PROPERTY = "examples.home";

  private ExamplesHome() {}

  /** Returns the path of a compose file that comes with the examples. */
  static Path stack(String name) {
    return file("stacks").resolve(name);
  }

  /** Returns the absolute path of a file or folder in the examples folder. */
  public static Path file(String name) {
    String given = System.getProperty(PROPERTY);
    Path home =
        Path.of(given != null ? given : Files.isDirectory(Path.of("stacks")) ? "" : "examples");
    return home.toAbsolutePath().resolve(name);
  }
}
