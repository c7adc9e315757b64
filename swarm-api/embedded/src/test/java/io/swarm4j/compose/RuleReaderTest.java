package io.swarm4j.compose;

import static io.swarm4j.compose.Yml.web;
import static io.swarm4j.compose.Yml.webFaults;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.TopologyLimit;
import java.util.List;
import org.junit.jupiter.api.Test;

class RuleReaderTest {

  @Test
  void servicesOfTheFileHaveTheirShortName() {
    assertThat(rules("near: [web by=node.labels.zone], apart: [other weight=5]"))
        .containsExactly(
            Affinity.near("s_web").by("node.labels.zone"), Affinity.apart("other").wish(5));
  }

  @Test
  void aLabelIsARuleAsWithTheDockerCli() {
    assertThat(web("deploy: {labels: {swarm4j.placement.topology: node.labels.zone skew=1, a: b}}"))
        .satisfies(spec -> {
          assertThat(spec.task().placement().topology())
              .containsExactly(TopologyLimit.skew("node.labels.zone", 1));
          assertThat(spec.labels()).containsKey("a").hasSize(3);
        });
  }

  @Test
  void malformedPlacementRulesAreReportedWithTheirPosition() {
    assertThat(webFaults("deploy: {x-swarm4j: {near: [db by=zone], topology: [node.labels.zone]}}"))
        .containsExactly(
            "c.yml:1:56: services.web.deploy.x-swarm4j.near[0]: 'zone' is invalid; write node.id,"
                + " node.hostname, node.ip, node.role, node.platform.os, node.platform.arch,"
                + " node.labels.<key> or engine.labels.<key>",
            "c.yml:1:80: services.web.deploy.x-swarm4j.topology[0]: a value is missing; write a"
                + " maximum skew or a maximum number of replicas, as in node.labels.zone skew=1");
    assertThat(webFaults("deploy: {x-swarm4j: {prefer: [node.role weight=5], apart: [db wait=1]}}"))
        .hasSize(2)
        .anyMatch(fault -> fault.contains("prefer[0]: 'node.role' is invalid; write one operator"))
        .anyMatch(
            fault -> fault.contains("apart[0]: 'db wait=1' is invalid; write a rule such as"));
    assertThat(webFaults("deploy: {labels: {swarm4j.placement.close: db}}"))
        .singleElement()
        .asString()
        .contains("'swarm4j.placement.close' is invalid; write swarm4j.placement.near, ");
  }

  @Test
  void rulesThatNoSwarmCanKeepTogetherAreRefused() {
    assertThat(webFaults("deploy: {x-swarm4j: {near: [db], apart: [db by=node.labels.zone]}}"))
        .containsExactly(
            "c.yml:1:69: services.web.deploy.x-swarm4j.apart[0]: the setting contradicts another setting; expected either this rule or the rule 'near db', because tasks cannot be both near and apart from 'db'");
    assertThat(webFaults("deploy: {mode: global, x-swarm4j: {apart: [web]}}"))
        .singleElement()
        .asString()
        .contains("apart[0]", "no required near or apart rule from a global service to itself");
    assertThat(
            webFaults(
                "deploy: {replicas: 3, placement: {max_replicas_per_node: 2}, x-swarm4j: {near:"
                    + " [web]}}"))
        .singleElement()
        .asString()
        .contains("near[0]", "at most 2 replicas, because this rule puts all tasks on one node");
  }

  private static List<Affinity> rules(String keys) {
    return web("deploy: {x-swarm4j: {" + keys + "}}").task().placement().affinities();
  }
}
