package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Container.Exit;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that signals stop tasks even if the JVM was started with those signals ignored. */
@Timeout(60)
@Tag("slow")
class IgnoredSignalsTest {
  private static final List<String> SIGNALS = List.of("HUP", "INT", "QUIT", "TERM", "USR1");

  @TempDir Path dir;

  /** A program that stops one task with each signal, and prints the exit codes. */
  static final class Ending {
    public static void main(String[] args) throws Exception {
      try (ProcessRuntime runtime =
          ProcessRuntime.builder(new RealTime(), Path.of(args[0])).build()) {
        for (String signal : SIGNALS) {
          Container container =
              runtime.create(
                  TestTask.of(ContainerSpec.of("process").withCommand(List.of("sleep", "2007")))
                      .context());
          container.start().toCompletableFuture().get(20, TimeUnit.SECONDS);
          container.signal(signal);
          Exit exit = container.exit().toCompletableFuture().get(20, TimeUnit.SECONDS);
          System.out.println(signal + " " + exit.code());
        }
      }
    }
  }

  private static String outputWithIgnoredSignals(List<String> command)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("sh", "-c"));
    words.add("trap '' " + String.join(" ", SIGNALS) + "; exec \"$@\"");
    words.add("sh");
    words.addAll(command);
    Process process =
        new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try {
      String text =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      process.waitFor();
      return text;
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void taskOfAJvmThatIgnoresSignalsEndsByThem() throws Exception {
    List<String> command = new ArrayList<>(JavaPrograms.command(Ending.class));
    command.add(dir.toString());

    assertThat(outputWithIgnoredSignals(command).lines())
        .containsExactly("HUP 129", "INT 130", "QUIT 131", "TERM 143", "USR1 138");
  }

  @Test
  void everyAvailableCommandPrefixResetsIgnoredSignals() throws Exception {
    List<String> look = List.of("grep", "SigIgn", "/proc/self/status");
    // The higher bits are signals of the C library.
    assertThat(outputWithIgnoredSignals(look)).endsWith("4207");

    List<List<String>> present =
        CommandPrefix.RESETS.stream().filter(CommandPrefix::works).toList();

    assertThat(present).isNotEmpty();
    for (List<String> means : present) {
      List<String> command = new ArrayList<>(means);
      command.addAll(look);
      assertThat(outputWithIgnoredSignals(command)).as("%s", means).endsWith("0000");
    }
  }
}
