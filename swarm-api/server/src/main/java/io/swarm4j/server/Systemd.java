package io.swarm4j.server;

import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** What a node does differently as a service of systemd. */
final class Systemd {
  private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(10);

  private Systemd() {}

  /** Whether the output of this process goes to the journal, where it stays and others read it. */
  static boolean keepsOutput() {
    String journal = System.getenv("JOURNAL_STREAM");
    if (journal == null) {
      return false;
    }
    // A terminal that systemd has started hands the variable down, but not the stream.
    try {
      Map<String, Object> output = Files.readAttributes(Path.of("/proc/self/fd/1"), "unix:dev,ino");
      return journal.equals(output.get("dev") + ":" + output.get("ino"));
    } catch (IOException unknown) {
      return true;
    }
  }

  /** Ends the start of a unit of the type {@code notify}; does nothing elsewhere. */
  static void tellReady(PrintStream out) {
    if (System.getenv("NOTIFY_SOCKET") == null) {
      return;
    }
    try {
      // Java has no unix sockets for datagrams.
      ProcessBuilder notify = new ProcessBuilder("systemd-notify", "--ready").inheritIO();
      Subprocess.run(notify, "", NOTIFY_TIMEOUT);
    } catch (IOException failed) {
      out.println("systemd does not hear that this node is ready: " + failed.getMessage());
    }
  }
}
