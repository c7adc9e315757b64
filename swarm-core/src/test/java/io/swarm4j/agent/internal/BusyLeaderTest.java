package io.swarm4j.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how an agent registers with a leader that answers late. */
class BusyLeaderTest {
  private final FakeManager manager = new FakeManager();

  enum Kind {
    PLAIN,
    FENCED,
    STOP_AFTER,
    FAILOVER
  }

  @ParameterizedTest
  @CsvSource({
    "PLAIN, true, 20",
    "PLAIN, false, 8",
    "FENCED, true, 8",
    "STOP_AFTER, true, 8",
    "FAILOVER, true, 8"
  })
  void onlyAConnectedNodeWithoutLeasesWaitsLongerForItsRegistration(
      Kind kind, boolean established, int seconds) {
    manager.established = established;
    loseSession(kind);

    manager.passSeconds(30);

    assertThat(Duration.between(manager.attempts.get(0), manager.attempts.get(1)).toSeconds())
        .isEqualTo(seconds);
  }

  @ParameterizedTest
  @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
  void aNodeWithLocalDataSearchesForTheLeaderIfTheSwarmHasAFailoverTime(
      boolean failover, boolean volume, boolean searches) {
    manager.hasOtherManagers = true;
    manager.failover = failover ? Duration.ofSeconds(5) : null;
    ServiceSpec db = ServiceSpec.of("db", "db");
    manager.start().assign(true, manager.newTask(volume ? db.withVolume("data", "/data") : db));
    manager.answers = false;

    manager.agent.disconnect();
    manager.passSeconds(1);

    assertThat(manager.searches > 0).isEqualTo(searches);
  }

  @ParameterizedTest
  @CsvSource({"PLAIN, 6, 1", "PLAIN, 1, 0", "FENCED, 6, 0", "FAILOVER, 6, 0"})
  void onlyANodeWithoutLeasesRetriesALeaderThatHasKeptItQueued(
      Kind kind, int seconds, int retries) {
    loseSession(kind);
    manager.passSeconds(seconds);

    manager.hangUp.run();
    manager.time.settle();

    assertThat(manager.busyRetries).isEqualTo(retries);
  }

  @Test
  void anAgentConnectsAsSoonAsItsOwnManagerIsReadyToLead() {
    manager.start().reachable = false;
    manager.term = 2;
    manager.agent.leaderElected(2);
    manager.time.settle();
    manager.reachable = true;

    manager.agent.leaderElected(2);
    manager.agent.leaderElected(2);
    manager.time.settle();

    assertThat(manager.registrations()).isEqualTo(2);
  }

  private void loseSession(Kind kind) {
    ServiceSpec spec = ServiceSpec.of("web", "nginx");
    manager.failover = kind == Kind.FAILOVER ? Duration.ofMinutes(1) : null;
    manager.spread = Duration.ofSeconds(1);
    manager
        .start()
        .assign(
            true,
            manager.newTask(
                switch (kind) {
                  case FENCED ->
                      spec.withDisconnect(new DisconnectPolicy.Fence(Duration.ofMinutes(1)));
                  case STOP_AFTER ->
                      spec.withDisconnect(new DisconnectPolicy.StopAfter(Duration.ofMinutes(1)));
                  default -> spec;
                }));
    manager.answers = false;
    manager.attempts.clear();
    manager.agent.disconnect();
  }
}
