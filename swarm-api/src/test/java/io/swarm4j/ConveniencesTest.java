package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the convenience methods that apply a spec, wait for it, and find its tasks and ports. */
class ConveniencesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final ServiceSpec WEB = ServiceSpec.of("web", "web:1").withReplicas(2);

  private final SimulatedSwarm sim = SimulatedSwarm.builder().managers(1).workers(2).start();
  private final Services services = sim.swarm().services();
  private final Tasks tasks = sim.swarm().tasks();

  @AfterEach
  void close() {
    sim.close();
  }

  private Service settled(ServiceSpec spec) {
    services.apply(spec);
    services.awaitConverged(spec.name(), MINUTE);
    return services.get(spec.name());
  }

  @Test
  void applyCreatesThenUpdatesAndIgnoresAnEqualSpec() {
    Service first = settled(WEB);

    assertThat(services.apply(WEB)).isEqualTo(first);
    assertThat(services.asGiven().apply(WEB)).isEqualTo(first);
    Service changed = services.apply(WEB.withImage("web:2"));
    assertThat(changed.id()).isEqualTo(first.id());
    assertThat(changed.specVersion()).isEqualTo(first.specVersion() + 1);
  }

  @Test
  void concurrentAppliesCreateOneService() {
    CompletableFuture<Service> one = services.applyAsync(WEB).toCompletableFuture();
    CompletableFuture<Service> other = services.applyAsync(WEB).toCompletableFuture();
    sim.pass(MINUTE);

    assertThat(one.join().id()).isEqualTo(other.join().id());
    assertThat(services.get("web").history()).isEmpty();
  }

  @Test
  void applyDoesNotUndoAForcedUpdate() {
    Service forced = settled(WEB.withTask(WEB.task().withForceUpdate(1)));

    assertThat(services.apply(WEB)).isEqualTo(forced);
  }

  @Test
  void awaitConvergedThrowsWithTheExplanation() {
    services.apply(WEB.withConstraint("node.labels.disk==ssd"));
    CompletableFuture<?> later = services.awaitConvergedAsync("web", MINUTE).toCompletableFuture();

    assertThatThrownBy(() -> services.awaitConverged("web", MINUTE))
        .isInstanceOf(ConflictException.class)
        .hasMessageContainingAll("service web has not converged", "0 of 2", "disk==ssd");
    sim.pass(MINUTE);
    assertThat(later).isCompletedExceptionally();
  }

  @Test
  void aStackNamesOnlyTheServicesThatAreBehind(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("shop.yml"),
            """
            services:
              web: {image: web}
              db: {image: db, deploy: {placement: {constraints: [node.labels.disk==ssd]}}}
            """);
    Stacks stacks = sim.swarm().stacks();
    stacks.deploy("shop", file);

    assertThatThrownBy(() -> stacks.awaitConverged("shop", MINUTE))
        .hasMessageContainingAll("stack shop has not converged", "shop_db", "disk==ssd")
        .hasMessageNotContaining("shop_web");
    services.remove("shop_db");
    assertThat(stacks.awaitConverged("shop", MINUTE).services()).containsOnlyKeys("shop_web");
  }

  @Test
  void aNameMeansTheTaskThatIsInTheSlotNow() {
    settled(WEB);
    Task first = tasks.get("web.1");

    tasks.kill("web.1");
    sim.pass(MINUTE);

    assertThat(tasks.get("web.1")).isIn(sim.running("web")).isNotEqualTo(first);
    assertThat(tasks.get("web.1").slot()).isEqualTo(first.slot());
    assertThat(tasks.get("web.1." + first.id()).id()).isEqualTo(first.id());
    for (String none : List.of("web.3", "web.", "web.w1", "db.1", "web.2." + first.id())) {
      assertThatThrownBy(() -> tasks.get(none)).isInstanceOf(NotFoundException.class);
    }
  }

  @Test
  void tasksOfGlobalServicesAndJobsHaveNames() {
    settled(ServiceSpec.of("agent", "agent").withMode(new ServiceMode.Global()));
    services.apply(ServiceSpec.of("batch", "job").withMode(new ServiceMode.ReplicatedJob(2, 2)));
    services.apply(ServiceSpec.of("sweep", "job").withMode(new ServiceMode.GlobalJob()));
    sim.pass(Duration.ofSeconds(1));

    assertThat(tasks.list())
        .hasSize(8)
        .allMatch(task -> tasks.get(sim.swarm().view().nameOf(task)).id().equals(task.id()));
    assertThat(tasks.get("agent.w1").nodeId()).isEqualTo(sim.swarm().nodes().get("w1").id());
  }

  /** Returns the host that stands for a simulated node in a URI. */
  private String hostOf(String node) {
    String address = sim.swarm().nodes().get(node).status().address();
    return "node-" + address.replace('.', '-') + ".simulated-swarm-opens-no-ports.invalid";
  }

  @Test
  void uriFindsAPortByItsPublishedOrTargetNumber() {
    Service web =
        settled(
            WEB.withEndpoint(
                EndpointSpec.publish(PortSpec.ingress(8080, 80), PortSpec.ingress(0, 81))));

    assertThat(services.uri("web", 8080)).isEqualTo(URI.create("http://" + hostOf("m1") + ":8080"));
    assertThat(services.uri("web", 80)).hasPort(8080);
    assertThat(services.uri("web", 81)).hasPort(web.endpoint().ports().get(1).published());
    assertThatThrownBy(() -> services.uri("web", 9))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContainingAll("no TCP port 9", "8080:80");
  }

  @Test
  void uriOfAHostPortLeadsToTheNodeOfARunningTask() {
    settled(
        WEB.withReplicas(1)
            .withConstraint("node.hostname==w2")
            .withEndpoint(EndpointSpec.publish(PortSpec.host(8080, 80))));

    assertThat(services.uri("web", 8080)).hasHost(hostOf("w2"));
    services.scale("web", 0);
    sim.pass(MINUTE);
    assertThatThrownBy(() -> services.uri("web", 8080)).isInstanceOf(UnavailableException.class);
  }

  @Test
  void shortcutsOfASpecReachItsContainer() {
    SecretReference newer = new SecretReference("key@2", FileTarget.of("key"), ChangePolicy.NONE);
    ContainerSpec container =
        WEB.withStopGrace(MINUTE)
            .withHealthCheck(HealthCheck.DISABLED)
            .withSecret("key")
            .withSecret("pass")
            .withSecret(newer)
            .task()
            .container();

    assertThat(container.effectiveStopGrace()).isEqualTo(MINUTE);
    assertThat(container.health()).isEqualTo(HealthCheck.DISABLED);
    assertThat(container.secrets()).containsExactly(newer, SecretReference.of("pass"));
  }
}
