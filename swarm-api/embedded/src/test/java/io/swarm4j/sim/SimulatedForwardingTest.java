package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that simulated followers forward writes by the same rules as real nodes. */
class SimulatedForwardingTest {
  private static final int WRITES = 60;

  private static SimulatedCluster start(long seed) {
    SimulatedCluster cluster =
        SimulatedCluster.start(
            SimulationOptions.builder().managers(3).seed(seed).keptTrace(10_000).build());
    Users.create(cluster, ServiceSpec.of("web", "web:1").withReplicas(0));
    cluster.pass(Duration.ofSeconds(1));
    cluster.requests().useAllManagers();
    return cluster;
  }

  /**
   * Appends a number to a label, so that a lost or repeated write shows up as a missing or
   * duplicate number.
   */
  private static CompletableFuture<Service> append(SimulatedCluster cluster, int number) {
    return cluster
        .requests()
        .ofUser(tx -> {
          Service web = tx.serviceNamed("web");
          String more = web.spec().labels().getOrDefault("seen", "") + number + " ";
          ServiceWrites.update(tx, web, web.spec().withLabels(Map.of("seen", more)));
          return tx.serviceNamed("web");
        })
        .toCompletableFuture();
  }

  private static List<Integer> appended(SimulatedCluster cluster) {
    String seen = cluster.view().serviceNamed("web").spec().labels().get("seen");
    return Stream.of(seen.strip().split(" ", -1)).map(Integer::valueOf).toList();
  }

  @Test
  void writesThatMeetThroughAllManagersAreAllApplied() {
    try (SimulatedCluster cluster = start(1)) {
      List<CompletableFuture<Service>> writes =
          IntStream.range(0, 9).mapToObj(number -> append(cluster, number)).toList();
      cluster.pass(Duration.ofSeconds(5));

      assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
      assertThat(appended(cluster)).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7, 8);
      assertThat(cluster.trace().newest())
          .as("six are forwarded, and stale ones again")
          .filteredOn(line -> line.contains("forwards a write"))
          .hasSizeGreaterThan(6);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void aConfirmedWriteIsAppliedOnceThoughMessagesAreLostAndLeadersChange(long seed) {
    try (SimulatedCluster cluster = start(seed)) {
      cluster.network().conditions(NetworkConditions.POOR.withLoss(0.2).withDuplication(0.2));
      List<CompletableFuture<Service>> writes = new ArrayList<>();
      for (int number = 0; number < WRITES; number++) {
        writes.add(append(cluster, number));
        cluster.pass(Duration.ofMillis(700));
        if (number % 10 == 9) {
          cluster.deposeLeader();
        }
      }
      cluster.heal();
      cluster.pass(Duration.ofMinutes(1));

      List<Integer> confirmed =
          IntStream.range(0, WRITES)
              .filter(number -> !writes.get(number).isCompletedExceptionally())
              .boxed()
              .toList();
      assertThat(writes).allMatch(CompletableFuture::isDone);
      assertThat(confirmed).hasSizeGreaterThan(WRITES / 2);
      assertThat(appended(cluster)).doesNotHaveDuplicates().containsAll(confirmed);
    }
  }
}
