package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.DockerCli;
import io.swarm4j.testing.DockerCli.Said;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Feature;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.GenericContainer;

/**
 * Checks that standalone containers work through a node's socket as they do on a plain Docker
 * Engine.
 */
@Tag("integration")
@Timeout(180)
class PlainContainersTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  private static final String ANSWERS =
      "for i in $(seq 300); do %s && exit; sleep 0.1; done; exit 1";

  /**
   * The socket path for the whole JVM, because Testcontainers caches the first engine address that
   * it sees.
   */
  private static final Path OF_THIS_JVM =
      Path.of(
          System.getProperty("java.io.tmpdir"),
          "swarm4j-plain-" + ProcessHandle.current().pid() + ".sock");

  @TempDir static Path folder;
  private static Swarm swarm;
  private static EngineApi api;

  @BeforeAll
  static void start() {
    DockerCli.requireInstalled();
    swarm = Swarm.builder().name("plain").network(false).start();
    api =
        EngineApi.of(swarm, "m1")
            .engine(EngineAddress.of(HOSTS.host(0).uri()))
            .unixSocket(folder.resolve("m1.sock"))
            .unixSocket(OF_THIS_JVM)
            .start();
    for (int i = 0; i < 100 && docker("images -q").exit() != 0; i++) {
      assertThat(i).as("tries until the engine's version is known").isLessThan(99);
    }
  }

  @AfterAll
  static void stop() {
    if (api != null) {
      api.close();
      swarm.close();
    }
  }

  private static Said docker(String line) {
    return new DockerCli(DockerCli.installed().get(0), api.hosts().get(0), folder)
        .run(line.split(" "));
  }

  private static void app(String name, int port, String options, String image) {
    docker("run -d --name " + name + " -p " + port + ":3000 " + options + " " + image).ok();
  }

  /** Fetches a page from a published port, and retries until the request succeeds. */
  private static String page(int port, String path) {
    String curl = "curl -sS -f -m 5 http://" + HOSTS.host(0).address() + ":" + port + path;
    return DockerHosts.run(List.of("sh", "-c", ANSWERS.formatted(curl)));
  }

  private static void breakDown(int port) {
    String url = "http://" + HOSTS.host(0).address() + ":" + port + "/critical";
    DockerHosts.run(List.of("sh", "-c", "curl -sS -m 5 " + url + " || true"));
  }

  private static void untilGone(String name) {
    String left = "test -z \"$(docker -H " + HOSTS.host(0).uri() + " ps -aqf name=" + name + ")\"";
    DockerHosts.run(List.of("sh", "-c", ANSWERS.formatted(left)));
  }

  @Test
  @Feature({"A02", "A04"})
  void eachContainerNeedsAPortOfTheHostForItself() {
    app("first", 8088, "--rm", "swarm4j/customer");
    app("second", 8089, "--rm", "swarm4j/customer");
    assertThat(page(8088, "/customer/1")).contains("\"id\":1");
    assertThat(page(8089, "/customer/2")).contains("\"id\":2");

    Said third = docker("run -d --name third -p 8088:3000 swarm4j/customer");
    assertThat(third.exit()).isNotZero();
    assertThat(third.err()).contains("port is already allocated");
    docker("rm -f first second third").ok();
  }

  @Test
  @Feature({"A05", "A06"})
  void anAppThatBreaksDownTakesItsContainerAlongUnlessItIsToBeStartedAgain() {
    app("brittle", 8090, "--rm", "swarm4j/customer");
    app("lasting", 8091, "--restart unless-stopped", "swarm4j/customer");
    page(8090, "/customer/1");
    page(8091, "/customer/1");

    breakDown(8090);
    breakDown(8091);
    untilGone("brittle");
    assertThat(page(8091, "/customer/1")).contains("\"id\":1");
    assertThat(docker("inspect lasting --format {{.RestartCount}}").ok()).isEqualTo("1");
    docker("rm -f lasting").ok();
  }

  /** Testcontainers can use a node's socket in place of the engine's socket. */
  @Test
  void testcontainersHasItsHelperContainersThroughTheSocket() throws Exception {
    System.setProperty("DOCKER_HOST", "unix://" + OF_THIS_JVM);
    try (GenericContainer<?> server = new GenericContainer<>("swarm4j/customer");
        GenericContainer<?> client =
            new GenericContainer<>("swarm4j/base").withCommand("sleep", "1000")) {
      server.start();
      client.start();
      String address = server.getContainerInfo().getNetworkSettings().getIpAddress();
      String curl = "curl -sS -f -m 5 http://" + address + ":3000/customer/1";

      assertThat(client.execInContainer("sh", "-c", ANSWERS.formatted(curl)).getStdout())
          .contains("\"id\":1");
      assertThat(docker("ps -q --no-trunc").ok())
          .contains(server.getContainerId(), client.getContainerId());
    } finally {
      System.clearProperty("DOCKER_HOST");
    }
    assertThat(docker("ps -aq --filter label=org.testcontainers").ok()).isEmpty();
  }

  @Test
  @Feature("A11")
  void servicesOfAProjectFindEachOtherByNameUntilOneIsStopped() {
    docker("network create company_default").ok();
    docker(
            "run -d --name company_customer_1 --network company_default --network-alias customer"
                + " swarm4j/customer")
        .ok();
    app(
        "company_balance_1",
        8092,
        "--network company_default -e MYWEB_CUSTOMER_API=customer:3000",
        "swarm4j/balance");
    assertThat(page(8092, "/balance/1")).contains("\"customer\":{");

    docker("stop -t 0 company_customer_1").ok();
    String url = "http://" + HOSTS.host(0).address() + ":8092/balance/1";
    assertThat(
            DockerHosts.run(
                List.of("curl", "-sS", "-m", "30", "-o", "/dev/null", "-w", "%{http_code}", url)))
        .startsWith("5");

    docker("start company_customer_1").ok();
    assertThat(page(8092, "/balance/1")).contains("\"customer\":{");
    docker("rm -f company_balance_1 company_customer_1").ok();
    docker("network rm company_default").ok();
  }

  @Test
  void removingAVolumeRemovesItsParts() {
    List<String> others = List.of("rows2.part-0123456789ab", "rows.part-time");
    Stream.concat(others.stream(), Stream.of("rows", "rows.part-0123456789ab"))
        .forEach(name -> docker("volume create " + name).ok());

    docker("volume rm rows").ok();

    assertThat(docker("volume ls -q -f name=rows").lines())
        .containsExactlyInAnyOrderElementsOf(others);
    others.forEach(name -> docker("volume rm " + name).ok());
  }

  @Test
  void volumesOfTheEngineAndOfTheSwarmAreOneList() {
    ServiceSpec db = ServiceSpec.of("db", "app").withConstraint("node.hostname==w1");
    List<Mount> mounts = List.of(Mount.volume("kept", "/data"));
    try (Swarm two =
            Swarm.builder()
                .workers(1)
                .network(false)
                .image("app", task -> task.awaitStop())
                .start();
        EngineApi manager =
            EngineApi.of(two, "m1")
                .engine(EngineAddress.of(HOSTS.host(0).uri()))
                .unixSocket(folder.resolve("two.sock"))
                .start()) {
      DockerCli cli = new DockerCli(DockerCli.installed().get(0), manager.hosts().get(0), folder);
      two.services()
          .create(db.withTask(db.task().withContainer(db.task().container().withMounts(mounts))));
      two.services().awaitConverged("db", Duration.ofSeconds(60));
      cli.run("volume", "create", "kept").ok();

      assertThat(cli.run("volume", "ls", "-q").lines()).contains("kept", "kept@w1");
      assertThat(cli.run("volume", "inspect", "-f", "{{.Scope}}", "kept", "kept@w1").lines())
          .containsExactly("local", "global");
      cli.run("volume", "rm", "kept").ok();
      assertThat(cli.run("volume", "rm", "kept").err()).contains("in use by db.1 on node w1");
      two.services().remove("db");
      assertThat(two.await(view -> view.tasks().isEmpty(), Duration.ofSeconds(60))).isTrue();
      cli.run("volume", "rm", "kept").ok();

      assertThat(cli.run("volume", "ls", "-q").lines()).doesNotContain("kept", "kept@w1");
    }
  }
}
