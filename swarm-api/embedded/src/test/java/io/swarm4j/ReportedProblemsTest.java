package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.sim.SimulatedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each way to deploy logs its warnings, and that each wait explains its timeout. */
class ReportedProblemsTest {
  private static final Duration WAIT = Duration.ofSeconds(20);
  private static final String ERROR = "non-zero exit (3)";
  private static final ServiceSpec JOB =
      ServiceSpec.of("job", "crashes")
          .withMode(new ServiceMode.ReplicatedJob(1, 1))
          .withJob(JobPolicy.builder().onRequest(true).build());

  private final LoggedWarnings log = new LoggedWarnings();
  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .workers(1)
          .image("crashes", SimulatedImage.exits(Duration.ofMillis(100), 3))
          .image("seed", SimulatedImage.exits(Duration.ofMinutes(1), 0))
          .image("stubborn", SimulatedImage.INSTANT.withIgnoresStop(true))
          .start();
  private final Swarm swarm = sim.swarm();

  @AfterEach
  void close() {
    sim.close();
    log.close();
  }

  private List<String> logged(String text) {
    return log.warnings().stream().filter(line -> line.contains(text)).toList();
  }

  @Test
  void eachWayToDeployLogsEachWarningOnce(@TempDir Path folder) throws IOException {
    String text =
        "services: {web: {image: app, container_name: web, deploy: {placement: {constraints: [node.colour==red]}}}}";
    Path file = Files.writeString(folder.resolve("shop.yml"), text);
    Stacks stacks = swarm.stacks();
    stacks.deployText("services: {web: {image: app}}", ComposeOptions.of("update"));
    Map<String, Supplier<Stacks.Deployment>> ways =
        Map.of(
            "name", () -> stacks.deploy("name", file),
            "options", () -> stacks.deploy(file, ComposeOptions.of("options")),
            "text", () -> stacks.deployText(text, ComposeOptions.of("text")),
            "update", () -> stacks.deployText(text, ComposeOptions.of("update")),
            "parsed", () -> stacks.deploy(ComposeFile.read(file, ComposeOptions.of("parsed"))),
            "tenant",
                () ->
                    swarm.scopes().create("acme", ScopeQuota.NONE).stacks().deploy("tenant", file));

    ways.forEach((name, way) -> {
      int before = log.warnings().size();
      List<String> returned = way.get().warnings();
      assertThat(returned).hasSize(2).first().asString().contains("container_name");
      assertThat(log.warnings().subList(before, log.warnings().size()))
          .as(name)
          .zipSatisfy(
              returned, (line, warning) -> assertThat(line).endsWith(name + ": " + warning));
    });
  }

  @Test
  void aRequestThatRunsAgainAfterAHookLogsItsWarningOnce() {
    try (SimulatedSwarm hooked = SimulatedSwarm.builder().admission(request -> {}).start()) {
      Services services = hooked.swarm().services();
      services.create(withRelativeMount(ServiceSpec.of("a", "app"), "created"));
      services.apply(withRelativeMount(ServiceSpec.of("b", "app"), "applied"));
      services.update("a", spec -> withRelativeMount(spec, "updated"));
    }

    assertThat(List.of("target created", "target applied", "target updated"))
        .allSatisfy(text -> assertThat(logged(text)).hasSize(1));
  }

  private static ServiceSpec withRelativeMount(ServiceSpec spec, String target) {
    return spec.withMount(Mount.volume(target, target));
  }

  @Test
  void aLoggedWarningQuotesNoValueThatCouldBeAPassword() {
    String text = "services: {web: {image: app, extra_hosts: [Tr0ub4dor], user: a$Tr0ub4dor}}";

    assertThat(swarm.stacks().deployText(text, ComposeOptions.of("shop")).warnings()).hasSize(2);

    assertThat(logged("stack=shop")).hasSize(2).noneMatch(line -> line.contains("Tr0ub4dor"));
  }

  @Test
  void eachWaitForAFailingServiceNamesItsLastError() {
    swarm.stacks().deployText("services: {web: {image: crashes}}", ComposeOptions.of("shop"));
    swarm.services().create(JOB);
    swarm.services().create(JOB.withName("called"));
    swarm
        .services()
        .create(ServiceSpec.of("seed", "crashes").withRestart(RestartCondition.ON_FAILURE));
    Services services = swarm.services();
    Map<String, Supplier<Object>> waits =
        Map.of(
            "services.await", () -> services.await("shop_web", WAIT),
            "services.awaitConverged", () -> services.awaitConverged("shop_web", WAIT),
            "services.awaitCompleted",
                () -> {
                  services.awaitCompleted("seed", WAIT);
                  return "";
                },
            "stacks.await", () -> swarm.stacks().await("shop", WAIT),
            "stacks.awaitConverged", () -> swarm.stacks().awaitConverged("shop", WAIT),
            "jobs.call", () -> swarm.jobs().call("called", Map.of(), WAIT),
            "jobs.await",
                () ->
                    swarm
                        .jobs()
                        .await("job", swarm.jobs().run("job", Map.of()).iteration(), WAIT)
                        .message());

    waits.forEach((name, wait) -> assertThat(outcome(wait)).as(name).contains(ERROR));
    assertThat(outcome(() -> swarm.jobs().call("job", Map.of(), WAIT)))
        .as("a call that waits for another run")
        .contains(ERROR);
  }

  private static String outcome(Supplier<Object> wait) {
    try {
      return wait.get().toString();
    } catch (SwarmException timedOut) {
      return timedOut.getMessage();
    }
  }

  @Test
  void timedOutCallExplainsWhyItsTaskHasNoNode() {
    swarm.services().create(JOB.withConstraint("node.labels.gpu==yes"));

    assertThatThrownBy(() -> swarm.jobs().call("job", Map.of(), WAIT))
        .hasMessageContaining("node.labels.gpu");
  }

  @Test
  void timedOutDrainAndStackRemovalNameTheRemainingTasks() {
    String text = "services: {web: {image: stubborn, stop_grace_period: 1h}}";
    swarm.stacks().deployText(text, ComposeOptions.of("shop"));
    sim.awaitConverged("shop_web");
    String node = sim.running("shop_web").get(0).nodeId().toString();
    swarm.nodes().drain(node, Duration.ofHours(2));

    assertThat(swarm.nodes().awaitDrained(node, WAIT)).isFalse();
    assertThat(logged("the wait for a drain")).singleElement().asString().contains("shop_web.1");
    assertThatThrownBy(() -> swarm.stacks().remove("shop"))
        .hasMessageContaining("shop_web.1 is running");
  }

  @Test
  void theWaitForARebalancingNamesTheTasksThatHoldItUp() {
    swarm.nodes().availability("w1", Availability.PAUSE);
    swarm
        .services()
        .create(
            ServiceSpec.of("web", "stubborn").withReplicas(6).withStopGrace(Duration.ofHours(1)));
    sim.awaitConverged("web");
    swarm.nodes().availability("w1", Availability.ACTIVE);
    swarm.rebalance().start();

    assertThat(swarm.rebalance().await(WAIT)).isFalse();
    assertThat(logged("the wait for the rebalancing")).singleElement().asString().contains("web.");
  }

  @Test
  void aWaitForCompletionLastsUntilTheTasksHaveExited() {
    swarm.services().create(ServiceSpec.of("seed", "seed").withRestart(RestartCondition.NONE));

    assertThatThrownBy(() -> swarm.services().awaitCompleted("seed", WAIT))
        .hasMessageContaining("still runs, but is expected to complete");
    swarm.services().awaitCompleted("seed", Duration.ofMinutes(1));

    assertThat(sim.running("seed")).isEmpty();
  }

  @Test
  void replicasOnAJobAreWarnedOf() {
    assertThat(ServiceSpec.of("web", "app").withReplicas(2).mode().isJob()).isFalse();
    assertThat(JOB.withJob(null).withReplicas(2).mode().isJob()).isFalse();

    assertThat(logged("withReplicas"))
        .singleElement()
        .asString()
        .contains("the job job", "ReplicatedJob(2, 2)");
  }
}
