package io.swarm4j.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prepares this JVM's cgroup v2 group to contain the groups of tasks. In version 2, a group can
 * contain either processes or child groups with limits, but not both. The JVM therefore moves into
 * a child group, which is a sibling of the tasks' groups. Methods block on file I/O.
 */
final class OwnCgroup {
  private static final String LEAF = "swarm4j-node";
  private static final String PROCESSES = "cgroup.procs";

  private OwnCgroup() {}

  /**
   * Moves this JVM out of its control group if necessary, and returns the group below which the
   * tasks' groups can be created. Returns an empty optional if the group is not writable, contains
   * unrelated processes, or is managed by systemd.
   *
   * @param group the control group that this JVM is currently in
   */
  static synchronized Optional<Path> vacate(Path group) throws IOException {
    if (group.endsWith(LEAF)) {
      // Returns the parent control group, because another runtime in this JVM has already moved the
      // JVM from there into this child group.
      return Optional.ofNullable(group.getParent());
    } else if (!Files.isWritable(group)) {
      return Optional.empty();
    } else if (!Files.exists(group.resolve("cgroup.type"))) {
      // The JVM need not move, because the root control group may contain both processes and child
      // groups.
      return Optional.of(group);
    }
    List<String> present = Files.readAllLines(group.resolve(PROCESSES));
    if (belongsToSystemd(group) || !ownProcesses().containsAll(present)) {
      return Optional.empty();
    }
    Path leaf = Files.createDirectories(group.resolve(LEAF));
    for (String pid : present) {
      Files.writeString(leaf.resolve(PROCESSES), pid);
    }
    return Optional.of(group);
  }

  /**
   * Returns whether the group is a systemd unit without {@code Delegate=yes}. In such a unit,
   * systemd would disable the controllers again, and would stop the whole unit when a task runs out
   * of memory.
   */
  private static boolean belongsToSystemd(Path group) throws IOException {
    if (!group.toString().matches(".*\\.(service|scope)")) {
      return false;
    }
    var attributes = Files.getFileAttributeView(group, UserDefinedFileAttributeView.class);
    return attributes == null || !attributes.list().contains("delegate");
  }

  private static Set<String> ownProcesses() {
    ProcessHandle self = ProcessHandle.current();
    return Stream.concat(Stream.of(self), self.descendants())
        .map(process -> Long.toString(process.pid()))
        .collect(Collectors.toSet());
  }
}
