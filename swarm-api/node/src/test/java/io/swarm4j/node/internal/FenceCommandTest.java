package io.swarm4j.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
@Timeout(60)
class FenceCommandTest {
  private static String run(String program, Duration timeout, String... arguments) {
    return new FenceCommand(Path.of(program), timeout, new RealTime())
        .fence(List.of(arguments))
        .join();
  }

  @Test
  void noShellInterpretsTheArguments(@TempDir Path folder) {
    Path odd = folder.resolve("a b;$HOME");

    assertThat(run("/bin/mkdir", FenceCommand.TIMEOUT, odd.toString())).isEmpty();
    assertThat(odd).isDirectory();
  }

  @Test
  void aFailingHangingOrMissingProgramIsAFailure() {
    assertThat(run("/bin/sh", FenceCommand.TIMEOUT, "-c", "echo secret; exit 3"))
        .contains("exited with 3")
        .doesNotContain("secret");
    assertThat(run("/bin/sleep", Duration.ofMillis(50), "600")).contains("did not end within");
    assertThat(run("/no/such/program", FenceCommand.TIMEOUT)).contains("could not be run");
  }
}
