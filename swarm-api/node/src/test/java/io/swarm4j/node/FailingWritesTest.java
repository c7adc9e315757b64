package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.Repetitions;
import io.swarm4j.testing.Surroundings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Makes the writes, syncs and renames of a manager fail in turn. By default, only the calls and
 * occurrences in the table below fail. {@code -Dswarm4j.failing.calls=.*} selects all calls, as the
 * weekly workflow does.
 */
@Tag("integration")
@Timeout(3600)
class FailingWritesTest {
  @ParameterizedTest
  @CsvSource({
    "FOUNDING, (write .*raft-meta.tmp|sync .*/tmp) 1",
    "JOINING, rename .*member.tmp 1",
    "ELECTION_AND_RESTART, write .*raft-meta.tmp 1",
    "SNAPSHOT, rename .*log_inprogress_# 1",
    "RECEIVED_SNAPSHOT, (write .*raft-meta.conf.tmp|rename .*log_inprogress_#) 1",
    "CHANGE_OF_VOTERS, write .*raft-meta.conf.tmp [47]",
    "ROTATION_OF_ROOT, rename .*certificate.pem.tmp 1",
    "SINGLE_MANAGER, rename .*data-keys.tmp 1"
  })
  void managerKeepsItsVotersAndConfirmedWrites(String operation, String calls, @TempDir Path root)
      throws Exception {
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
        OwnJvm.runUnder(
            List.of("env", "LD_PRELOAD=" + library),
            FailingWrites.class,
            root,
            "-Xmx2g",
            "-Doperation=" + operation,
            "-Dcalls=" + System.getProperty("swarm4j.failing.calls", Repetitions.of(calls, ".*")));

    System.out.println(output);
    assertThat(
            output
                .lines()
                .filter(line -> line.startsWith("outcome") || line.equals(FailingWrites.PASSED)))
        .contains(FailingWrites.PASSED);
  }
}
