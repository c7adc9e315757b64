package io.swarm4j.examples.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a manager process that has as many workers as its heap allows. */
@Tag("slow")
@Timeout(300)
@Tag("tools")
class FullManagerTest {
  @Test
  void aNodeTooManyIsRefusedWithTheReasonAndTheOthersStayReady(@TempDir Path folder)
      throws InterruptedException {
    try (BenchProcess manager =
            new BenchProcess(
                SessionsNode.class,
                folder,
                "m1",
                List.of("-Xmx80m", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1"));
        Fleet fleet = new Fleet()) {
      manager.get("init");
      String token = manager.get("token WORKER");
      String address = manager.get("address");
      fleet.join(token, address, 127);
      fleet.start();
      SessionsBench.await(manager, "ready", 127, "workers are ready");

      assertThatThrownBy(() -> fleet.join(token, address, 20))
          .hasMessageContainingAll("the swarm has 128 nodes", "heap of 80 MiB", "raise -Xmx");

      manager.get("deploy web 100 8000");
      SessionsBench.await(manager, "running", 100, "tasks run");
      assertThat(manager.get("ready")).isEqualTo("127");
    }
  }
}
