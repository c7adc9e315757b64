package io.swarm4j.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Check;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LabelCheckTest {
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
  void aLabelWithoutEffectIsRefusedWithTheNearestRightOne(
      String kind, String label, String advice) {
    assertThatThrownBy(() -> check(kind, label))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("labels." + label, advice);
  }

  private static void check(String kind, String label) {
    Map<String, String> labels = Map.of(label, "1");
    ServiceSpec spec = ServiceSpec.of("web", "app");
    switch (kind) {
      case "node" -> LabelCheck.node(labels, Map.of());
      case "network" -> LabelCheck.network(labels);
      case "service" -> check(spec.withLabels(labels), List.of());
      default ->
          check(
              spec.withTask(spec.task().withContainer(spec.task().container().withLabels(labels))),
              List.of());
    }
  }

  private static void check(ServiceSpec spec, List<ServiceSpec> stored) {
    Check check = Check.of("ServiceSpec");
    LabelCheck.service(check, spec, stored);
    check.orThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"io.swarm4j.guest", "swarm.cronjob.enable", "pool"})
  void labelsOfOthersAreLeftAlone(String label) {
    assertThatCode(() -> check("service", label)).doesNotThrowAnyException();
  }

  @Test
  void aStoredLabelDoesNotPreventOtherChanges() {
    ServiceSpec stored = ServiceSpec.of("web", "app").withLabel("swarm4j.colour", "red");

    assertThatCode(() -> check(stored.withReplicas(2), List.of(stored))).doesNotThrowAnyException();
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
                .anyMatch(kind -> catchThrowable(() -> check(kind, name)) == null));
  }

  @Test
  void aDeploymentIsRefusedForAHoldAmongTheLabelsOfContainers() {
    String file = "services: {web: {image: app, labels: {swarm4j.update.approval: 'true'}}}";
    try (Swarm swarm =
        Swarm.builder().network(false).image("app", task -> task.awaitStop()).start()) {
      assertThatThrownBy(
              () -> swarm.stacks().deploy(ComposeFile.read("c.yml", file, ComposeOptions.of("s"))))
          .hasMessageContaining("deploy.labels");
      assertThat(swarm.services().list()).isEmpty();
    }
  }

  @Test
  void aDeclaredWorkerWithAMisspeltLabelIsRefusedBeforeAnythingStarts() {
    Workers.Builder workers =
        Workers.builder()
            .singleton("ledger", _ -> {})
            .customize("ledger", spec -> spec.withLabel("swarm4j.lb.drian", "1s"));

    assertThatThrownBy(workers::build)
        .hasMessageContainingAll("worker ledger", "swarm4j.lb.drain?");
  }
}
