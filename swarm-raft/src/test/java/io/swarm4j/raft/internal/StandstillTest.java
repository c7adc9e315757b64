package io.swarm4j.raft.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.TestJvm;
import java.io.BufferedReader;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests pauses of a whole JVM, as a busy machine or a long garbage collection causes them. */
@Timeout(90)
@Tag("slow")
class StandstillTest {
  private static final int WRITES = 20;

  @TempDir Path directory;

  /** A program that runs a leader, and prints on request how often it has lost its leadership. */
  static final class Leading {
    public static void main(String[] args) throws Exception {
      try (TestGroup group = new TestGroup(Path.of(args[0]))) {
        group.found("a");
        TestRaftMember leader = group.awaitLeader();
        System.out.println("leads");
        if (System.in.read() >= 0) {
          for (int i = 0; i < WRITES; i++) {
            leader.writeAndAwait("s" + i);
          }
          System.out.println("lost " + leader.lost());
        }
      }
      Runtime.getRuntime().halt(0);
    }
  }

  @Test
  void leaderKeepsItsLeadershipAfterAProcessPause() throws Exception {
    Process child =
        TestJvm.of(Leading.class)
            .arguments(directory.toString())
            .process()
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (BufferedReader output = child.inputReader(UTF_8)) {
      await("leads", output);

      String standstill = "kill -STOP $1 && sleep 1; kill -CONT $1";
      String pid = Long.toString(child.pid());
      assertThat(new ProcessBuilder("sh", "-c", standstill, "sh", pid).start().waitFor()).isZero();
      child.outputWriter(UTF_8).append("\n").flush();

      assertThat(await("lost", output)).isEqualTo("lost 0");
    } finally {
      child.destroyForcibly();
    }
  }

  private static String await(String beginning, BufferedReader output) throws Exception {
    String line = output.readLine();
    while (line != null && !line.startsWith(beginning)) {
      line = output.readLine();
    }
    return line;
  }
}
