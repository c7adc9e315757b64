package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.Swarm;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.Service;
import io.swarm4j.sim.SimulatedRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * Settings that are valid, but harmful or without effect, get a warning wherever a spec is seen.
 */
@Timeout(120)
class SettingWarningsTest {
  @Test
  void eachWarningOfAResponseIsLoggedOnce() {
    Logger logger = (Logger) LoggerFactory.getLogger("io.swarm4j");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    String json =
        """
        {"Name": "logged", "Colour": "red", "Size": 3,
         "TaskTemplate": {"ContainerSpec": {"Image": "app"}}}\
        """;
    JsonNode warnings;
    try (Swarm swarm = start("");
        EngineApi api = EngineApi.of(swarm, "m1").openTcp(TenantFixture.ANY_PORT).start()) {
      warnings =
          new Requests(api.hosts().get(0))
              .send("POST", "/services/create", json)
              .json()
              .get("Warnings");
    } finally {
      logger.detachAppender(log);
    }

    assertThat(warnings)
        .hasSize(2)
        .allSatisfy(warning ->
            assertThat(log.list)
                .filteredOn(line -> line.getFormattedMessage().endsWith(warning.asText()))
                .hasSize(1));
  }

  @ParameterizedTest
  @CsvSource({
    "UpdateConfig, start-first, data, false, true",
    "RollbackConfig, start-first, data-{{.Task.Slot}}, false, true",
    "UpdateConfig, stop-first, data, false, false",
    "UpdateConfig, start-first, data, true, false",
    "UpdateConfig, start-first, data-{{.Task.ID}}, false, false"
  })
  void warnsIfTwoTasksCouldWriteToTheSameVolume(
      String policy, String order, String volume, boolean readOnly, boolean warns) {
    try (Swarm swarm = start("");
        EngineApi api = EngineApi.of(swarm, "m1").openTcp(TenantFixture.ANY_PORT).start()) {
      Requests requests = new Requests(api.hosts().get(0));
      String json =
          String.format(
              Locale.ROOT,
              """
              {"Name": "db", "%s": {"Order": "%s"}, "TaskTemplate": {"ContainerSpec": {"Image": "app",
               "Mounts": [{"Type": "volume", "Source": "%s", "Target": "/data", "ReadOnly": %s}]}}}\
              """,
              policy,
              order,
              volume,
              readOnly);
      String created = requests.send("POST", "/services/create", json).json().toString();
      assertThat(swarm.services().await("db", TenantFixture.LIMIT, Duration.ZERO).isConverged())
          .isTrue();
      Service db = swarm.services().get("db");
      String explained = swarm.services().explain("db").toString();
      String planned = swarm.services().plan(db.spec().withEnv("V", "2")).remark();
      String updated =
          requests
              .send("POST", "/services/db/update?version=" + db.meta().version(), json)
              .json()
              .toString();

      assertThat(List.of(created, explained, planned, updated))
          .allMatch(text -> text.contains("order to stop-first") == warns);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, proxy-protocol, v1, true",
    "10.0.0.1, max-connections, 5, true",
    "10.0.0.1, proxy-protocol, none, false",
    "10.0.0.1, drain, 5s, false",
    "'', proxy-protocol, v1, false"
  })
  void aBalancerLabelThatTheKernelIgnores(
      String dataPath, String label, String value, boolean warns) {
    try (Swarm swarm = start(dataPath);
        EngineApi api =
            EngineApi.of(swarm, "m1")
                .openTcp(TenantFixture.ANY_PORT)
                .tokens(token -> Optional.of(new Caller("ann", "acme", ScopeRole.DEPLOY)))
                .start()) {
      swarm.scopes().create("acme", ScopeQuota.NONE);
      String json =
          "{\"Name\": \"web\", \"Labels\": {\"swarm4j.lb."
              + label
              + "\": \""
              + value
              + "\"},"
              + " \"TaskTemplate\": {\"ContainerSpec\": {\"Image\": \"app\"}}}";

      Requests.Answer answer =
          new Requests(api.hosts().get(0))
              .send("POST", "/services/create", json, "Authorization", "Bearer ann");

      assertThat(answer.status()).isEqualTo(201);
      assertThat(answer.json().toString().contains(label + " has no effect")).isEqualTo(warns);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', true, false, ingress, true",
    "acme, true, false, ingress, true",
    "'', false, false, ingress, false",
    "'', true, true, ingress, false",
    "'', true, false, host, false"
  })
  void warnsIfOnlyThePublishedPortsOfAServiceAreUnencrypted(
      String scope, boolean allEncrypted, boolean encryptedIngress, String mode, boolean warns) {
    try (Swarm swarm = start("10.0.0.1");
        EngineApi api =
            EngineApi.of(swarm, "m1")
                .openTcp(TenantFixture.ANY_PORT)
                .tokens(token -> Optional.of(new Caller("ann", scope, ScopeRole.DEPLOY)))
                .start()) {
      swarm.scopes().create("acme", ScopeQuota.NONE);
      if (encryptedIngress) {
        swarm.networks().remove("ingress");
        swarm
            .networks()
            .create(NetworkSpec.overlay("ingress").withIngress(true).withEncrypted(true));
      }
      Swarm own = scope.isEmpty() ? swarm : swarm.scopes().open(scope);
      own.networks().create(NetworkSpec.overlay("first").withEncrypted(true));
      own.networks().create(NetworkSpec.overlay("second").withEncrypted(allEncrypted));
      String json =
          """
          {"Name": "db", "EndpointSpec": {"Ports": [{"TargetPort": 80, "PublishMode": "MODE"}]},
           "TaskTemplate": {"ContainerSpec": {"Image": "app"},
                            "Networks": [{"Target": "first"}, {"Target": "second"}]}}\
          """
              .replace("MODE", mode);

      Requests.Answer answer =
          new Requests(api.hosts().get(0))
              .send("POST", "/services/create", json, "Authorization", "Bearer ann");

      assertThat(answer.status()).as("%s", answer.json()).isEqualTo(201);
      assertThat(answer.json().toString().contains("--opt encrypted")).isEqualTo(warns);
    }
  }

  private static Swarm start(String dataPath) {
    return Swarm.builder()
        .network(false)
        .runtime((node, time, loop) -> {
          SimulatedRuntime runtime = SimulatedRuntime.instant(loop, time.newChance());
          runtime.describeAs(runtime.describe().withDataPathAddress(dataPath));
          return runtime;
        })
        .start();
  }
}
