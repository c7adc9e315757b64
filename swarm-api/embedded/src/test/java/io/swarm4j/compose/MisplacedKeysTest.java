package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a misplaced Swarm4J key or an ambiguous number is never silently ignored. */
class MisplacedKeysTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "x-hold: {approval: true}|deploy.update_config.x-hold",
        "deploy: {x-hold: {approval: true}}|deploy.update_config.x-hold",
        "deploy: {x-swarm4j: {hold: {approval: true}}}|deploy.update_config.x-hold",
        "deploy: {update_config: {x-hodl: {approval: true}}}|deploy.update_config.x-hold",
        "deploy: {update_config: {X_Hold: {approval: true}}}|deploy.update_config.x-hold",
        "deploy: {update_config: {canaries: 1}}|deploy.update_config.x-hold.canaries",
        "deploy: {update_config: {x-canaries: 1}}|deploy.update_config.x-hold.canaries",
        "deploy: {x-progress-deadline: 1m}|deploy.update_config.x-progress-deadline",
        "deploy: {update_config: {x-while_paused: hold}}|deploy.update_config.x-while-paused",
        "x-job: {schedule: '@daily'}|deploy.x-job",
        "deploy: {restart_policy: {x-on-disconnect: {policy: keep}}}|deploy.x-on-disconnect",
        "deploy: {placement: {x-swarm4j: {priority: 1}}}|deploy.x-swarm4j",
        "deploy: {placement: {apart: [db]}}|deploy.x-swarm4j.apart",
        "deploy: {x-program: {jar: a.jar}}|x-program",
        "x-stop-in-reverse: true|depends_on.NAME.x-stop-in-reverse",
        "x-on-change: restart|x-on-change in an entry of secrets or configs"
      })
  void anExtensionThatIsMisspeltOrMisplacedGetsItsPlace(String keys, String place) {
    assertThat(Yml.lenientWarnings(keys))
        .singleElement()
        .asString()
        .endsWith("did you mean " + place + "?");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "swarm4j.update.aproval: yes|did you mean swarm4j.update.approval?",
        "swarm4j.placement.aprat: db|did you mean swarm4j.placement.apart?",
        "swarm4j.placement.priority: 1.000|'1.000'",
        "swarm4j.placement.near: db by=rack|rack",
        "'swarm4j.update.before[a]': b|swarm4j.update.before[a]"
      })
  void aLabelThatCannotBeReadIsAFaultOfTheFile(String label, String message) {
    assertThat(Yml.webFaults("deploy: {labels: {" + label + "}}"))
        .singleElement()
        .asString()
        .contains("deploy.labels", message);
  }

  @Test
  void extensionsAtTopLevelAreNamedUnlessTheyAreTemplates() {
    String services = "\nservices: {web: {image: i}}";

    assertThat(Yml.warnings("x-hold: {approval: true}" + services)).hasSize(1);
    assertThat(Yml.warnings("x-hold: &hold {approval: true}" + services)).isEmpty();
    assertThat(Yml.warnings("x-logging: {driver: local}" + services)).isEmpty();
    assertThat(Yml.webWarnings("x-owner: me, x-program: {jar: a.jar}")).isEmpty();
  }

  @Test
  void aStrictCallerIsRefusedOnlyAReleaseThatWouldNotBeHeld() {
    assertThat(Yml.webFaults("deploy: {x-hold: {approval: true}}"))
        .singleElement()
        .asString()
        .contains("so releases are not held");
    assertThat(Yml.webFaults("x-hold: legal, x-job: nightly")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "post_start: []",
        "develop: {}",
        "uts: host",
        "networks: {default: {gw_priority: 1}}",
        "volumes: [{type: bind, source: /a, target: /a, bind: {recursive: disabled}}]"
      })
  void aKeyOfTheSpecificationIsUnsupportedAndNotUnknown(String keys) {
    assertThat(Yml.lenientWarnings(keys)).singleElement().asString().contains("is not supported");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "deploy: {replicas: 1.000}|1000",
        "ulimits: {nofile: {soft: 1, hard: 4.000}}|4000",
        "deploy: {resources: {limits: {memory: 10.240m}}}|10240m",
        "volumes: [{type: tmpfs, target: /a, tmpfs: {size: 64.000k}}]|64000k"
      })
  void aNumberWithThreeDecimalsIsCalledAmbiguous(String keys, String other) {
    assertThat(Yml.webWarnings(keys))
        .singleElement()
        .asString()
        .contains("ambiguous")
        .endsWith(other);
  }
}
