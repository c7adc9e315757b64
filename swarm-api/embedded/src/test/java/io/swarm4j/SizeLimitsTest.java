package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.TaskStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that task errors and job parameters are limited in size before they are stored. */
@Timeout(120)
class SizeLimitsTest {

  private static final int MIB = 1 << 20;

  @Test
  void theErrorOfATaskIsCut() {
    Workers workers =
        Workers.builder()
            .job(
                "import",
                List.of(),
                call -> {
                  throw new IllegalStateException(
                      "unexpected answer: " + "\uD83D\uDE00".repeat(50_000));
                })
            .build();
    try (Swarm swarm = Swarm.builder().network(false).declare(workers).start()) {
      assertThatThrownBy(() -> swarm.jobs().call("import", Map.of(), Duration.ofSeconds(100)))
          .isInstanceOf(SwarmException.class)
          .hasMessageContaining("unexpected answer");

      TaskStatus status = swarm.services().tasks("import").get(0).status();
      assertThat(status.err()).hasSizeBetween(4095, 4096).endsWith("\uD83D\uDE00 ... (cut)");
      assertThat(String.valueOf(status.reason())).hasSizeLessThan(4200);
    }
  }

  @Test
  void parametersCountForTheLimitOfATransactionOnly() {
    try (Swarm swarm = Swarm.builder().network(false).image("app", task -> {}).start()) {
      for (String name : List.of("a", "b")) {
        swarm
            .services()
            .create(
                ServiceSpec.of(name, "app")
                    .withMode(new ServiceMode.ReplicatedJob(1, 1))
                    .withJob(
                        JobPolicy.builder().onRequest(true).parameters(Map.of("P", "")).build()));
      }
      Map<String, String> half = Map.of("P", "x".repeat(MIB / 2));

      assertThatThrownBy(() ->
              swarm.transact(
                  "both",
                  tx -> {
                    tx.run("a", half);
                    tx.run("b", half);
                  }))
          .isInstanceOf(InvalidSpecException.class)
          .hasMessageContaining("at most " + MIB);

      assertThat(swarm.jobs().run("a", Map.of("P", "x".repeat(2 * MIB))).iteration()).isOne();
    }
  }
}
