package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeOptions.Meaning;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reading only some services of a file. */
class ServiceSelectionTest {
  private static final String FILE =
      """
      services:
        app: {image: i, depends_on: [db, tracing], links: ["cache:redis"]}
        db: {image: i, depends_on: {vault: {condition: service_started}}}
        cache: {image: i}
        vault: {image: i}
        tracing: {image: i, env_file: absent.env, secrets: [key], networks: [monitoring]}
        console: {image: i, profiles: [tools], depends_on: [proxy]}
        proxy: {image: i, profiles: [tools]}
        shell: {image: i, profiles: [tools]}
      networks: {monitoring: {}}
      secrets: {key: {file: absent.key}}
      """;

  private static Stack read(Meaning meaning, List<String> services, String... excluded) {
    return ComposeFile.read(
        "compose.yml",
        FILE,
        ComposeOptions.builder("s")
            .meaning(meaning)
            .services(services)
            .excludedServices(List.of(excluded))
            .build()
            .toBuilder()
            .build());
  }

  @ParameterizedTest
  @EnumSource(Meaning.class)
  void aServiceBringsItsDependenciesAndTheErrorsOfOthersDoNotCount(Meaning meaning) {
    Stack stack = read(meaning, List.of("db"));

    assertThat(stack.services()).extracting(ServiceSpec::name).containsExactly("s_db", "s_vault");
    assertThat(stack.warnings()).isEmpty();
  }

  @Test
  void nothingWaitsForAnExcludedService() {
    Stack stack = read(Meaning.COMPOSE, List.of(), "tracing", "cache", "vault");

    assertThat(stack.services()).extracting(ServiceSpec::name).containsExactly("s_app", "s_db");
    assertThat(stack.services().get(0).task().dependsOn())
        .extracting(Dependency::service)
        .containsExactly("s_db");
    assertThat(stack.services().get(1).task().dependsOn()).isEmpty();
  }

  @Test
  void selectingAServiceEnablesItsProfileForItsDependenciesOnly() {
    assertThat(read(Meaning.COMPOSE, List.of("console")).services())
        .extracting(ServiceSpec::name)
        .containsExactly("s_console", "s_proxy");
  }

  @Test
  void unknownAndContradictoryNamesAreRefused() {
    assertThatThrownBy(() -> read(Meaning.COMPOSE, List.of("postgres", "db"), "db"))
        .hasMessageContaining("service 'postgres' is selected or excluded, but not defined")
        .hasMessageContaining("service 'db' is both selected and excluded");
  }
}
