package io.swarm4j.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.os.internal.MarkedProcesses;
import io.swarm4j.testing.DescriptorShortage;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the guard in a child JVM whose application has used up the file descriptors. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Timeout(120)
class GuardWithoutDescriptorsTest {
  @ParameterizedTest
  @CsvSource({"finish, 0, ended", "finish, 1, ended", "supervise, 0, supervised"})
  void theGuardDoesNotMistakeAnUnreadableProcessForAnEndedOne(
      String step, String free, String result) throws Exception {
    assertThat(DescriptorShortage.outputOf(Application.class, step, free))
        .contains("the task is " + result);
  }

  /** Runs one step of a guard during the shortage, and prints what has become of the task. */
  static final class Application {
    private Application() {}

    public static void main(String[] args) throws Exception {
      String mark = UUID.randomUUID().toString();
      Loop clock = new VirtualTime(1).newLoop("agent");
      List<Runnable> supervision = new ArrayList<>();
      LeaseGuard guard = new LeaseGuard("db.1", supervision::add);
      guard.runUnder(new TaskLease(clock, MonotonicTime.now(clock).plus(Duration.ofMinutes(5))));
      guard.arm(
          MarkedProcesses.ofProcess(mark, "MARK=" + mark), ProcessHandle.current().pid(), true);
      ProcessBuilder builder = new ProcessBuilder("sleep", "300");
      builder.environment().put("MARK", mark);
      Process task = builder.start();
      try {
        if (args[0].equals("finish")) {
          FutureTask<Boolean> finish =
              new FutureTask<>(() -> {
                guard.finish();
                return true;
              });
          DescriptorShortage.run(new Thread(finish), Integer.parseInt(args[1]));
          finish.get();
          System.out.println(
              "the task is " + (MarkedProcesses.isAlive(task.toHandle()) ? "running" : "ended"));
        } else {
          guard.started(task.pid());
          Thread supervisor = new Thread(supervision.get(0));
          DescriptorShortage.run(supervisor, Integer.parseInt(args[1]));
          System.out.println(
              "the task is " + (supervisor.isAlive() && task.isAlive() ? "supervised" : "lost"));
        }
      } finally {
        guard.dismiss();
        task.destroyForcibly();
      }
    }
  }
}
