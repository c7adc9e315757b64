package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeException;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.ComposeProject;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a swarm without a container engine makes of a file with Compose's meaning. */
class ProjectWithoutEngineTest {
  private final SimulatedSwarm simulation = SimulatedSwarm.builder().start();
  private final Swarm swarm = simulation.swarm();
  private final ComposeOptions.Builder options =
      ComposeOptions.builder("shop").meaning(ComposeOptions.Meaning.COMPOSE);

  @AfterEach
  void close() {
    simulation.close();
  }

  private Stacks.Deployment deploy(String services) {
    return swarm
        .stacks()
        .deploy(ComposeFile.read("c.yml", "services: {" + services + "}", options.build()));
  }

  private TaskSpec task(String service) {
    return swarm.services().get("shop_" + service).spec().task();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shm_size: 1g",
        "shm_size: large",
        "platform: linux/amd64",
        "security_opt: [no-new-privileges]",
        "network_mode: none",
        "cpu_shares: 2",
        "uts: host"
      })
  void aKeyOfTheEngineIsDroppedWithAWarningThatNamesItsLine(String key) {
    deploy("web: {image: app}");
    String file = "web: {image: app, " + key + "}";

    Stacks.Deployment done = deploy(file);

    assertThat(done.updated()).isEmpty();
    assertThat(done.warnings()).singleElement().asString().contains("dropped");
    assertThat(swarm.stacks().warnings().get("shop"))
        .singleElement()
        .asString()
        .contains("c.yml:1:", "services.web." + key.split(":", 2)[0])
        .doesNotContain("password");
    options.strict(true);
    assertThatThrownBy(() -> deploy(file)).isInstanceOf(ComposeException.class);
  }

  @Test
  void aBuildIsAcceptedWithoutAWarning() {
    assertThat(deploy("web: {build: .}").warnings()).isEmpty();
  }

  @Test
  void aSidecarCallsItsServiceInsteadOfLocalhost() {
    Stacks.Deployment done =
        deploy(
            "db: {image: db}, seed: {image: i, network_mode: 'service:db', command: load -h localhost, environment: ['URL=http://127.0.0.1:80']}");

    assertThat(done.warnings()).singleElement().asString().contains("keeps an address of its own");
    assertThat(task("seed").container().args()).containsExactly("load", "-h", "db");
    assertThat(task("seed").container().env())
        .isEqualTo(Map.of("URL", "http://db:80", ComposeProject.NETWORK_HOST, "db"));
    assertThat(task("seed").container().engine()).isNull();
  }

  @Test
  void placementAndSubnetsKeepTheirMeaningForTheSwarm() {
    swarm
        .stacks()
        .deployText(
            """
            services:
              db: {image: db, deploy: {placement: {constraints: [node.role==manager]}}, networks: {default: {ipv4_address: 10.9.0.7}}}
            networks: {default: {ipam: {config: [{subnet: 10.9.0.0/24}]}}}
            """,
            options.build());

    assertThat(task("db").placement().constraints()).hasSize(1);
    assertThat(task("db").networks().getFirst().address()).hasToString("10.9.0.7");
    assertThat(swarm.networks().get("shop_default").spec().engine()).isNull();
  }

  @Test
  void anUpdateRestartsOnlyTheDirectDependentsThatAskForIt() {
    String file =
        """
        api: {image: 'api:%d'},
        proxy: {image: proxy, depends_on: {api: {restart: true}}},
        edge: {image: edge, depends_on: {proxy: {restart: true}}},
        report: {image: report, depends_on: [api]}\
        """;
    deploy(file.formatted(1));

    assertThat(deploy(file.formatted(2)).updated())
        .containsExactly("service shop_api", "service shop_proxy");
    assertThat(deploy(file.formatted(2)).updated()).isEmpty();
  }
}
