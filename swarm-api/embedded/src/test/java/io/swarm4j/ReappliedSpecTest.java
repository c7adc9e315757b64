package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that applying the same spec again changes nothing, through every entry point and even if
 * the admission hooks have changed.
 */
class ReappliedSpecTest {
  private static final String WEB = "s_web";
  private static final Duration MINUTE = Duration.ofMinutes(1);

  enum Entrance {
    APPLY,
    STACK,
    CONTROLLER
  }

  enum End {
    ABORT,
    ROLLBACK_DURING_HOLD,
    FAILED_CANARY
  }

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(3)
          .workers(0)
          .admission(Admission.restricted().onAnyRuntime())
          .image("broken", SimulatedImage.exits(Duration.ofMillis(100), 1))
          .start();
  private final Swarm acme = sim.swarm().scopes().create("acme", ScopeQuota.NONE);
  private final Records<String> apps =
      acme.records(
          "app",
          Records.Codec.of(
              (String text) -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8)));
  private int wakeUps;

  ReappliedSpecTest() {
    acme.control(
        apps,
        (name, tx) ->
            tx.get(apps, name)
                .map(text -> text.split(" ", -1))
                .ifPresent(words ->
                    tx.apply(spec(words[0], Integer.parseInt(words[1]))).ownedBy(apps, name)));
  }

  @AfterEach
  void stop() {
    sim.close();
  }

  private static ServiceSpec spec(String image, int replicas) {
    UpdatePolicy policy =
        UpdatePolicy.DEFAULT.withCanaries(1).withFailureAction(UpdatePolicy.FailureAction.ROLLBACK);
    return ServiceSpec.of(WEB, image).withReplicas(replicas).withUpdate(policy);
  }

  private List<String> apply(Entrance entrance, String image, int replicas) {
    List<String> warnings = List.of();
    switch (entrance) {
      case APPLY -> acme.services().apply(spec(image, replicas));
      case CONTROLLER -> apps.put("web", image + " " + replicas + " " + wakeUps++);
      case STACK ->
          warnings =
              acme.stacks()
                  .deployText(
                      "services: {web: {image: '"
                          + image
                          + "', deploy: {replicas: "
                          + replicas
                          + ", update_config: {failure_action: rollback, x-hold: {canaries: 1}}}}}",
                      ComposeOptions.of("s"))
                  .warnings();
    }
    sim.pass(MINUTE);
    return warnings;
  }

  private Service web() {
    return acme.services().get(WEB);
  }

  private void assertHas(String image, int replicas) {
    assertThat(web().spec().task().container().image()).isEqualTo(image);
    assertThat(web().spec().mode()).isEqualTo(new ServiceMode.Replicated(replicas));
  }

  private void abandon(Entrance entrance, End end, String image) {
    apply(entrance, "shop:1", 2);
    apply(entrance, image, 3);
    switch (end) {
      case ABORT -> acme.services().abort(WEB);
      case ROLLBACK_DURING_HOLD -> acme.services().rollback(WEB);
      case FAILED_CANARY -> {}
    }
    sim.pass(MINUTE);
  }

  static Stream<Arguments> ways() {
    return Arrays.stream(Entrance.values())
        .flatMap(entrance -> Arrays.stream(End.values()).map(end -> Arguments.of(entrance, end)));
  }

  @ParameterizedTest
  @MethodSource("ways")
  void anAbandonedReleaseStaysSoUntilTheSpecChanges(Entrance entrance, End end) {
    String image = end == End.FAILED_CANARY ? "broken:2" : "shop:2";
    abandon(entrance, end, image);
    long version = web().meta().version();

    List<String> warnings = apply(entrance, image, 3);
    assertHas("shop:1", 2);
    assertThat(web().meta().version()).isEqualTo(version);
    assertThat(warnings)
        .hasSize(entrance == Entrance.STACK ? 1 : 0)
        .allMatch(text -> text.contains("not started again"));

    apply(entrance, image, 0);
    assertHas("shop:1", 0);
    apply(entrance, image, 3);
    assertHas("shop:1", 3);

    apply(entrance, "shop:3", 3);
    assertHas("shop:3", 3);
  }

  @ParameterizedTest
  @EnumSource(Entrance.class)
  void anExplicitRequestTriesTheReleaseAgain(Entrance entrance) {
    abandon(entrance, End.ABORT, "shop:2");

    acme.services().rollbackTo(WEB, web().abandonedVersion());
    apply(entrance, "shop:2", 3);

    assertHas("shop:2", 3);
    assertThat(web().hold()).isNotNull();
  }

  @Test
  void soDoANewTransactionAndAHigherCounter() {
    abandon(Entrance.APPLY, End.ABORT, "shop:2");
    ServiceSpec again = spec("shop:2", 3);

    acme.transact("again", tx -> tx.apply(again));
    assertHas("shop:2", 3);

    acme.services().abort(WEB);
    acme.services().apply(again.withTask(again.task().withForceUpdate(1)));
    assertHas("shop:2", 3);
  }

  @ParameterizedTest
  @EnumSource(Entrance.class)
  void theRollbackOfACompletedReleaseHoldsAgainstAControllerOnly(Entrance entrance) {
    apply(entrance, "shop:1", 2);
    apply(entrance, "shop:2", 2);
    acme.services().promote(WEB);
    sim.pass(MINUTE);

    acme.services().rollback(WEB);
    apply(entrance, "shop:2", 2);

    assertHas(entrance == Entrance.CONTROLLER ? "shop:1" : "shop:2", 2);
  }

  @ParameterizedTest
  @EnumSource(Entrance.class)
  void theAutoscalersReplicasStayUntilOthersAreAskedFor(Entrance entrance) {
    Autoscaler.start(acme);
    apply(entrance, "shop:1", 2);
    Autoscaler.policies(acme).put(WEB, Autoscaler.Policy.cpu(0.5, 4, 6));
    sim.pass(MINUTE);
    long version = web().specVersion();

    apply(entrance, "shop:1", 2);
    assertThat(web().specVersion()).isEqualTo(version).isEqualTo(2);
    apply(entrance, "shop:2", 2);
    assertHas("shop:2", 4);
    acme.services().abort(WEB);
    apply(entrance, "shop:2", 2);
    assertHas("shop:1", 4);

    apply(entrance, "shop:1", 5);
    assertHas("shop:1", 5);
  }
}
