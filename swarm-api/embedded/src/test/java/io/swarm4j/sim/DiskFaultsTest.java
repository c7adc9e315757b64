package io.swarm4j.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a leader whose disk fails hands the leadership to a manager that can still write. */
class DiskFaultsTest {

  private final SimulatedCluster cluster =
      SimulatedCluster.start(SimulationOptions.builder().managers(3).build());
  private final String leader = cluster.leaderName();

  @AfterEach
  void close() {
    cluster.check();
    cluster.close();
  }

  private CompletableFuture<Service> write(String name) {
    ServiceSpec spec = ServiceSpec.of(name, "app").withReplicas(0);
    return cluster
        .submit(tx -> tx.put(Service.create(cluster.ids().service(), spec)))
        .toCompletableFuture();
  }

  static Stream<Named<Function<String, InjectedFault>>> faults() {
    return Stream.of(
        Named.of("hanging", InjectedFault::hangingDisk),
        Named.of("full", InjectedFault::fullDisk),
        Named.of("too slow", name -> InjectedFault.slowDisk(name, Duration.ofMinutes(1))));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void anotherManagerTakesOverWhenTheLeadersDiskFails(Function<String, InjectedFault> fault) {
    fault.apply(leader).begin(cluster);
    var _ = write("first");
    cluster.pass(ofSeconds(6));

    assertThat(cluster.leaderName()).isNotNull().isNotEqualTo(leader);
    CompletableFuture<Service> second = write("second");
    cluster.pass(ofSeconds(1));
    assertThat(second).isCompleted();
  }

  @Test
  void theLeaderStaysWhileNoMajorityCanWriteWithoutIt() {
    cluster.machines().forEach(name -> InjectedFault.hangingDisk(name).begin(cluster));
    CompletableFuture<Service> write = write("first");
    cluster.pass(ofSeconds(10));
    assertThat(cluster.leaderName()).isEqualTo(leader);
    assertThat(write).isNotDone();

    cluster.heal();
    cluster.pass(ofSeconds(1));
    assertThat(write).isCompleted();
  }
}
