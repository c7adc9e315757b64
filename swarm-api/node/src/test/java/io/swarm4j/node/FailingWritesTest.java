package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.node.FailingWrites.Operation;
import io.swarm4j.testing.Repetitions;
import io.swarm4j.testing.Surroundings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Makes the writes, syncs and renames of a manager fail in turn. By default, only the calls and
 * occurrences in the table below fail. {@code -Dswarm4j.failing.calls=.*} selects all calls, as the
 * exhaustive check does.
 */
@Tag("integration")
@Timeout(3600)
class FailingWritesTest {
  static List<Arguments> operationsAndCalls() {
    String selected = System.getProperty("swarm4j.failing.calls", Repetitions.of("", ".*"));
    if (!selected.isEmpty()) {
      return Stream.of(Operation.values()).map(each -> Arguments.of(each, selected)).toList();
    }
    return List.of(
        Arguments.of(Operation.FOUNDING, "(write .*raft-meta.tmp|sync .*/tmp) 1"),
        Arguments.of(Operation.ELECTION_AND_RESTART, "write .*raft-meta.tmp 1"),
        Arguments.of(
            Operation.RECEIVED_SNAPSHOT,
            "(write .*raft-meta.conf.tmp|rename .*log_inprogress_#) 1|sync m0/raft/# 2"),
        Arguments.of(Operation.CHANGE_OF_VOTERS, "write .*raft-meta.conf.tmp [47]"));
  }

  @ParameterizedTest
  @MethodSource("operationsAndCalls")
  void managerKeepsItsVotersAndConfirmedWrites(
      Operation operation, String calls, @TempDir Path root) throws Exception {
    assertPasses(
        FailingWrites.class, root, "-Xmx2g", "-Doperation=" + operation, "-Dcalls=" + calls);
  }

  @Test
  void managerReportsADiskThatKeepsFailingWhileItReceivesASnapshot(@TempDir Path root)
      throws Exception {
    assertPasses(DiskFailsDuringSnapshot.class, root, "-Xmx2g");
  }

  private void assertPasses(Class<?> program, Path root, String... options) throws Exception {
    Surroundings.require(
        Files.exists(Path.of("/proc/self/fd")) && Files.exists(Path.of("/usr/bin/gcc")),
        "Linux and gcc");
    Path source = Path.of(getClass().getResource("failing-calls.c").toURI());
    Path library = root.resolve("failing-calls.so");
    Process compiler =
        new ProcessBuilder(
                "gcc",
                "-Wall",
                "-Werror",
                "-shared",
                "-fPIC",
                "-o",
                library.toString(),
                source.toString())
            .redirectErrorStream(true)
            .start();
    assertThat(compiler.getInputStream()).hasContent("");
    assertThat(compiler.waitFor()).isZero();

    String output =
        OwnJvm.runUnder(List.of("env", "LD_PRELOAD=" + library), program, root, options);
    System.out.println(output);
    assertThat(
            output
                .lines()
                .filter(line ->
                    line.startsWith("outcome")
                        || line.startsWith("Exception in")
                        || line.equals(FailingWrites.PASSED)))
        .contains(FailingWrites.PASSED);
  }
}
