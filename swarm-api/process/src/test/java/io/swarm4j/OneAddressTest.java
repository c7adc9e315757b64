package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.Surroundings;
import io.swarm4j.testing.TestJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a swarm on a machine whose only loopback address is 127.0.0.1, as on macOS. */
@Tag("integration")
class OneAddressTest {

  /**
   * A script that leaves the loopback device of a new network namespace with a single address, and
   * then runs its arguments.
   */
  private static final String MACHINE =
      "ip link set lo up && ip address del 127.0.0.1/8 dev lo"
          + " && ip address add 127.0.0.1/32 dev lo && exec \"$@\"";

  @Test
  void tasksPublishPortsAndCallEachOther() throws IOException, InterruptedException {
    Surroundings.require(
        Files.isWritable(Path.of("/proc/sys/kernel/hostname")) && Files.exists(Path.of("/sbin/ip")),
        "Linux, root and iproute2");
    Process machine =
        TestJvm.of(OneAddressMachine.class)
            .under(List.of("unshare", "--net", "sh", "-c", MACHINE, "sh"))
            .options("-Xmx256m")
            .process()
            .redirectErrorStream(true)
            .start();
    String output = new String(machine.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(machine.waitFor()).as(output).isZero();
  }
}
