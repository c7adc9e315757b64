package io.swarm4j.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** File systems that a test makes for itself. Needs Linux and root. */
public final class Mounts {

  private Mounts() {}

  /** Mounts a new file system; skips the test where that cannot be. */
  public static void make(String type, Path folder, String options) throws Exception {
    Surroundings.require(
        Files.isWritable(Path.of("/proc/sys/kernel/hostname")),
        "Linux and root, to mount file systems");
    run("mount", "-t", type, "-o", options, "swarm4j-test", folder.toString());
  }

  /** Gives a file system of the type {@code tmpfs} another size, such as {@code 8m}. */
  public static void resize(Path folder, String size) throws Exception {
    run("mount", "-o", "remount,size=" + size, folder.toString());
  }

  /** Unmounts one. */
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
