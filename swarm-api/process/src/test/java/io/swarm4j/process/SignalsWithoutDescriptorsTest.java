package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.os.internal.MarkedProcesses;
import io.swarm4j.process.ProcFs.MarkedProcess;
import io.swarm4j.testing.DescriptorShortage;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.RealThread;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a temporary lack of file descriptors only delays the end of a task. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Timeout(120)
class SignalsWithoutDescriptorsTest {
  @ParameterizedTest
  @CsvSource({
    "stop, 'exit code 143, the detached process runs'",
    "kill, 'exit code 137, the detached process has ended'",
    "sweep, 'exit code 137, the detached process has ended'"
  })
  void theSignalArrivesWhenDescriptorsAreFreeAgain(String step, String result) throws IOException {
    assertThat(DescriptorShortage.outputOf(Application.class, step).lines())
        .containsAll(Application.FREE.stream().map(free -> free + " free: " + result).toList());
  }

  @Test
  void aShortageIsNotMistakenForAMachineThatCannotResetSignals() throws IOException {
    assertThat(DescriptorShortage.outputOf(FirstStart.class).lines()).containsExactly("done");
  }

  /** Builds the first command of a runtime during a shortage. */
  static final class FirstStart {
    private FirstStart() {}

    public static void main(String[] args) throws Exception {
      CommandPrefix.works(new CommandPrefix().words("loads the classes"));
      CommandPrefix prefix = new CommandPrefix();
      DescriptorShortage.run(new Thread(() -> prefix.words("task")), 0);
      System.out.println("done");
    }
  }

  /** Ends one task during each shortage, and prints what has become of its two processes. */
  static final class Application {
    /** The numbers of free descriptors. The first is enough to load the classes. */
    static final List<Integer> FREE = List.of(100, 1, 0, 2, 6);

    private Application() {}

    public static void main(String[] args) throws Exception {
      for (int free : FREE) {
        System.out.println(free + " free: " + end(args[0], free));
      }
    }

    private static String end(String step, int free) throws Exception {
      String mark = UUID.randomUUID().toString();
      ProcessBuilder builder =
          new ProcessBuilder("sh", "-c", "(sleep 300 >&- 2>&- & echo $!); exec sleep 300");
      builder.environment().put(MarkedProcess.VARIABLE, mark);
      Process leader = builder.start();
      long pid = Long.parseLong(leader.inputReader(StandardCharsets.UTF_8).readLine());
      ProcessHandle detached = ProcessHandle.of(pid).orElseThrow();
      try {
        Time time = new RealTime();
        RealThread.sleepUntil(
            time, MonotonicTime.now(time)); // Loading these classes needs a descriptor.
        ProcessTree tree = new ProcessTree(time);
        FutureTask<Boolean> ending =
            new FutureTask<>(() -> {
              switch (step) {
                case "stop" -> tree.signal(leader, "TERM");
                case "kill" -> tree.kill(leader, mark);
                default -> tree.killRemains(leader.pid(), mark);
              }
              return true;
            });
        DescriptorShortage.run(new Thread(ending), free);
        ending.get();
        return (leader.waitFor(10, TimeUnit.SECONDS)
                ? "exit code " + leader.exitValue()
                : "no exit")
            + ", the detached process "
            + (MarkedProcesses.isAlive(detached) ? "runs" : "has ended");
      } finally {
        detached.destroyForcibly();
        leader.destroyForcibly().waitFor();
      }
    }
  }
}
