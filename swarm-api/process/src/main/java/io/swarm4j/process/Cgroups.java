package io.swarm4j.process;

import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the Linux control groups (version 1 or 2) that enforce the resource limits of tasks. The
 * groups are created below this JVM's own group, if the JVM is allowed to do so. Instances are
 * immutable, and their methods block on file I/O.
 */
final class Cgroups {
  private static final Logger LOG = LoggerFactory.getLogger(Cgroups.class);
  private static final List<String> CONTROLLERS = List.of("memory", "cpu", "pids");
  private static final long PERIOD_MICROS = 100_000;
  private static final long MIN_QUOTA_MICROS = 1_000;
  private static final double NANOS_PER_CPU = 1e9;

  /**
   * The version of control groups that this JVM can use. {@code NONE} means that limits cannot be
   * enforced.
   */
  enum Version {
    NONE,
    V1,
    V2
  }

  private final Version version;

  /**
   * The parent folder of the tasks' groups, for each usable controller. In version 2, all
   * controllers have the same folder.
   */
  private final Map<String, Path> own;

  private Cgroups(Version version, Map<String, Path> own) {
    this.version = version;
    this.own = own;
  }

  /** Detects which control groups this JVM can create on this machine. */
  static Cgroups detect() {
    return detect(Path.of("/sys/fs/cgroup"), Path.of("/proc/self/cgroup"));
  }

  /**
   * Detects which control groups this JVM can create, using the given paths. With version 2, this
   * may move the JVM into a child group (see {@link OwnCgroup}).
   *
   * @param root the mount point of the cgroup file system
   * @param self the file that lists the groups of this process, normally {@code /proc/self/cgroup}
   */
  static Cgroups detect(Path root, Path self) {
    try {
      List<String> memberships = Files.readAllLines(self);
      if (Files.exists(root.resolve("cgroup.controllers"))) {
        return v2(root, memberships);
      }
      return v1(root, memberships);
    } catch (IOException notLinuxOrNotAllowed) {
      return new Cgroups(Version.NONE, Map.of());
    }
  }

  private static Cgroups v1(Path root, List<String> memberships) {
    Map<String, Path> found = new LinkedHashMap<>();
    for (String membership : memberships) {
      String[] parts = membership.split(":", 3);
      for (String controller : parts[1].split(",")) {
        Path mount = root.resolve(controller);
        Path group = mount.resolve(parts[2].substring(1));
        // Falls back to the root of the mount, because inside a container that root is the
        // process's own control group.
        Path existing = Files.isDirectory(group) ? group : mount;
        if (CONTROLLERS.contains(controller) && Files.isWritable(existing)) {
          found.put(controller, existing);
        }
      }
    }
    return new Cgroups(found.isEmpty() ? Version.NONE : Version.V1, found);
  }

  private static Cgroups v2(Path root, List<String> memberships) throws IOException {
    Path group = root;
    for (String membership : memberships) {
      if (membership.startsWith("0::/")) {
        Path named = root.resolve(membership.substring("0::/".length()));
        group = Files.isDirectory(named) ? named : root;
      }
    }
    Map<String, Path> found = new LinkedHashMap<>();
    Path parent = OwnCgroup.vacate(group).orElse(null);
    if (parent != null) {
      for (String controller : CONTROLLERS) {
        if (delegate(parent, controller)) {
          found.put(controller, parent);
        }
      }
    }
    return new Cgroups(found.isEmpty() ? Version.NONE : Version.V2, found);
  }

  /**
   * Enables the controller for the children of {@code group} if necessary, and returns whether it
   * is enabled.
   */
  private static boolean delegate(Path group, String controller) throws IOException {
    Path control = group.resolve("cgroup.subtree_control");
    if (Files.readString(control).contains(controller)) {
      return true;
    }
    try {
      Files.writeString(control, "+" + controller);
      return true;
    } catch (IOException refused) {
      LOG.debug("the cgroup controller {} cannot be enabled below {}", controller, group);
      return false;
    }
  }

  Version version() {
    return version;
  }

  /** Returns whether all of the requested limits can be enforced. */
  boolean canEnforce(ResourceRequirements wanted) {
    return needed(wanted).stream().allMatch(own::containsKey);
  }

  private static List<String> needed(ResourceRequirements wanted) {
    List<String> controllers = new ArrayList<>();
    Resources limits = wanted.limits();
    if ((limits != null && limits.memoryBytes() > 0) || wanted.memorySwappiness() != null) {
      controllers.add("memory");
    }
    if (limits != null && limits.nanoCpus() > 0) {
      controllers.add("cpu");
    }
    if (wanted.pidsLimit() > 0) {
      controllers.add("pids");
    }
    return controllers;
  }

  /**
   * Creates the control groups of a task and sets those of the requested limits that can be
   * enforced. Returns an empty optional if there is no such limit.
   */
  Optional<TaskCgroup> create(String name, ResourceRequirements wanted) throws IOException {
    List<Path> folders = new ArrayList<>();
    for (String controller : needed(wanted)) {
      Path parent = own.get(controller);
      if (parent != null) {
        Path folder = parent.resolve(name);
        Files.createDirectories(folder);
        if (!folders.contains(folder)) {
          folders.add(folder);
        }
        limit(folder, controller, wanted);
      }
    }
    return folders.isEmpty() ? Optional.empty() : Optional.of(new TaskCgroup(folders));
  }

  private void limit(Path folder, String controller, ResourceRequirements wanted)
      throws IOException {
    boolean first = version == Version.V1;
    Resources limits = wanted.limits() == null ? Resources.NONE : wanted.limits();
    switch (controller) {
      case "memory" -> limitMemory(folder, limits.memoryBytes(), wanted);
      case "cpu" -> {
        long quota =
            Math.max(
                MIN_QUOTA_MICROS, Math.round(limits.nanoCpus() / NANOS_PER_CPU * PERIOD_MICROS));
        if (first) {
          Files.writeString(folder.resolve("cpu.cfs_period_us"), Long.toString(PERIOD_MICROS));
          Files.writeString(folder.resolve("cpu.cfs_quota_us"), Long.toString(quota));
        } else {
          Files.writeString(folder.resolve("cpu.max"), quota + " " + PERIOD_MICROS);
        }
      }
      default -> Files.writeString(folder.resolve("pids.max"), Long.toString(wanted.pidsLimit()));
    }
  }

  /**
   * Sets the memory and swap limits of a group. A task with a memory limit gets no swap space
   * unless it requests some.
   */
  private void limitMemory(Path folder, long bytes, ResourceRequirements wanted)
      throws IOException {
    long swap = Objects.requireNonNullElse(wanted.swapBytes(), 0L);
    boolean unlimited = swap == ResourceRequirements.UNLIMITED_SWAP;
    if (bytes > 0 && version == Version.V1) {
      Files.writeString(folder.resolve("memory.limit_in_bytes"), Long.toString(bytes));
      writeIfThere(folder.resolve("memory.memsw.limit_in_bytes"), unlimited ? -1 : bytes + swap);
    } else if (bytes > 0) {
      Files.writeString(folder.resolve("memory.max"), Long.toString(bytes));
      writeIfThere(folder.resolve("memory.swap.max"), unlimited ? "max" : swap);
    }
    // Version 2 has no swappiness file, so the setting is ignored there.
    if (wanted.memorySwappiness() != null) {
      writeIfThere(folder.resolve("memory.swappiness"), wanted.memorySwappiness());
    }
  }

  private static void writeIfThere(Path file, Object value) throws IOException {
    if (Files.exists(file)) {
      Files.writeString(file, value.toString());
    }
  }
}
