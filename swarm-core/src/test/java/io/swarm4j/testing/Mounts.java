package io.swarm4j.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Mounts temporary file systems for tests. This needs Linux and root. */
public final class Mounts {

  private Mounts() {}

  /** Mounts a new file system, or skips the test if this process cannot mount. */
  public static void make(String type, Path folder, String options) throws Exception {
    Surroundings.require(
        Files.isWritable(Path.of("/proc/sys/kernel/hostname")),
        "Linux and root, to mount file systems");
    run("mount", "-t", type, "-o", options, "swarm4j-test", folder.toString());
  }

  /** Changes the size of a {@code tmpfs}, for example to {@code 8m}. */
  public static void resize(Path folder, String size) throws Exception {
    run("mount", "-o", "remount,size=" + size, folder.toString());
  }

  /** Unmounts a file system. */
  public static void end(Path folder) throws Exception {
    run("umount", "-l", folder.toString());
  }

  private static void run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(String.join(" ", command) + ": " + said);
    }
  }
}
