package io.swarm4j.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.swarm4j.model.RestartPolicy.RestartCondition;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SpecShortcutsTest {
  private static final ServiceSpec WEB = ServiceSpec.of("web", "app");

  @Test
  void aScheduleTurnsEachModeIntoTheMatchingJob() {
    assertThat(WEB.withReplicas(2).withSchedule("@daily").mode())
        .isEqualTo(new ServiceMode.ReplicatedJob(2, 2));
    assertThat(WEB.withMode(new ServiceMode.Global()).withSchedule("@daily").mode())
        .isEqualTo(new ServiceMode.GlobalJob());

    ServiceSpec job =
        WEB.withMode(new ServiceMode.ReplicatedJob(1, 5))
            .withJob(JobPolicy.builder().keepRuns(3).build());
    assertThat(job.withSchedule("@daily"))
        .isEqualTo(job.withJob(job.effectiveJob().withSchedule(JobSchedule.of("@daily"))));
  }

  @Test
  void aRestartConditionAndAnHttpCheckKeepTheOtherSettings() {
    RestartPolicy thrice = RestartPolicy.DEFAULT.withMaxAttempts(3);
    HealthCheck often = HealthCheck.DISABLED.withInterval(Duration.ofSeconds(2));

    assertThat(WEB.withRestart(thrice).withRestart(RestartCondition.ON_FAILURE).task().restart())
        .isEqualTo(thrice.withCondition(RestartCondition.ON_FAILURE));
    assertThat(
            WEB.withHealthCheck(often).withHttpHealthCheck(80, "/up").task().container().health())
        .isEqualTo(often.withProbe(new HealthCheck.Probe.Http(80, "/up")));
  }

  @Test
  void theShortHealthChecksGiveAServerTwoMinutesToStart() {
    HealthCheck timings =
        HealthCheck.DISABLED
            .withStartPeriod(Duration.ofMinutes(2))
            .withStartInterval(Duration.ofSeconds(1))
            .withInterval(Duration.ofSeconds(5));

    assertThat(HealthCheck.http(80, "/"))
        .isEqualTo(timings.withProbe(new HealthCheck.Probe.Http(80, "/")));
    assertThat(HealthCheck.tcp(80)).isEqualTo(timings.withProbe(new HealthCheck.Probe.Tcp(80)));
    assertThat(HealthCheck.shell("true"))
        .isEqualTo(timings.withProbe(new HealthCheck.Probe.Shell("true")));
  }

  @Test
  void aSecretOrConfigReplacesTheOneInTheSameFile() {
    ContainerSpec container =
        WEB.withSecret("key")
            .withSecret("new-key", "key")
            .withConfig("old", "/etc/site")
            .withConfig("new", "/etc/site")
            .task()
            .container();

    assertThat(container.secrets())
        .containsExactly(
            new SecretReference("new-key", FileTarget.of("key"), ChangePolicy.RESTART));
    assertThat(container.configs())
        .containsExactly(
            new ConfigReference("new", FileTarget.of("/etc/site"), ChangePolicy.RESTART));
  }

  @Test
  void aPortWithAnAddressReplacesThePortWithItsNumber() {
    assertThat(WEB.withPort(8080, 80).withPort("0.0.0.0", 8080, 81).endpoint().ports())
        .extracting(PortSpec::bind, PortSpec::target)
        .containsExactly(tuple(List.of("0.0.0.0"), 81));
    assertThatThrownBy(() -> WEB.withPort("1.2.3", 8080, 80))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("1.2.3");
    assertThatThrownBy(() -> WEB.withPort(null, 8080, 80)).isInstanceOf(InvalidSpecException.class);
  }

  @Test
  void aFunctionChangesOnlyTheContainer() {
    assertThat(WEB.withContainer(container -> container.withImage("other")))
        .isEqualTo(WEB.withImage("other"));
    assertThatThrownBy(() -> WEB.withContainer(container -> null))
        .isInstanceOf(InvalidSpecException.class);
  }

  @Test
  void requiringLocalDataSetsTheLabel() {
    assertThat(WEB.withLocalDataRequired())
        .isEqualTo(WEB.withLabel("swarm4j.moves.local-data", "requires"));
  }
}
