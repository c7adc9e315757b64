package io.swarm4j.docker;

import static io.swarm4j.docker.ComposeFixture.LIMIT;
import static io.swarm4j.docker.ComposeFixture.OPTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Admission;
import io.swarm4j.Stacks;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeException;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.testing.DockerHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks the keys of a compose file whose effect depends on the engine or on later changes. */
@Tag("integration")
@Timeout(180)
class ComposeKeysOnEngineTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);
  private static final String IMAGE = "image: 'localhost/plain:1', SERVER";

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

  private Path write(String text) throws IOException {
    return shop.write(text.replace("IMAGE", IMAGE));
  }

  @Test
  void aRefusedFileReportsAllItsErrorsAndBuildsNothing() throws Exception {
    write(
        """
        services:
          db: {IMAGE, volumes: ['rows:/rows'], networks: [edge], secrets: [key], uts: host}
          app: {image: 'localhost/unbuilt:1', pull_policy: build, build: {dockerfile_inline: 'FROM localhost/plain:1'}}
        volumes: {rows: {external: true}}
        networks: {edge: {external: true}}
        secrets: {key: {external: true}}
        """);
    Swarm swarm = shop.start();

    assertThatThrownBy(() -> shop.deploy(swarm))
        .isInstanceOf(ComposeException.class)
        .hasMessageContainingAll(
            "services.db.uts", "strict(false)", "volume 'rows'", "network 'edge'", "secret 'key'");
    assertThat(swarm.services().list()).isEmpty();
    assertThat(host.docker("images", "-q", "localhost/unbuilt")).isBlank();
  }

  @Test
  void anExternalVolumeThatHasVanishedIsNotCreatedForALaterContainer() throws Exception {
    host.docker("volume", "create", "rows");
    write(
        """
        services: {db: {IMAGE, volumes: ['rows:/rows'], scale: 0}}
        volumes: {rows: {external: true}}
        """);
    Swarm swarm = shop.start();
    shop.deploy(swarm);
    host.docker("volume", "rm", "rows");

    swarm.services().scale("shop_db", 1);

    assertThat(swarm.stacks().await("shop", LIMIT).toString())
        .contains("the external volume", "does not exist");
    assertThat(host.docker("volume", "ls", "-q")).isBlank();
  }

  @Test
  void aFileWithoutAChosenMeaningMustNotLoseASettingOfItsContainer() throws Exception {
    Path file =
        write("services: {a: {IMAGE, network_mode: none, restart: always, deploy: {replicas: 0}}}");
    Stacks stacks = shop.start().stacks();

    assertThatThrownBy(() -> stacks.deploy("shop", file))
        .hasMessageContainingAll("network_mode", "Meaning.COMPOSE", "Meaning.STACK")
        .hasMessageNotContaining("restart");
    assertThat(
            stacks
                .deploy(
                    file,
                    ComposeOptions.builder("shop").meaning(ComposeOptions.Meaning.STACK).build())
                .warnings())
        .hasSize(2);
    assertThat(stacks.deploy(file, ComposeOptions.builder("shop").strict(false).build()).warnings())
        .hasSize(2);
  }

  @Test
  void aCopyOfAStackBuildsInTheOrderOfItsDependenciesAndRunsTheSameContainers() throws Exception {
    Path file =
        write(
            """
            services:
              app: {SERVER, depends_on: [base], network_mode: none, build: {dockerfile_inline: "FROM localhost/first\\nENV OWN=b"}}
              base: {SERVER, image: localhost/first, pull_policy: build, build: {dockerfile_inline: "FROM localhost/plain:1\\nENV BASE=a"}}
            """);
    Stack read = ComposeFile.read(file, OPTIONS);
    Swarm swarm = shop.start();

    swarm.stacks().deploy(read.withServices(read.services()));
    swarm.stacks().awaitConverged("shop", LIMIT);

    assertThat(
            shop.inside("shop_app", "echo $BASE$OWN; ls /sys/class/net | grep -c eth; true")
                .lines())
        .containsExactly("ab", "0");
    assertThat(shop.up(swarm).updated()).isEmpty();
  }

  @Test
  void aSidecarFollowsItsServiceThroughAnUpdateAndARestart() throws Exception {
    String file =
        """
        services:
          db: {image: 'localhost/db:1', SERVER, restart: always, environment: {RELEASE: %d}}
          side: {image: 'localhost/db:1', command: sleep 600, stop_signal: SIGKILL, restart: always, network_mode: 'service:db', volumes_from: ['db:ro']}
        """;
    write(file.formatted(1));
    Swarm swarm = shop.start();
    shop.up(swarm);
    shop.inside("shop_db", "echo stored > /data/row");

    write(file.formatted(2));
    assertThat(shop.up(swarm).updated()).containsExactly("service shop_db", "service shop_side");
    assertSharing();

    TaskId former =
        swarm.services().tasks("shop_side").stream()
            .filter(Task::isDesiredAlive)
            .findFirst()
            .orElseThrow()
            .id();
    host.docker("kill", shop.only("shop_db"));
    assertThat(
            swarm.await(
                view -> view.task(former) == null || !view.task(former).isDesiredAlive(), LIMIT))
        .isTrue();
    swarm.stacks().awaitConverged("shop", LIMIT);
    assertSharing();
  }

  private void assertSharing() {
    String namespace = "readlink /proc/self/ns/net";
    assertThat(shop.inside("shop_side", namespace)).isEqualTo(shop.inside("shop_db", namespace));
    assertThat(shop.inside("shop_side", "cat /data/row")).isEqualTo("stored");
  }

  @Test
  void aChangedSubnetReplacesTheContainersUnlessItOverlaps() throws Exception {
    String file =
        """
        services: {db: {IMAGE}}
        networks: {default: {%s}}
        """;
    String subnet = "ipam: {config: [{subnet: 192.168.91.0/24}]}";
    write(file.formatted(""));
    Swarm swarm = shop.start();
    shop.up(swarm);

    write(file.formatted(subnet));
    shop.up(swarm);
    assertThat(shop.inside("shop_db", "ip -o -4 address")).contains("192.168.91.");
    assertThat(shop.up(swarm).updated()).isEmpty();

    String container = shop.only("shop_db");
    write(file.formatted(subnet + ", driver_opts: {com.docker.network.driver.mtu: 1400}"));
    assertThatThrownBy(() -> shop.deploy(swarm)).hasMessageContaining("overlaps");
    assertThat(shop.only("shop_db")).isEqualTo(container);
  }

  @Test
  void aFailedHookEndsItsContainer() throws Exception {
    write("services: {db: {IMAGE, post_start: [{command: 'sh -c \"echo no table; exit 3\"'}]}}");
    Swarm swarm = shop.start();
    shop.deploy(swarm);

    assertThat(swarm.stacks().await("shop", LIMIT).toString())
        .contains("post_start[0]", "exit code 3");
  }

  @Test
  void aServiceThatRunsWithItsReservationsKeepsItsContainer() throws Exception {
    Path file =
        write(
            "services: {db: {IMAGE, deploy: {resources: {reservations: {memory: 16m}}, placement: {constraints: [node.role==manager]}}}}");
    Stack read = ComposeFile.read(file, OPTIONS);
    Swarm swarm = shop.start();
    swarm.networks().create(read.networks().getFirst());
    swarm.services().create(read.services().getFirst());
    swarm.stacks().awaitConverged("shop", LIMIT);
    String container = shop.only("shop_db");

    shop.up(swarm);

    assertThat(shop.only("shop_db")).isEqualTo(container);
  }

  @Test
  void aRestrictedTenantRunsAProjectButNeitherBuildsNorJoinsTheHost() {
    Swarm swarm = shop.start(builder -> builder.admission(Admission.restricted()));
    Stacks stacks = swarm.scopes().create("team", ScopeQuota.NONE).stacks();
    String file =
        "services: {web: {image: 'localhost/plain:1', " + ComposeFixture.SERVER + ", %s}}";

    for (String key :
        List.of(
            "pid: host",
            "ipc: 'container:other'",
            "runtime: runc",
            "cpu_shares: 4096",
            "cgroup: host")) {
      assertThatThrownBy(() -> stacks.deployText(file.formatted(key), OPTIONS))
          .hasMessageContainingAll("engine", "restricted profile");
    }
    assertThatThrownBy(() -> stacks.deployText("services: {web: {build: .}}", OPTIONS))
        .hasMessageContaining("nothing is built");
    stacks.deployText(
        file.formatted("restart: always, shm_size: 8m, domainname: a.test, tmpfs: ['/tmp:exec']"),
        OPTIONS);
    stacks.awaitConverged("shop", LIMIT);
  }
}
