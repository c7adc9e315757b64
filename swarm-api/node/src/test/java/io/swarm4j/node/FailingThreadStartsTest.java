package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.node.FailingThreadStarts.Operation;
import io.swarm4j.testing.Repetitions;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Makes the starts of threads in Swarm4J, Ratis and gRPC fail in turn, and prints the list of their
 * places. By default, only the starts in the table below fail. {@code -Dswarm4j.failing.starts=.*}
 * selects all starts, as the exhaustive check does.
 */
@Tag("slow")
@Timeout(3600)
@Tag("jvms")
class FailingThreadStartsTest {
  static List<Arguments> operationsAndStarts() {
    String selected = System.getProperty("swarm4j.failing.starts", Repetitions.of("", ".*"));
    if (!selected.isEmpty()) {
      return Stream.of(Operation.values()).map(each -> Arguments.of(each, selected)).toList();
    }
    return List.of(
        Arguments.of(
            Operation.FORMATION,
            ".*(client-workers|FollowerState|tryToStart).* 2|.*reprocess 3|.*onReady 1"));
  }

  @ParameterizedTest
  @MethodSource("operationsAndStarts")
  void membersWorkAgainOrAskForARestart(Operation operation, String starts, @TempDir Path root)
      throws Exception {
    String output =
        OwnJvm.run(
            FailingThreadStarts.class,
            root,
            ThreadStartHook.option(root),
            "-Xmx2g",
            "-Doperation=" + operation,
            "-Dstarts=" + starts);

    System.out.println(output);
    assertThat(output.lines().filter(line -> line.matches("(outcome|Exception in|.* run has) .*")))
        .contains(FailingThreadStarts.PASSED);
  }
}
