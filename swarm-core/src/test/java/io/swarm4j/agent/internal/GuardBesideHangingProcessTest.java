package io.swarm4j.agent.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.os.internal.MarkedProcesses;
import io.swarm4j.testing.Surroundings;
import io.swarm4j.testing.TestJvm;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a guard in namespaces of its own, where a pipe without a writer replaces one environment.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Timeout(120)
class GuardBesideHangingProcessTest {
  @Test
  void taskIsKilledAlthoughTheEnvironmentOfAnotherProcessCannotBeRead(@TempDir Path folder)
      throws Exception {
    Surroundings.require(
        new ProcessBuilder("sh", "-c", "unshare -pf --mount-proc true").start().waitFor() == 0,
        "the right to create namespaces");
    String script = "sleep 300 & mkfifo \"$0\" && mount --bind \"$0\" /proc/$!/environ && \"$@\"";

    Process jvm =
        TestJvm.of(GuardedTask.class)
            .under(
                List.of(
                    "unshare",
                    "-pf",
                    "--mount-proc",
                    "sh",
                    "-c",
                    script,
                    folder.resolve("pipe").toString()))
            .process()
            .redirectErrorStream(true)
            .start();

    assertThat(new String(jvm.getInputStream().readAllBytes(), UTF_8)).contains("killed: true");
  }

  static final class GuardedTask {
    private GuardedTask() {}

    public static void main(String[] args) throws Exception {
      String mark = UUID.randomUUID().toString();
      Process task = new ProcessBuilder("setsid", "sleep", "300").start();
      GuardProcess guard =
          GuardProcess.start(
              MarkedProcesses.ofProcess(mark, "MARK=" + mark),
              ProcessHandle.current().pid(),
              GuardProcess.now() + 30_000,
              task.pid());
      guard.renew(GuardProcess.now(), task.pid(), MarkedProcesses.birth(task.pid()));
      System.out.println("killed: " + task.waitFor(30, TimeUnit.SECONDS));
    }
  }
}
