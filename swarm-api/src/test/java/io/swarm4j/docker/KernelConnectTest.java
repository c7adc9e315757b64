package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.NodeOptions;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.testing.DockerCli;
import io.swarm4j.testing.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests standalone containers that a client connects to a swarm network after creating them. */
@Tag("engines")
class KernelConnectTest extends OnKernelPlane {
  private static final String BASE = "swarm4j/base";

  @TempDir static Path folder;
  private static EngineApi api;
  private static DockerCli cli;

  /** Starts services on two attachable networks on w1, and a standalone container on w2. */
  @BeforeAll
  static void serve() {
    for (String name : List.of("desk", "hall")) {
      IpPool pool = IpPool.of(name.equals("desk") ? "10.0.19.0/24" : "10.0.20.0/24");
      swarm
          .networks()
          .create(
              NetworkSpecBuilder.builder()
                  .name(name)
                  .attachable(true)
                  .pools(List.of(pool))
                  .build());
      run(placed(name + "-page", "w1", name));
    }
    api =
        EngineApi.of(swarm, "w2")
            .engine(EngineAddress.of(HOSTS.host(2).uri()))
            .unixSocket(folder.resolve("w2.sock"))
            .start();
    cli = new DockerCli(DockerCli.installed().get(0), api.hosts().get(0), folder);
    // This shows that the API has reached the engine.
    assertThat(ok("version")).contains("containerd");
    ok("network create --subnet 10.0.21.0/24 local");
    page("run -d --name db --hostname db --network local");
  }

  @AfterEach
  void removeTheContainer() {
    ok("rm -f proxy");
    assertThat(
            swarm.await(
                view ->
                    view.services().stream().noneMatch(each -> GuestServices.isGuest(each.spec())),
                LONG))
        .isTrue();
  }

  @AfterAll
  static void stopServing() {
    ok("rm -f db");
    ok("network rm local");
    api.close();
  }

  private static String ok(String line) {
    return cli.run(line.split(" ")).ok();
  }

  private static String refused(String line) {
    return cli.run(line.split(" ")).err();
  }

  private static void page(String line) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(List.of(BASE, "sh", "-c", NAME_PAGE));
    cli.run(words.toArray(String[]::new)).ok();
  }

  private static String compose(String line, String... more) {
    List<Path> programs = DockerCli.installed("docker-compose");
    Surroundings.require(!programs.isEmpty(), "docker-compose; see examples/testbed clients");
    List<String> words = new ArrayList<>(List.of("-f", folder.resolve("compose.yml").toString()));
    words.addAll(List.of(("-p demo " + line).split(" ")));
    words.addAll(List.of(more));
    return new DockerCli(programs.get(0), cli.host(), folder)
        .run(words.toArray(String[]::new))
        .ok();
  }

  private static String inProxy(String script) {
    return cli.run("exec", "proxy", "sh", "-c", script).ok();
  }

  /**
   * Fetches a page by name from inside the container {@code proxy}. It retries, because other nodes
   * need a moment to learn the container's location.
   */
  private static String called(String name) {
    return inProxy(AWAIT.formatted("curl -fs -m 2 http://" + name + "/"));
  }

  private static String calling(String name) {
    return in("desk-page", 1, AWAIT.formatted("curl -fs -m 2 http://" + name + "/"));
  }

  @Test
  void connectedContainerResolvesSwarmAndEngineNamesUntilItIsDisconnected() {
    page("run -d --name proxy --hostname front --network local");

    ok("network connect --alias gate --ip 10.0.19.77 desk proxy");

    assertThat(inProxy("dig +short desk-page")).as("at once").startsWith("10.0.19.");
    assertThat(called("desk-page")).isEqualTo("desk-page-1");
    assertThat(called("db")).isEqualTo("db");
    for (String name : List.of("proxy", "gate", "front", "10.0.19.77")) {
      assertThat(calling(name)).isEqualTo("front");
    }
    assertThat(ok("inspect proxy"))
        .contains("\"desk\"")
        .doesNotContain("\"swarm4j-", GuestServices.LABEL);
    assertThat(ok("network inspect desk")).contains("\"proxy\"", "10.0.19.77/24");
    assertThat(NODES.get(2).diagnose(false).toCompletableFuture().join()).isEmpty();

    ok("network disconnect desk proxy");

    assertThat(inProxy("curl -fs -m 5 http://db/")).as("at once").isEqualTo("db");
    assertThat(ok("inspect proxy")).doesNotContain("\"desk\"");
    ok("network connect --ip 10.0.19.77 desk proxy"); // The address has been released.
    assertThat(calling("proxy")).isEqualTo("front");
  }

  @ParameterizedTest
  @ValueSource(strings = {"desk", "bridge"})
  void aContainerIsKnownEverywhereByTheNameAndIdThatItsEngineHasChosen(String createdOn) {
    String since = Long.toString(swarm.time().now().getEpochSecond());
    page("run -d --network " + createdOn);
    String id = ok("ps -lq");
    if (!createdOn.equals("desk")) {
      ok("network connect desk " + id);
    }

    assertThat(calling(id)).as("its host name").isEqualTo(id);
    assertThat(calling(ok("ps -l --format {{.Names}}"))).isEqualTo(id);
    assertThat(ok("network inspect desk")).contains(ok("ps -lq --no-trunc"));
    assertThat(ok("inspect -f {{.NetworkSettings.Networks.desk.MacAddress}} " + id))
        .isIn(
            cli.run("exec", id, "sh", "-c", "cat /sys/class/net/*/address").ok().lines().toList());
    String events =
        "events --filter network=desk --since " + since + " --until " + swarm.time().now();
    assertThat(ok(events))
        .contains(
            "network connect " + swarm.networks().get("desk").id(), "name=desk, type=overlay");
    ok("rename " + id + " proxy");
  }

  @Test
  void aContainerKeepsItsPlaceWhenOneFromItsSnapshotComesAndGoes() {
    page("run -d --name proxy --hostname front --network desk");
    ok("commit proxy snapshot");

    ok("run --rm snapshot true");
    ok("rmi snapshot");
    // Once this task runs, the node has processed all earlier events.
    run(placed("newer", "w2", "desk"));

    assertThat(called("newer")).isEqualTo("newer-1");
    assertThat(calling("proxy")).isEqualTo("front");
    remove("newer");
  }

  /** Ansible and Watchtower do this with every container that they create. */
  @Test
  void stoppedContainerCanLeaveAndRejoinTheNetworkThatItWasCreatedOn() {
    page("create --name proxy --hostname front --network desk --ip 10.0.19.77");
    ok("network disconnect desk proxy");
    ok("network connect --ip 10.0.19.77 --alias gate desk proxy");
    ok("start proxy");
    assertThat(called("desk-page")).isEqualTo("desk-page-1");
    assertThat(calling("gate")).isEqualTo("front");
    assertThat(ok("inspect -f {{.HostConfig.Dns}} proxy"))
        .as("as its client has asked")
        .isEqualTo("[]");

    // This task keeps the network on the engine, which newer engines need to start the container.
    run(placed("keeper", "w2", "desk"));
    ok("stop -t 0 proxy");
    ok("network disconnect desk proxy");
    ok("network connect hall proxy");
    ok("start proxy");
    assertThat(called("hall-page")).as("away from its name server").isEqualTo("hall-page-1");
    remove("keeper");
  }

  private static void awaitUnknown(String name) {
    in("desk-page", 1, AWAIT.formatted("! dig +short " + name + " > /dev/null"));
  }

  @Test
  void containerResolvesOnlyByItsCurrentNameAndOnlyWhileItRuns() {
    page("create --name former --hostname front --network desk");
    ok("network connect local former"); // The engine lists this network first.
    ok("start former");
    assertThat(calling("former")).isEqualTo("front");

    ok("rename former proxy");
    awaitUnknown("former");
    assertThat(in("desk-page", 1, "dig +short proxy")).startsWith("10.0.19.");

    ok("stop -t 0 proxy");
    awaitUnknown("proxy");
    assertThat(ok("network prune -f")).doesNotContain("swarm4j");
    ok("start proxy");
    assertThat(calling("proxy")).isEqualTo("front");
  }

  @Test
  void aContainerLeavesOneOfTwoNetworksAndKeepsTheOther() {
    page("run -d --name proxy --network local");
    ok("network connect desk proxy");
    ok(
        "network connect "
            + swarm.networks().get("hall").id().toString().substring(0, 12)
            + " proxy");
    assertThat(called("desk-page")).isEqualTo("desk-page-1");
    assertThat(called("hall-page")).isEqualTo("hall-page-1");

    ok("network disconnect desk proxy");

    assertThat(called("hall-page")).isEqualTo("hall-page-1");
    assertThat(called("db")).isEqualTo("db");
    assertThat(HOSTS.host(2).docker("network", "ls"))
        .doesNotContain(swarm.networks().get("desk").id().toString());
  }

  @Test
  void aContainerThatWasCreatedOnOneNetworkOfTheSwarmGetsAnother() {
    page("run -d --name proxy --hostname front --network hall");

    ok("network connect desk proxy");

    assertThat(called("desk-page")).isEqualTo("desk-page-1");
    assertThat(called("hall-page")).isEqualTo("hall-page-1");
    assertThat(calling("proxy")).isEqualTo("front");
    assertThat(refused("network disconnect hall proxy"))
        .contains("proxy was created on network hall", "stop it first");
    ok("network disconnect desk proxy");
    assertThat(called("hall-page")).isEqualTo("hall-page-1");
  }

  @Test
  void aContainerThatIsConnectedBeforeItsStartKeepsTheNetworkThroughRestarts() {
    page("create --name proxy --hostname front");
    ok("network connect desk proxy");
    for (String start : List.of("start proxy", "restart -t 0 proxy")) {
      ok(start);
      assertThat(called("desk-page")).as(start).isEqualTo("desk-page-1");
      assertThat(calling("proxy")).as(start).isEqualTo("front");
    }
  }

  /** This is how {@code docker compose run} starts a container. */
  @Test
  void theFirstLookUpsOfAContainerThatIsConnectedBeforeItsStartSucceed() {
    String program = "for name in hall-page desk-page db; do dig +short $name; done";
    cli.run("create", "--name", "proxy", "--network", "local", BASE, "sh", "-c", program).ok();
    ok("network connect desk proxy");
    ok("network connect hall proxy");

    for (int start = 0; start < 2; start++) {
      assertThat(ok("start -a proxy")).contains("10.0.19.", "10.0.20.", "10.0.21.");
    }
  }

  @Test
  void aProjectOfComposeUsesItsOwnNetworkAndOneOfTheSwarm() throws IOException {
    Files.writeString(
        folder.resolve("compose.yml"),
        """
        x-page: &page
          image: %s
          pull_policy: never
          command: [sh, -c, "echo started; %s"]
          stop_signal: SIGKILL
        services:
          store: {<<: *page, hostname: store}
          shop: {<<: *page, hostname: shop, networks: [default, desk], depends_on: [store]}
        networks:
          desk: {external: true}
        """
            .formatted(BASE, NAME_PAGE));
    String call =
        Stream.of("store", "desk-page")
            .map(name -> "(" + AWAIT.formatted("curl -fs -m 2 http://" + name + "/") + ")")
            .collect(Collectors.joining("; "));
    try {
      compose("up -d");

      assertThat(calling("shop")).isEqualTo("shop");
      assertThat(compose("exec -T shop sh -c", call).lines()).contains("store", "desk-page-1");
      assertThat(compose("run --rm -T shop sh -c", call).lines()).contains("store", "desk-page-1");
      assertThat(compose("logs store")).contains("started");
    } finally {
      compose("down");
    }
    assertThat(ok("ps -aq --filter name=demo")).isEmpty();
  }

  @Test
  void theEnginesProxyReachesAContainerOnAnOverlayOfAHostWithADefaultRoute() {
    page("run -d --name proxy --hostname front --network desk -p 5020:80");

    for (String address : List.of("127.0.0.1", HOSTS.host(2).address())) {
      String call = "curl -fs -m 2 http://" + address + ":5020/";
      assertThat(HOSTS.host(2).shell(AWAIT.formatted(call))).isEqualTo("front");
    }
    assertThat(ask(HOSTS.host(2), 5020)).isEqualTo("front");
  }

  @Test
  void aContainerStaysConnectedWhileItsNodeIsDrainedKilledAndStartedAgain() {
    page("run -d --name proxy --hostname front --network local");
    ok("network connect desk proxy");
    swarm.nodes().availability("w2", Availability.DRAIN);
    converged("customer");
    NODES.get(2).detach();
    swarm.nodes().halt("w2");
    assertThat(calling("proxy")).as("without its node").isEqualTo("front");

    swarm.nodes().join(NodeOptions.worker("w2"));
    swarm.nodes().availability("w2", Availability.ACTIVE);
    run(placed("newer", "m1", "desk"));

    assertThat(called("newer")).isEqualTo("newer-1");
    assertThat(called("db")).isEqualTo("db");
    ok("network disconnect desk proxy");
    assertThat(inProxy("curl -fs -m 5 http://db/")).isEqualTo("db");
    remove("newer");
  }

  @Test
  void invalidConnectRequestsAreRefusedWithTheirReasons() {
    assertThat(refused("network connect desk proxy")).contains("No such container: proxy");
    cli.run("run", "-d", "--name", "proxy", "--network", "host", BASE, "sleep", "1000").ok();
    assertThat(refused("network connect desk proxy")).contains("host");
    assertThat(refused("network connect backend db")).contains("not manually attachable");
    assertThat(refused("network connect --ip 10.0.99.1 desk db")).contains("10.0.99.1");
    assertThat(refused("network disconnect desk db"))
        .contains("db is not connected to network desk");
    run(placed("resident", "w2", "backend"));
    String task = ok("ps -q --filter name=resident");
    assertThat(refused("network connect desk " + task))
        .contains("service update --network-add desk");
    remove("resident");
    ok("network connect desk db");
    assertThat(refused("network connect desk db")).contains("db already exists in network desk");
    ok("network disconnect desk db");
  }
}
