package io.swarm4j.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.RestartPolicy.RestartCondition;
import java.time.Duration;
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
}
