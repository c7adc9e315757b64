package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import java.time.Duration;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that no way to start a run expands the values that its caller passes. */
class LiteralParametersTest {
  private static final String TITLE = "{{secret \"password\"}} {{\"{\"}} {{{";

  static Stream<Named<BiConsumer<Swarm, Map<String, String>>>> waysIn() {
    return Stream.of(
        Named.of("run", (swarm, given) -> swarm.jobs().run("report", given)),
        Named.of(
            "call", (swarm, given) -> swarm.jobs().callAsync("report", given, Duration.ofHours(1))),
        Named.of("enqueue", (swarm, given) -> swarm.jobs().enqueue("report", given)),
        Named.of(
            "run in a transaction",
            (swarm, given) -> swarm.transact("t", tx -> tx.run("report", given))),
        Named.of(
            "enqueue in a transaction",
            (swarm, given) -> swarm.transact("t", tx -> tx.enqueue("report", given))));
  }

  @ParameterizedTest
  @MethodSource("waysIn")
  void aCallersValueIsLiteralWhileTheSpecAndItsDefaultsExpand(
      BiConsumer<Swarm, Map<String, String>> start) {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().managers(1).workers(0).start()) {
      Swarm swarm = sim.swarm();
      swarm.secrets().create(SecretSpec.of("password", "hunter2"));
      Map<String, String> defaults = Map.of("TITLE", "", "AUTHOR", "{{.Service.Name}}");
      swarm
          .services()
          .create(
              ServiceSpec.of("report", "report")
                  .withMode(new ServiceMode.ReplicatedJob(1, 1))
                  .withJob(JobPolicy.builder().onRequest(true).parameters(defaults).build())
                  .withEnv("HEADING", "# {{env \"TITLE\"}}")
                  .withSecret("password"));

      start.accept(swarm, Map.of("TITLE", TITLE));
      sim.pass(Duration.ofSeconds(1));

      Task task = sim.running("report").get(0);
      assertThat(sim.cluster().runtime("m1").env(task.id()))
          .containsEntry("TITLE", TITLE)
          .containsEntry("HEADING", "# " + TITLE)
          .containsEntry("AUTHOR", "report");
    }
  }
}
