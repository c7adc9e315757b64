package io.swarm4j.docker;

import static io.swarm4j.docker.ComposeFixture.LIMIT;
import static io.swarm4j.docker.ComposeFixture.OPTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Admission;
import io.swarm4j.StackConvergence;
import io.swarm4j.Stacks;
import io.swarm4j.Stacks.Leftovers;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeException;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.testing.DockerHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what the deployment of a file for Compose starts and updates, on a real engine. */
@Tag("integration")
@Timeout(180)
class ComposeUpTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  private final DockerHosts.Host host = HOSTS.host(0);
  @TempDir Path folder;
  private ComposeFixture shop;

  @BeforeAll
  static void makeImages() {
    ComposeFixture.makeImage(HOSTS.host(0), "localhost/plain:1");
    ComposeFixture.makeImage(HOSTS.host(0), "localhost/db:1", "VOLUME /data");
  }

  @BeforeEach
  void open() {
    shop = new ComposeFixture(host, folder);
  }

  @AfterEach
  void close() {
    shop.close();
  }

  private static void awaitEnd(Swarm swarm, String service) {
    assertThat(
            swarm.await(
                view ->
                    view.tasksOf(view.serviceNamed(service).id()).stream()
                        .anyMatch(task -> !task.isDesiredAlive()),
                LIMIT))
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "stop, false, no",
    "stop, true, no",
    "stop, true, on-failure",
    "kill -s USR1, false, no",
    "kill -s USR1, true, no",
    "rm -f, false, no",
    "rm -f, true, no"
  })
  void deploymentStartsOnlyTheReplicaThatHasEnded(String end, boolean unseen, String restart)
      throws Exception {
    shop.write(
        "services: {db: {image: 'localhost/plain:1', SERVER, scale: 2, restart: '"
            + restart
            + "'}}");
    Swarm swarm = shop.start();
    shop.up(swarm);
    String other = shop.only("shop_db.2");
    String ended = shop.only("shop_db.1");
    if (unseen) {
      swarm.detach();
    }
    host.docker((end + " " + ended).split(" "));
    if (unseen) {
      host.shell(
          "while docker -H " + host.uri() + " top " + ended + " > /dev/null 2>&1; do :; done");
      swarm = shop.start();
    } else {
      awaitEnd(swarm, "shop_db");
    }

    assertThat(shop.up(swarm).updated()).isEmpty();

    assertThat(shop.running("shop_db")).hasSize(2).contains(other).doesNotContain(ended);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitFailsForAServiceThatWasStopped(boolean unseen) throws Exception {
    shop.write("services: {db: {image: 'localhost/plain:1', SERVER}}");
    Swarm swarm = shop.start();
    shop.up(swarm);
    if (unseen) {
      swarm.detach();
    }
    host.docker("stop", shop.only("shop_db"));
    swarm = unseen ? shop.start() : swarm;
    awaitEnd(swarm, "shop_db");

    StackConvergence outcome = swarm.stacks().await("shop", LIMIT);

    assertThat(outcome.isConverged()).isFalse();
    assertThat(outcome.toString()).contains("deploy the stack again");
  }

  @Test
  void deploymentWhileTheEngineIsDownStartsTheServiceLater() throws Exception {
    shop.write("services: {db: {image: 'localhost/plain:1', SERVER}}");
    Swarm swarm = shop.start();
    shop.up(swarm);
    host.docker("stop", shop.only("shop_db"));
    HOSTS.engine(host, DockerHosts.EngineAction.STOP);
    try {
      assertThat(shop.deploy(swarm).warnings())
          .singleElement()
          .asString()
          .contains("has not answered");
    } finally {
      HOSTS.engine(host, DockerHosts.EngineAction.START);
    }

    swarm.stacks().awaitConverged("shop", LIMIT);
    assertThat(shop.running("shop_db")).hasSize(1);
  }

  @Test
  void awaitedMigrationRunsAgainOnlyIfItsTagHasMovedAndThenRunsFirst() throws Exception {
    ComposeFixture.makeImage(host, "localhost/app:1", "ENV RELEASE=1");
    shop.write(
        """
        services:
          migrate:
            image: localhost/app:1
            command: [sh, -c, "sleep 1; echo migrate$$RELEASE >> /log/order"]
            volumes: ["log:/log"]
          web:
            image: localhost/app:1
            command: [sh, -c, "echo web$$RELEASE >> /log/order; exec sleep 600"]
            stop_grace_period: 0s
            volumes: ["log:/log"]
            depends_on: {migrate: {condition: service_completed_successfully}}
          report:
            image: localhost/app:1
            command: [sh, -c, "echo run >> /log/jobs"]
            volumes: ["log:/log"]
            deploy: {mode: replicated-job}
        volumes: {log: }
        """);
    Swarm swarm = shop.start();
    shop.up(swarm);
    assertThat(shop.up(swarm).updated()).isEmpty();

    ComposeFixture.makeImage(host, "localhost/app:1", "ENV RELEASE=2");
    assertThat(shop.up(swarm).updated())
        .containsExactly("service shop_migrate", "service shop_web");
    assertThat(shop.up(swarm).updated()).isEmpty();
    swarm.close();
    ComposeFixture.makeImage(host, "localhost/app:1", "ENV RELEASE=3");
    shop.up(shop.start());

    assertThat(shop.inside("shop_web", "cat /log/order").lines())
        .startsWith("migrate1", "web1", "migrate2", "web2")
        .endsWith("migrate3", "web3");
    assertThat(shop.inside("shop_web", "cat /log/jobs")).isEqualTo("run");
  }

  @Test
  void declaredServiceFollowsItsTagAndAppliedServiceDoesNot() {
    ComposeFixture.makeImage(host, "localhost/app:2", "ENV RELEASE=1");
    ServiceSpec web =
        ServiceSpec.of("web", "localhost/app:2")
            .withArgs("sleep", "600")
            .withStopGrace(Duration.ZERO);
    Swarm swarm = shop.start();
    swarm.stacks().declare("shop", web);
    swarm.services().apply(web.withName("applied"));
    swarm.stacks().awaitConverged("shop", LIMIT);
    swarm.services().awaitConverged("applied", LIMIT);

    ComposeFixture.makeImage(host, "localhost/app:2", "ENV RELEASE=2");
    swarm.services().apply(web.withName("applied"));
    assertThat(swarm.stacks().declare("shop", web).updated()).containsExactly("service web");
    assertThat(swarm.stacks().declare("shop", web).updated()).isEmpty();
    swarm.stacks().awaitConverged("shop", LIMIT);

    assertThat(shop.inside("web", "echo $RELEASE")).isEqualTo("2");
    assertThat(shop.inside("applied", "echo $RELEASE")).isEqualTo("1");
  }

  @Test
  void updateThatHasCrashedIsResumedByTheNextDeployment() throws Exception {
    String file =
        "services: {web: {image: 'localhost/plain:1', volumes: ['./site:/site'], stop_grace_period: 0s,"
            + " command: [sh, -c, '%s && exec sleep 600']}}";
    shop.write(file.formatted("true"));
    Swarm swarm = shop.start();
    shop.up(swarm);
    shop.write(file.formatted("test -f /site/ready"));
    shop.deploy(swarm);
    assertThat(swarm.stacks().await("shop", LIMIT).isConverged()).isFalse();

    Files.createFile(folder.resolve("site/ready"));
    shop.up(swarm);

    assertThat(shop.running("shop_web")).hasSize(1);
  }

  @Test
  void keysOfTheEngineTakeEffectAlsoInStrictMode() throws Exception {
    String arch = host.docker("version", "-f", "{{.Server.Arch}}").strip();
    Path file =
        shop.write(
            """
            services:
              db: {image: 'localhost/plain:1', SERVER, shm_size: 200m, security_opt: ['no-new-privileges:true'], platform: linux/%s}
              alone: {image: 'localhost/plain:1', SERVER, network_mode: none, pull_policy: never}
              agent: {image: 'localhost/plain:1', SERVER, network_mode: host, ports: ['8080:80']}
            """
                .formatted(arch));
    Swarm swarm = shop.start();

    assertThat(swarm.stacks().deploy(file, OPTIONS.toBuilder().strict(true).build()).warnings())
        .isEmpty();
    swarm.stacks().awaitConverged("shop", LIMIT);

    assertThat(shop.inside("shop_db", "grep /dev/shm /proc/mounts")).contains("size=204800k");
    assertThat(shop.inside("shop_db", "grep NoNewPrivs /proc/self/status")).endsWith("1");
    assertThat(
            host.docker(
                    "inspect",
                    "-f",
                    "{{.HostConfig.NetworkMode}}",
                    shop.only("shop_alone"),
                    shop.only("shop_agent"))
                .lines())
        .containsExactly("none", "host");
  }

  @Test
  void imageOfAnotherPlatformDoesNotRun() throws Exception {
    shop.write("services: {db: {image: 'localhost/plain:1', SERVER, platform: linux/s390x}}");
    Swarm swarm = shop.start();
    shop.deploy(swarm);

    assertThat(swarm.stacks().await("shop", LIMIT).toString()).contains("platform");
    assertThat(shop.running("shop_db")).isEmpty();
  }

  private void writeDockerfile(String lines) throws IOException {
    String base = host.docker("image", "inspect", "-f", "{{.Id}}", "swarm4j/base").strip();
    Files.createDirectories(folder.resolve("web"));
    Files.writeString(folder.resolve("web/Dockerfile"), "FROM " + base + "\n" + lines + "\n");
  }

  @Test
  void imageIsBuiltIfItIsMissingOrThePolicySaysSoAndAFailedBuildChangesNothing() throws Exception {
    String file = "services: {web: {build: web, image: 'localhost/built:1', SERVER%s}}";
    writeDockerfile("ENV RELEASE=1");
    shop.write(file.formatted(""));
    Swarm swarm = shop.start();
    shop.up(swarm);
    writeDockerfile("ENV RELEASE=2");
    shop.up(swarm);
    assertThat(shop.inside("shop_web", "echo $RELEASE")).isEqualTo("1");

    shop.write(file.formatted(", pull_policy: build"));
    shop.up(swarm);
    assertThat(shop.inside("shop_web", "echo $RELEASE")).isEqualTo("2");
    assertThat(shop.up(swarm).updated()).isEmpty();

    String container = shop.only("shop_web");
    writeDockerfile("RUN echo no compiler$? && false");
    shop.write(
        file.formatted(", pull_policy: build, environment: {NEW: 1}, volumes: ['./new:/new']"));
    assertThatThrownBy(() -> shop.deploy(swarm))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContainingAll("nothing is deployed", "no compiler0");
    assertThat(swarm.services().get("shop_web").spec().task().container().env()).isEmpty();
    assertThat(shop.only("shop_web")).isEqualTo(container);
    assertThat(folder.resolve("new")).doesNotExist();
  }

  @Test
  void imageThatStandsForJavaCodeIsNotBuiltAndKeepsItsSpec() throws Exception {
    shop.write("services: {web: {build: missing, shm_size: 1g}}");
    Swarm swarm = shop.start(builder -> builder.image("shop-web", task -> task.awaitStop()));

    assertThat(shop.up(swarm).warnings()).singleElement().asString().contains("shm_size");
    assertThat(swarm.services().get("shop_web").spec().task().container().mounts()).isEmpty();
  }

  @Test
  void tenantBuildsNothingAndCreatesNoFolder() throws Exception {
    writeDockerfile("ENV RELEASE=1");
    Path file =
        shop.write(
            "services: {web: {build: web, image: 'localhost/tenant:1', volumes: ['./new:/new']}}");
    Swarm swarm = shop.start(builder -> builder.admission(Admission.unrestricted()));
    Stacks stacks = swarm.scopes().create("team", ScopeQuota.NONE).stacks();

    assertThatThrownBy(() -> stacks.deploy(file, OPTIONS)).hasMessageContaining("path");
    stacks.deploy(ComposeFile.read(file, OPTIONS));
    shop.write("services: {web: {build: web, image: 'localhost/tenant:1'}}");
    assertThat(stacks.deploy(file, OPTIONS).warnings())
        .singleElement()
        .asString()
        .contains("nothing is built");
    assertThat(stacks.deploy(ComposeFile.read(file, OPTIONS)).warnings())
        .singleElement()
        .asString()
        .contains("nothing is built");

    assertThat(folder.resolve("new")).doesNotExist();
    assertThat(host.docker("images", "-q", "localhost/tenant")).isBlank();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "network_mode: host",
        "security_opt: ['seccomp:unconfined']",
        "platform: linux/arm64"
      })
  void admissionRefusesATenantsKey(String key) {
    Swarm swarm = shop.start(builder -> builder.admission(Admission.restricted()));
    Swarm tenant = swarm.scopes().create("team", ScopeQuota.NONE);
    String text = "services: {web: {image: 'localhost/plain:1', " + key + "}}";

    assertThatThrownBy(() -> tenant.stacks().deployText(text, OPTIONS))
        .isInstanceOf(SwarmException.class)
        .hasMessageMatching("(?s).*(network|securityOptions|platform).*");
    assertThat(tenant.services().list()).isEmpty();
  }

  @Test
  void refusedDeploymentLeavesNoFolder() throws Exception {
    shop.write(
        """
        services: {web: {image: 'localhost/plain:1', volumes: ['./a/b:/b'], networks: [absent]}}
        networks: {absent: {external: true}}
        """);
    Swarm swarm = shop.start();

    assertThatThrownBy(() -> shop.deploy(swarm)).isInstanceOf(ComposeException.class);
    assertThat(folder.resolve("a")).doesNotExist();
  }

  @Test
  void deploymentDoesNotCreateARecordedFolderAgain() throws Exception {
    shop.write("services: {db: {image: 'localhost/db:1', SERVER, volumes: ['./rows:/data']}}");
    Swarm swarm = shop.start();
    shop.up(swarm);
    swarm.services().remove("shop_db");
    assertThat(swarm.await(view -> view.tasks().isEmpty(), LIMIT)).isTrue();
    Files.delete(folder.resolve("rows"));

    shop.deploy(swarm);

    assertThat(
            swarm.await(
                view ->
                    view.tasks().stream()
                        .anyMatch(task -> task.status().err().contains("is missing on node")),
                LIMIT))
        .isTrue();
    assertThat(folder.resolve("rows")).doesNotExist();
  }

  @Test
  void deploymentWarnsOnlyOfServicesThatTheFileNoLongerHas() throws Exception {
    String service = "{image: 'localhost/plain:1', scale: 0%s}";
    String plain = service.formatted("");
    shop.write("services: {a: " + plain + ", b: " + plain + ", c: " + plain + "}");
    Swarm swarm = shop.start();
    shop.deploy(swarm);
    shop.write("services: {a: " + plain + ", b: " + service.formatted(", profiles: [debug]") + "}");

    assertThat(shop.deploy(swarm).warnings())
        .singleElement()
        .asString()
        .startsWith("shop_c: the file no longer has");
  }

  @ParameterizedTest
  @CsvSource({"plain, stop-first", "db, stop-first", "plain, start-first"})
  void renamedServiceStartsAfterItsPrunedPredecessorHasEnded(String image, String order)
      throws Exception {
    String file =
        """
        services:
          %s:
            image: localhost/%s:1
            command:
              - sh
              - -c
              - trap 'sleep 3; echo end >> /data/order; exit' TERM; echo start >> /data/order; while true; do sleep 0.1; done
            volumes: ["data:/data"]
            deploy: {update_config: {order: %s}}
        volumes: {data: }
        """;
    Swarm swarm = shop.start();
    shop.write(file.formatted("db", "plain", order));
    shop.up(swarm);

    Path renamed = shop.write(file.formatted("pg", image, order));
    swarm.stacks().deploy(ComposeFile.read(renamed, ComposeFixture.OPTIONS), Leftovers.PRUNE);
    swarm.stacks().awaitConverged("shop", LIMIT);

    assertThat(shop.inside("shop_pg", "cat /data/order").lines())
        .containsExactly("start", "end", "start");
  }

  @Test
  void renamedServiceAwaitsAPrunedPredecessorWhoseStartIsUnderWay() throws Exception {
    String file =
        "{services: {%s: {image: 'localhost/plain:1', SERVER, stop_grace_period: 1s,"
            + " volumes: ['data:/data']}}, volumes: {data: {}}}";
    CompletableFuture<Boolean> starting = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    try (EngineProxy proxy = new EngineProxy(folder.resolve("proxy.sock"), host.socket());
        Swarm swarm =
            Swarm.builder()
                .runtime(DockerRuntime.factory(docker -> docker.engine(proxy.address())))
                .start()) {
      proxy.rule(request -> {
        if (request.contains("/start") && starting.complete(true)) {
          released.join();
        }
        return EngineProxy.Fate.PASS;
      });
      try {
        shop.write(file.formatted("db"));
        shop.deploy(swarm);
        starting.get();

        Path renamed = shop.write(file.formatted("pg"));
        swarm.stacks().deploy(ComposeFile.read(renamed, ComposeFixture.OPTIONS), Leftovers.PRUNE);

        assertThat(
                swarm.await(
                    view ->
                        view.tasksOf(view.serviceNamed("shop_pg").id()).stream()
                            .anyMatch(task ->
                                task.status().reason() instanceof Reason.AwaitingPredecessor),
                    LIMIT))
            .isTrue();
        assertThat(shop.running("shop_")).isEmpty();
      } finally {
        released.complete(true);
      }

      swarm.stacks().awaitConverged("shop", LIMIT);
      assertThat(shop.running("shop_")).singleElement().asString().startsWith("shop_pg");
    }
  }

  @ParameterizedTest
  @CsvSource({"stop, false", "stop, true", "kill -s USR1, false", "kill -s USR1, true"})
  void endedServiceThatTheFileNoLongerHasNeitherStartsNorFailsTheWait(String end, boolean unseen)
      throws Exception {
    shop.write("services: {db: {image: 'localhost/plain:1', SERVER}}");
    Swarm swarm = shop.start();
    shop.up(swarm);
    String ended = shop.only("shop_db");
    if (unseen) {
      swarm.detach();
    }
    host.docker((end + " " + ended).split(" "));
    if (unseen) {
      host.docker("wait", ended);
      swarm = shop.start();
    } else {
      awaitEnd(swarm, "shop_db");
    }
    shop.write("services: {pg: {image: 'localhost/plain:1', SERVER}}");

    shop.up(swarm);

    assertThat(shop.running("shop_")).singleElement().asString().startsWith("shop_pg");
  }
}
