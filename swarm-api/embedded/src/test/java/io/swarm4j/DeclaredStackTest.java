package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks {@link Stacks#declare}. */
class DeclaredStackTest {
  private static final ServiceSpec DB = ServiceSpec.of("db", "db:1").withVolume("rows", "/data");
  private static final ServiceSpec WEB = ServiceSpec.of("web", "web:1").withPort(8080, 80);

  private final SimSwarm sim = SimSwarm.workers(1);
  private final Stacks stacks = sim.swarm.stacks();

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void servicesKeepTheirNamesAndARepeatedCallChangesNothing() {
    assertThat(stacks.declare("shop", DB, WEB).created())
        .containsExactly("service db", "service web");
    assertThat(stacks.awaitConverged("shop", LONG).services()).containsOnlyKeys("db", "web");
    long revision = sim.swarm.view().revision();

    assertThat(stacks.declare("shop", DB, WEB).unchanged()).hasSize(2);

    assertThat(sim.swarm.view().revision()).isEqualTo(revision);
  }

  @Test
  void existingServiceJoinsTheStackWithItsTasks() {
    sim.services().apply(DB);
    sim.services().apply(ServiceSpec.of("other", "other:1"));
    sim.converged("db");
    List<Task> before = sim.running("db");

    stacks.declare("shop", DB);
    sim.pass(LONG);

    assertThat(stacks.tasks("shop")).isEqualTo(before);
    assertThat(sim.running("other")).hasSize(1);
  }

  @Test
  void adoptedServiceWhoseUpdateIsRolledBackStaysInTheStack() {
    ServiceSpec careful =
        WEB.withUpdate(UpdatePolicy.DEFAULT.withFailureAction(FailureAction.ROLLBACK));
    sim.services().apply(careful);
    sim.converged("web");
    sim.behave("web:2", SimulatedImage.exits(Duration.ofSeconds(1), 1));
    stacks.declare("shop", careful.withImage("web:2"));
    sim.pass(LONG);

    assertThat(stacks.declare("shop", careful.withImage("web:2")).warnings())
        .singleElement()
        .asString()
        .contains("rolled back");

    assertThat(stacks.services("shop"))
        .singleElement()
        .extracting(web -> web.spec().task().container().image())
        .isEqualTo("web:1");
  }

  @ParameterizedTest
  @EnumSource
  void renamedServiceStartsOnItsVolumeAfterTheFormerOneHasEnded(UpdateOrder order) {
    sim.behave("db:1", SimulatedImage.INSTANT.withStopDelay(Duration.ofSeconds(8)));
    ServiceSpec db = DB.withUpdate(UpdatePolicy.DEFAULT.withOrder(order));
    stacks.declare("shop", db, WEB);
    stacks.awaitConverged("shop", LONG);
    Task former = sim.running("db").get(0);

    Stacks.Deployment renamed =
        stacks.declare("shop", db.withName("postgres"), WEB.withName("front"));

    assertThat(renamed.removed()).containsExactlyInAnyOrder("service db", "service web");
    sim.pass(Duration.ofSeconds(7));
    assertThat(sim.runtimes.get(sim.host(former)).isRunning(former.id())).isTrue();
    assertThat(sim.running("postgres")).isEmpty();
    stacks.awaitConverged("shop", LONG);
    assertThat(sim.hosts("postgres")).containsExactly(sim.host(former));
    assertThat(sim.swarm.volumes().list()).hasSize(1);
  }

  static Stream<Arguments> badInput() {
    return Stream.of(
        Arguments.of("shop", List.of(), "at least one service"),
        Arguments.of("shop", List.of(WEB, WEB.withName("WEB")), "specs[1].name"),
        Arguments.of("shop", List.of(WEB.withNetwork("missing")), "missing"),
        Arguments.of("my shop", List.of(WEB), "my shop"),
        Arguments.of("file", List.of(WEB), "a compose file has deployed it"),
        Arguments.of("shop", List.of(WEB.withName("file_cache")), "belongs to stack file"));
  }

  @ParameterizedTest
  @MethodSource
  void badInput(String stack, List<ServiceSpec> specs, String message) {
    stacks.deployText("services: {cache: {image: 'cache:1'}}", ComposeOptions.of("file"));
    stacks.declare("shop", DB);
    sim.pass(LONG);
    long revision = sim.swarm.view().revision();

    assertThatThrownBy(() -> stacks.declare(stack, specs.toArray(ServiceSpec[]::new)))
        .isInstanceOf(SwarmException.class)
        .hasMessageContaining(message);

    assertThat(sim.swarm.view().revision()).isEqualTo(revision);
  }

  @Test
  void taskThatWaitsForItsDataIsLoggedOnceWithItsRemedy() {
    try (LoggedWarnings log = new LoggedWarnings()) {
      stacks.declare("shop", DB);
      sim.converged("db");
      String home = sim.host(sim.running("db").get(0));
      assertThat(log.warnings()).isEmpty();

      sim.nodes().drain(home, LONG);
      sim.pass(LONG.multipliedBy(3));

      assertThat(log.warnings())
          .singleElement()
          .asString()
          .startsWith("task=db.1 waits: volume rows of db.1 is on node " + home)
          .contains("swarm4j volume move rows@" + home);
    }
  }
}
