package io.swarm4j.server.internal;

import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Adapts a node to running as a systemd service. */
final class Systemd {
  private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(10);

  private Systemd() {}

  /**
   * Returns whether the standard output of this process goes to the systemd journal, where it is
   * stored and other users may read it.
   */
  static boolean writesToJournal() {
    String journal = System.getenv("JOURNAL_STREAM");
    if (journal == null) {
      return false;
    }
    // Checks that standard output has the device and inode that JOURNAL_STREAM names. The variable
    // alone is no proof, because a terminal that systemd has started inherits it but writes its
    // output elsewhere.
    try {
      Map<String, Object> output = Files.readAttributes(Path.of("/proc/self/fd/1"), "unix:dev,ino");
      return journal.equals(output.get("dev") + ":" + output.get("ino"));
    } catch (IOException unknown) {
      return true;
    }
  }

  /**
   * Notifies systemd that the node is ready, if the node runs in a unit with {@code Type=notify}.
   * Does nothing otherwise.
   */
  static void notifyReady(PrintStream out) {
    if (System.getenv("NOTIFY_SOCKET") == null) {
      return;
    }
    try {
      // Use the external command, because Java does not support Unix datagram sockets.
      ProcessBuilder notify = new ProcessBuilder("systemd-notify", "--ready").inheritIO();
      Subprocess.run(notify, "", NOTIFY_TIMEOUT);
    } catch (IOException failed) {
      out.println("systemd could not be notified that this node is ready: " + failed.getMessage());
    }
  }
}
