package io.swarm4j.images.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.ComposeOptions.Meaning;
import io.swarm4j.compose.Stack;
import io.swarm4j.testing.Surroundings;
import io.swarm4j.testing.TestJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stand-ins that are given their usual ports, where 127.0.0.1 is the only address, as on macOS. */
@Tag("integration")
class SharedAddressTest {
  private static final String ONE_ADDRESS =
      "ip link set lo up && ip address del 127.0.0.1/8 dev lo"
          + " && ip address add 127.0.0.1/32 dev lo && exec \"$@\"";

  private static final String FILE =
      """
      services:
        cache:
          image: redis
          command: redis-server --port 6379
          ports: ["6379:6379"]
          healthcheck: {test: redis-cli ping}
        other:
          image: redis
          command: redis-server --port 6380
          expose: [6380]
          healthcheck: {test: redis-cli -p 6380 ping}
        db:
          image: postgres
          environment: {POSTGRES_PASSWORD: example, PGPORT: 5432}
          ports: ["5432:5432"]
          healthcheck: {test: pg_isready -p 5432, start_period: 2m}
      """;

  @Test
  void portsInOptionsAndVariablesAreMovedWithTheDeclaredOnes() throws Exception {
    Surroundings.require(
        Files.isWritable(Path.of("/proc/sys/kernel/hostname")) && Files.exists(Path.of("/sbin/ip")),
        "Linux, root and iproute2");
    Surroundings.require(InstalledServersTest.has(new PostgresStandIn(), "postgres"), "PostgreSQL");
    Surroundings.require(InstalledServersTest.has(new RedisStandIn(), "redis"), "Redis or Valkey");
    Process machine =
        TestJvm.of(Inside.class)
            .under(List.of("unshare", "--net", "sh", "-c", ONE_ADDRESS, "sh"))
            .process()
            .redirectErrorStream(true)
            .start();
    String output = new String(machine.getInputStream().readAllBytes(), UTF_8);

    assertThat(machine.waitFor()).as(output).isZero();
  }

  static final class Inside {
    private Inside() {}

    public static void main(String[] args) {
      Stack stack =
          ComposeFile.read(
              "compose.yml", FILE, ComposeOptions.builder("s").meaning(Meaning.COMPOSE).build());
      try (Swarm swarm = Swarm.builder().publishOnLocalhost(true).standIns(stack).start()) {
        swarm.stacks().deploy(stack);
        swarm.stacks().awaitConverged("s", Duration.ofMinutes(2));
      }
    }
  }
}
