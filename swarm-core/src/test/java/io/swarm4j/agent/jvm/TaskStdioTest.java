package io.swarm4j.agent.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.LogSink.Stream;
import io.swarm4j.agent.TaskLog;
import io.swarm4j.agent.internal.MemoryLogStorage;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TaskStdioTest {

  private final MemoryLogStorage storage = new MemoryLogStorage(10, 1000);
  private final TaskStdio stdio =
      new TaskStdio(new TaskLog(storage, new VirtualTime(1), Runnable::run));

  @Test
  void anUnfinishedLineIsLoggedAtTheEnd() {
    stdio.output(Stream.STDOUT).print("half");
    stdio.output(Stream.STDOUT).print(" a line");

    stdio.closeOutput();

    assertThat(lines()).containsExactly("half a line");
  }

  @Test
  void outputThatIsFirstUsedAfterTheEndIsClosed() {
    stdio.closeOutput();

    stdio.output(Stream.STDERR).println("too late");

    assertThat(lines()).isEmpty();
  }

  @Test
  @Timeout(60)
  void inputThatIsFirstUsedAfterTheEndHasEnded() throws IOException {
    stdio.closeInput();

    assertThat(stdio.input().stream().read()).isEqualTo(-1);
  }

  private List<String> lines() {
    return storage.read(0).lines().stream().map(line -> new String(line.bytes(), UTF_8)).toList();
  }
}
