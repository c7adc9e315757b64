package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.compose.ComposeOptions.Meaning;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the order of starts when a deployment changes a service together with its dependency. */
class UpdateOrderTest {
  private static final Duration STOP = Duration.ofSeconds(8);
  private static final String FILE =
      """
      services:
        alter: {image: migrate, environment: [V=VERSION], depends_on: {db: {condition: CONDITION}}}
        db: {image: db, environment: [V=VERSION], healthcheck: {test: check}, KEYS}
      """;

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .image("db", SimulatedImage.INSTANT.withStopDelay(STOP))
          .image("migrate", SimulatedImage.exits(Duration.ofSeconds(1), 0))
          .start();

  @AfterEach
  void close() {
    sim.close();
  }

  private void deploy(String file, int version) {
    ComposeOptions options = ComposeOptions.builder("shop").meaning(Meaning.COMPOSE).build();
    sim.swarm().stacks().deployText(file.replace("VERSION", "" + version), options);
  }

  private boolean hasMigratedAgain() {
    return sim.swarm().services().tasks("shop_alter").stream()
        .filter(task -> task.specVersion() == 2)
        .map(Task::state)
        .anyMatch(TaskState.COMPLETE::equals);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          service_healthy | scale: 1                                          | true
          service_started | scale: 1                                          | true
          service_healthy | scale: 2                                          | true
          service_started | scale: 2                                          | true
          service_healthy | deploy: {replicas: 2, update_config: {delay: 1s}} | false
          """)
  void dependentAwaitsTheNewContainersUnlessTheFileConfiguresTheUpdate(
      String condition, String keys, boolean waits) {
    String file = FILE.replace("CONDITION", condition).replace("KEYS", keys);
    deploy(file, 1);
    sim.pass(Duration.ofMinutes(1));

    deploy(file, 2);
    sim.pass(STOP.multipliedBy(keys.equals("scale: 2") ? 2 : 1).minusSeconds(1));
    assertThat(hasMigratedAgain()).isEqualTo(!waits);

    sim.pass(Duration.ofMinutes(2));
    assertThat(hasMigratedAgain()).isTrue();
  }
}
