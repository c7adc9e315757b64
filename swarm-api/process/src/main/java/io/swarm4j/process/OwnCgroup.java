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
 * The control group of this JVM in version 2, where a group has either processes or limited groups
 * below it. So the JVM moves into a group of its own, beside those of its tasks. Blocks.
 */
final class OwnCgroup {
  private static final String LEAF = "swarm4j-node";
  private static final String PROCESSES = "cgroup.procs";

  private OwnCgroup() {}

  /**
   * The group below which tasks can get theirs; empty if the one of this JVM belongs to others.
   *
   * @param group where this JVM is
   */
  static synchronized Optional<Path> vacate(Path group) throws IOException {
    if (group.endsWith(LEAF)) {
      return Optional.ofNullable(group.getParent()); // by another runtime of this JVM
    } else if (!Files.isWritable(group)) {
      return Optional.empty();
    } else if (!Files.exists(group.resolve("cgroup.type"))) {
      return Optional.of(group); // the machine's root may have both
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
   * Without {@code Delegate=yes}, systemd takes controllers away again, and stops the whole unit
   * when a task runs out of memory.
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
