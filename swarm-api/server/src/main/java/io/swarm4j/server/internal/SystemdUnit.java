package io.swarm4j.server.internal;

import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The systemd unit whose main process is a node that is about to restart.
 *
 * @param pid the id of that process
 * @param restarts how often systemd had restarted the unit before
 */
record SystemdUnit(String name, String pid, int restarts) {
  private static final Pattern SERVICE = Pattern.compile("/(\\w[^/\\n]*\\.service)");
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Returns the unit of a process, or null if the process is not the main process of a unit. */
  static @Nullable SystemdUnit of(String pid) {
    try {
      Matcher service = SERVICE.matcher(Files.readString(Path.of("/proc", pid, "cgroup")));
      Properties state = service.find() ? show(service.group(1)) : new Properties();
      return pid.equals(state.getProperty("ExecMainPID"))
          ? new SystemdUnit(service.group(1), pid, restartsIn(state))
          : null;
    } catch (IOException withoutSystemd) {
      return null;
    }
  }

  /** Checks whether a later process of the unit has ended, or systemd has given the unit up. */
  boolean hasFailedToStart() {
    try {
      Properties state = show(name);
      return "failed".equals(state.getProperty("ActiveState"))
          || restartsIn(state) > restarts + 1
          || (!pid.equals(state.getProperty("ExecMainPID"))
              && !state.getProperty("ExecMainCode", "0").equals("0"));
    } catch (IOException unknown) {
      return false;
    }
  }

  private static int restartsIn(Properties state) {
    return Integer.parseInt(state.getProperty("NRestarts", "0"));
  }

  private static Properties show(String unit) throws IOException {
    ProcessBuilder show =
        new ProcessBuilder(
            "systemctl", "show", "--property=ActiveState,NRestarts,ExecMainPID,ExecMainCode", unit);
    Properties state = new Properties();
    state.load(
        new StringReader(
            Subprocess.run(show.redirectError(ProcessBuilder.Redirect.DISCARD), "", TIMEOUT)
                .output()));
    return state;
  }
}
