package io.swarm4j.model.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.UpdateStatus;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class AbortedReleaseTest {

  private static AbortedRelease in(String message) {
    return AbortedRelease.of(
        new UpdateStatus(UpdateStatus.State.ROLLBACK_STARTED, Instant.EPOCH, null, message));
  }

  @Test
  void anAbortIsFoundWithItsCauseDuringAndAfterItsRollback() {
    assertThat(in(AbortedRelease.ON_REQUEST)).isEqualTo(new AbortedRelease(null, true));
    assertThat(in(AbortedRelease.dueTo("a canary")))
        .isEqualTo(new AbortedRelease("a canary", true));
    assertThat(in("rollback completed, release aborted due to a canary"))
        .isEqualTo(new AbortedRelease("a canary", false));
  }

  @Test
  void otherStatusesReportNoAbort() {
    assertThat(in("release held due to a canary; update the service, or abort the release"))
        .isNull();
    assertThat(AbortedRelease.of(null)).isNull();
  }
}
