package io.swarm4j.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the processes and files that a process runtime has left on the machine. */
final class Leftovers {
  private Leftovers() {}

  /** Returns the processes that were started by the runtime with the given data directory. */
  static List<String> processes(Path directory) throws IOException {
    return marked(identity(directory));
  }

  /** Returns the processes that were started by an open runtime. */
  static List<String> processesOf(ProcessRuntime runtime) throws IOException {
    return marked(runtime.identity());
  }

  private static List<String> marked(String identity) throws IOException {
    return ProcFs.processes().stream()
        .filter(process -> process.mark().startsWith(identity + "."))
        .map(Object::toString)
        .toList();
  }

  /**
   * Returns the runtime's remaining task directories, on disk and in shared memory, and its control
   * groups.
   */
  static List<String> files(Path directory) throws IOException {
    String identity = identity(directory);
    try (Stream<Path> tasks = Files.list(directory.resolve("tasks"));
        Stream<Path> memory = Files.list(Path.of("/dev/shm"));
        Stream<Path> groups = groups(new File("/sys/fs/cgroup"), 4)) {
      return Stream.of(
              tasks,
              memory.filter(file -> file.toString().contains(identity)),
              groups.filter(file -> file.toString().contains(identity)))
          .flatMap(files -> files)
          .map(Path::toString)
          .toList();
    }
  }

  /**
   * Lists the control groups below a directory. {@code Files.find} would fail if another test
   * removed its group during the walk.
   */
  private static Stream<Path> groups(File root, int depth) {
    File[] children = depth == 0 ? null : root.listFiles(File::isDirectory);
    return Stream.concat(
        Stream.of(root.toPath()),
        Stream.ofNullable(children).flatMap(Stream::of).flatMap(child -> groups(child, depth - 1)));
  }

  private static String identity(Path directory) throws IOException {
    try (DataDirectory data = DataDirectory.open(directory)) {
      return data.identity();
    }
  }
}
