package io.swarm4j.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LabelWarningsTest {
  @ParameterizedTest
  @CsvSource({
    "service, swarm4j.updates.approval, did you mean swarm4j.update.approval?",
    "service, swarm4j.approval, did you mean swarm4j.update.approval?",
    "service, Swarm4J.lb.drain, did you mean swarm4j.lb.drain?",
    "service, io.swarm4j.lb.drain, did you mean swarm4j.lb.drain?",
    "service, swarmj4.lb.drain, did you mean swarm4j.lb.drain?",
    "service, swarm4j.dns.member, did you mean swarm4j.dns.members?",
    "service, swarm4j.pool, did you mean swarm4j.pool on the node?",
    "service, swarm4j.colour, there is no such label",
    "container, swarm4j.update.approval, on the service (deploy.labels in a compose file)?",
    "node, swarm4j.reserved.cpu, did you mean swarm4j.reserved.cpus?",
    "network, swarm4j.lb.drain, on the service (deploy.labels in a compose file)?"
  })
  void aLabelWithoutEffectGetsTheNearestRightOne(String kind, String label, String advice) {
    assertThat(LabelWarnings.of(kind, "web", Map.of(label, "1")))
        .singleElement()
        .asString()
        .startsWith("web: the label " + label)
        .endsWith(advice);
  }

  @Test
  void labelsOfOthersAreLeftAlone() {
    assertThat(
            LabelWarnings.of(
                "service",
                "web",
                Map.of("io.swarm4j.guest", "", "swarm.cronjob.enable", "", "pool", "")))
        .isEmpty();
  }

  @Test
  void everyLabelOfTheManualIsKnownOnSomeKind() throws IOException {
    Pattern label =
        Pattern.compile("swarm4j\\.(lb|moves|placement|update|reserved|drain|dns|cpu)\\.[a-z-]+");
    StringBuilder manual = new StringBuilder();
    try (Stream<Path> files = Files.walk(Path.of("../../docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        manual.append(Files.readString(page));
      }
    }

    assertThat(label.matcher(manual).results().map(MatchResult::group))
        .isNotEmpty()
        .allMatch(name ->
            Stream.of("service", "node")
                .anyMatch(kind -> LabelWarnings.of(kind, "x", Map.of(name, "")).isEmpty()));
  }

  @Test
  void aDeploymentWarnsOfAHoldAmongTheLabelsOfContainers() {
    String file = "services: {web: {image: app, labels: {swarm4j.update.approval: 'true'}}}";
    try (Swarm swarm =
        Swarm.builder().network(false).image("app", task -> task.awaitStop()).start()) {
      assertThat(
              swarm
                  .stacks()
                  .deploy(ComposeFile.read("c.yml", file, ComposeOptions.of("s")))
                  .warnings())
          .singleElement()
          .asString()
          .contains("deploy.labels");
    }
  }
}
