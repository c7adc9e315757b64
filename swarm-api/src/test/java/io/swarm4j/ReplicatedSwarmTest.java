package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ServiceSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an embedded swarm whose managers replicate their state. */
@Timeout(180)
@Tag("slow")
class ReplicatedSwarmTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;

  private Swarm.Builder builder(int managers) {
    return Swarm.builder()
        .managers(managers)
        .workers(1)
        .dataDirectory(directory)
        .network(false)
        .startTimeout(TIMEOUT)
        .image("app", task -> task.awaitStop());
  }

  @Test
  void threeManagersRunAServiceAndKnowItAgainAfterARestart() {
    List<HistoryEntry> created;
    try (Swarm swarm = builder(3).start()) {
      swarm.as("ann", () -> swarm.services().create(ServiceSpec.of("web", "app").withReplicas(4)));
      swarm.services().awaitConverged("web", TIMEOUT);
      created = swarm.history().ofService("web");
      assertThat(created).extracting(HistoryEntry::actor).containsExactly("ann");
    }

    try (Swarm swarm = builder(3).start()) {
      assertThat(swarm.view().serviceNamed("web")).isNotNull();
      assertThat(swarm.history().ofService("web")).isEqualTo(created);
      swarm.services().awaitConverged("web", TIMEOUT);
      assertThat(swarm.view().nodes()).hasSize(4);
    }
  }

  @Test
  void everyManagersStandingIsInTheStore() {
    try (Swarm swarm = builder(3).start()) {
      boolean shown =
          swarm.await(
              view ->
                  view.nodes().stream()
                          .filter(node -> node.manager() != null && node.manager().leader())
                          .count()
                      == 1,
              TIMEOUT);

      assertThat(shown).as("one leader in %s", swarm.view().nodes()).isTrue();
      // The last manager may still be starting when the other two have elected a leader.
      boolean reached =
          swarm.await(
              view ->
                  view.nodes().stream()
                          .filter(node -> node.role() == NodeRole.MANAGER)
                          .filter(node -> node.manager() != null && node.manager().reachable())
                          .count()
                      == 3,
              TIMEOUT);
      assertThat(reached).as("three reachable in %s", swarm.view().nodes()).isTrue();
    }
  }

  /**
   * Reopens the swarm with the given number of managers, checks that the earlier services still
   * run, and creates one more.
   */
  private void reopen(int managers, String... services) {
    // The tasks of a manager that does not return are replaced only after nine heartbeat periods.
    ClusterSpec quick = ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofSeconds(1));
    try (Swarm swarm = builder(managers).cluster(quick).start()) {
      for (String service : services) {
        assertThat(swarm.services().await(service, TIMEOUT))
            .isInstanceOf(Convergence.Converged.class);
        assertThat(swarm.history().ofService(service))
            .first()
            .hasToString(service + " was created");
      }
      assertThat(swarm.view().nodes())
          .filteredOn(node -> node.role() == NodeRole.MANAGER)
          .as("managers of %d", managers)
          .hasSize(managers)
          .allMatch(node -> node.manager() != null);
      String next = "service-" + (services.length + 1);
      swarm.services().create(ServiceSpec.of(next, "app").withReplicas(2));
    }
  }

  @Test
  void dataSurvivesReopeningWithThreeManagersAndThenWithOne() {
    reopen(1);
    reopen(3, "service-1");
    reopen(1, "service-1", "service-2");
  }

  @Test
  void fewerManagersThanAQuorumAreNamedWithTheWayOut() throws Exception {
    reopen(3);
    for (String lost : List.of("m2", "m3")) {
      Files.move(directory.resolve(lost), directory.resolve("lost-" + lost));
    }

    assertThatThrownBy(() -> builder(1).start())
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("the data of 1 of the swarm's 3 managers, and 2 are needed")
        .hasMessageContaining("m2 and m3 are missing")
        .hasMessageContaining("RaftRecovery.forceNewGroup");

    Files.move(directory.resolve("lost-m2"), directory.resolve("m2"));
    reopen(2, "service-1");
  }
}
