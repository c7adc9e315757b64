package io.swarm4j.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds executable files by command name, as a shell does. */
final class Executables {
  /** The default search path of tasks. */
  static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private Executables() {}

  /**
   * Returns the executable file that a command name refers to, or an empty optional if there is
   * none.
   *
   * @param workingDir the folder against which relative paths are resolved
   * @param searchPath the colon-separated folders to search if the name contains no slash
   */
  static Optional<Path> find(String name, Path workingDir, String searchPath) {
    List<Path> candidates = new ArrayList<>();
    if (name.contains("/")) {
      candidates.add(workingDir.resolve(name));
    } else {
      for (String each : searchPath.split(":")) {
        candidates.add(workingDir.resolve(each).resolve(name));
      }
    }
    return candidates.stream()
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }
}
