package io.swarm4j.examples.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Limits the CPU time of a process with a control group of its own. This needs Linux and root. */
final class CpuQuota implements AutoCloseable {
  private static final Path UNIFIED = Path.of("/sys/fs/cgroup");
  private static final boolean VERSION_1 = Files.exists(UNIFIED.resolve("cpu/cpu.cfs_quota_us"));

  private final long pid;
  private final Path former;
  private final Path group;

  CpuQuota(long pid) throws IOException {
    this.pid = pid;
    String line =
        Files.readAllLines(Path.of("/proc/" + pid + "/cgroup")).stream()
            .filter(each -> each.matches(VERSION_1 ? "\\d+:(.*,)?cpu(,.*)?:.*" : "0::.*"))
            .findFirst()
            .orElseThrow();
    this.former = root().resolve(line.split(":/", 2)[1]);
    // Version 2 allows no controller below a group that has processes.
    this.group =
        Files.createDirectory((VERSION_1 ? former : root()).resolve("swarm4j-faults-" + pid));
  }

  static boolean isPossible() throws IOException {
    Path controllers = UNIFIED.resolve("cgroup.subtree_control");
    return Files.isWritable(root())
        && (VERSION_1
            || (Files.exists(controllers)
                && Files.readString(controllers).matches("(?s).*\\bcpu\\b.*")));
  }

  private static Path root() {
    return VERSION_1 ? UNIFIED.resolve("cpu") : UNIFIED;
  }

  void limitTo(int percentOfACore) throws IOException {
    Files.writeString(
        group.resolve(VERSION_1 ? "cpu.cfs_quota_us" : "cpu.max"),
        String.valueOf(percentOfACore * 1000));
    Files.writeString(group.resolve("cgroup.procs"), String.valueOf(pid));
  }

  @Override
  public void close() throws IOException {
    try {
      Files.writeString(former.resolve("cgroup.procs"), String.valueOf(pid));
    } finally {
      Files.delete(group);
    }
  }
}
