package io.swarm4j.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the guaranteed failover time. Whenever a fenced task starts, the simulator checks that its
 * predecessor has really ended. The tasks ignore their stop signal unless a test says otherwise.
 */
class FailoverTest {
  private static final Duration FAILOVER = ofSeconds(2);
  private static final int SHARDS = 6;

  private static final ServiceSpec FENCED =
      ServiceSpec.of("shards", "stubborn")
          .withReplicas(SHARDS)
          .withDisconnect(new DisconnectPolicy.Fence(ofSeconds(30)));

  enum Loss {
    POWER((cluster, name) -> cluster.powerOff(name, false)),
    PROCESS(SimulatedCluster::halt),
    PARTITION((cluster, name) -> cluster.network().partition(List.of(name), cluster.machines())),
    MUTE((cluster, name) -> cluster.network().mute(name)),
    DEAF((cluster, name) -> cluster.network().deafen(name)),
    /**
     * The leader sees the connection close, but the node keeps running behind a network partition.
     */
    RESET((cluster, name) -> {
      cluster.machine(name).link.close();
      PARTITION.strike.accept(cluster, name);
    });

    @SuppressWarnings("ImmutableEnumChecker")
    final BiConsumer<SimulatedCluster, String> strike;

    Loss(BiConsumer<SimulatedCluster, String> strike) {
      this.strike = strike;
    }
  }

  private static SimulatedCluster start(long seed, int managers, @Nullable Duration failover) {
    return SimulatedCluster.start(
        SimulationOptions.builder()
            .managers(managers)
            .seed(seed)
            .cluster(ClusterSpec.DEFAULT.withFailover(failover).withRebalance(true))
            .image("stubborn", SimulatedImage.builder().ignoresStop(true).build())
            .image("slow", SimulatedImage.builder().startDelay(ofSeconds(3)).build())
            .image("job", SimulatedImage.exits(ofSeconds(4), 0))
            .build());
  }

  private static SimulatedCluster running(long seed, Duration failover, ServiceSpec spec) {
    SimulatedCluster cluster = start(seed, 3, failover);
    Users.create(cluster, spec);
    cluster.pass(ofSeconds(1));
    return cluster;
  }

  private static ServiceSpec withImage(String image) {
    return ServiceSpec.of("shards", image).withReplicas(SHARDS).withDisconnect(FENCED.disconnect());
  }

  private static String member(SimulatedCluster cluster, boolean leader) {
    return cluster.machines().stream()
        .filter(name -> name.equals(cluster.leaderName()) == leader)
        .findFirst()
        .orElseThrow();
  }

  /** Returns the tasks that actually run on all machines except the lost ones. */
  private static List<TaskId> runningBeside(SimulatedCluster cluster, String... lost) {
    List<TaskId> running = new ArrayList<>();
    for (String machine : cluster.running()) {
      if (!List.of(lost).contains(machine)) {
        running.addAll(cluster.runtime(machine).runningTasks());
      }
    }
    return running;
  }

  private static void assertAllRunWithin(SimulatedCluster cluster, Duration limit, String... lost) {
    assertThat(cluster.await(() -> runningBeside(cluster, lost).size() == SHARDS, limit))
        .as(() ->
            "all run within "
                + limit
                + " with seed "
                + cluster.options().seed()
                + ":\n"
                + String.join("\n", cluster.trace().newest()))
        .isTrue();
    cluster.pass(ofMillis(50));
    List<SlotKey> slots =
        runningBeside(cluster, lost).stream().map(id -> cluster.view().task(id).slot()).toList();
    assertThat(slots).hasSize(SHARDS).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @EnumSource
  void aShortHeartbeatPeriodCostsNoOtherMemberItsTasksWhenTheLeaderIsLost(Loss loss) {
    for (int seed = 0; seed < 10; seed++) {
      SimulationOptions options =
          SimulationOptions.builder()
              .managers(3)
              .seed(seed)
              .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(ofSeconds(1)))
              .build();
      try (SimulatedCluster cluster = SimulatedCluster.start(options)) {
        Users.create(cluster, ServiceSpec.of("web", "nginx").withReplicas(SHARDS));
        cluster.pass(ofSeconds(5));
        String leader = member(cluster, true);
        List<TaskId> others = runningBeside(cluster, leader);

        loss.strike.accept(cluster, leader);
        cluster.pass(ofSeconds(60));

        assertThat(others).isNotEmpty();
        assertThat(runningBeside(cluster, leader)).as("seed %d", seed).containsAll(others);
      }
    }
  }

  /**
   * The moments of the loss cover a whole heartbeat period. Each moment uses its own seed, and
   * therefore different election times.
   */
  @ParameterizedTest
  @EnumSource
  void fencedTasksRunElsewhereInTimeWheneverAMemberIsLost(Loss loss) {
    for (int moment = 0; moment < 44; moment++) {
      for (boolean leader : List.of(true, false)) {
        try (SimulatedCluster cluster = running(moment, FAILOVER, FENCED)) {
          cluster.pass(ofMillis(5L * moment));
          String lost = member(cluster, leader);
          loss.strike.accept(cluster, lost);

          assertAllRunWithin(cluster, FAILOVER, lost);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"5", "30", "600"})
  void longerFailoverTimesAreAlsoMet(int seconds) {
    for (Loss loss : Loss.values()) {
      try (SimulatedCluster cluster = running(seconds, ofSeconds(seconds), FENCED)) {
        String lost = member(cluster, true);
        loss.strike.accept(cluster, lost);

        assertAllRunWithin(cluster, ofSeconds(seconds), lost);
      }
    }
  }

  @Test
  void theLeaderMayDieAtAnyMomentOfAnotherMembersFailover() {
    for (int moment = 0; moment < 30; moment++) {
      try (SimulatedCluster cluster = start(moment, 5, FAILOVER)) {
        Users.create(cluster, FENCED);
        cluster.pass(ofSeconds(1));
        String first = member(cluster, false);
        String second = member(cluster, true);
        Loss.RESET.strike.accept(cluster, first);
        cluster.pass(ofMillis(45L * moment));
        Loss.PARTITION.strike.accept(cluster, second);

        assertAllRunWithin(cluster, FAILOVER, first, second);
      }
    }
  }

  @Test
  void aLeaderMayDieWhileTheTasksAreBeingStarted() {
    for (int moment = 0; moment < 20; moment++) {
      try (SimulatedCluster cluster = start(moment, 3, FAILOVER)) {
        Users.create(cluster, FENCED);
        assertThat(cluster.await(() -> !cluster.view().tasks().isEmpty(), FAILOVER)).isTrue();
        cluster.pass(Duration.ofNanos(200_000L * moment));
        String lost = member(cluster, true);
        Loss.PARTITION.strike.accept(cluster, lost);

        assertAllRunWithin(cluster, FAILOVER, lost);
      }
    }
  }

  @Test
  void theTasksOfTheOtherMembersOutliveAnElection() {
    int undisturbed = 0;
    for (int seed = 0; seed < 20; seed++) {
      try (SimulatedCluster cluster = running(seed, FAILOVER, FENCED)) {
        String lost = member(cluster, true);
        List<TaskId> others = runningBeside(cluster, lost);
        cluster.powerOff(lost, false);
        cluster.pass(FAILOVER);

        undisturbed += runningBeside(cluster, lost).containsAll(others) ? 1 : 0;
      }
    }
    assertThat(undisturbed)
        .as("only the longest elections cost a lease")
        .isGreaterThanOrEqualTo(17);
  }

  @Test
  void aClosedConnectionFreesTasksWithoutAFenceAtOnce() {
    ServiceSpec plain = ServiceSpec.of("shards", "web").withReplicas(SHARDS);
    try (SimulatedCluster cluster = running(1, ofSeconds(30), plain)) {
      String lost = member(cluster, false);
      cluster.halt(lost);
      cluster.pass(ofMillis(10));

      assertThat(cluster.view().node(cluster.node(lost)).status().state())
          .isEqualTo(NodeState.DISCONNECTED);
      assertAllRunWithin(cluster, ofMillis(1100), lost);
    }
  }

  @Test
  void aClockThatIsSetDoesNotBreakAFence() {
    for (int seconds : new int[] {-60, -1, 1, 60}) {
      for (boolean ofLeader : List.of(true, false)) {
        try (SimulatedCluster cluster = running(1, FAILOVER, FENCED)) {
          String lost = member(cluster, false);
          Loss.PARTITION.strike.accept(cluster, lost);
          cluster.pass(ofMillis(100));
          cluster.skewClock(ofLeader ? member(cluster, true) : lost, ofSeconds(seconds));

          assertAllRunWithin(cluster, FAILOVER, lost);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"60,2", "2,60", ",2", "60,"})
  void aFenceHoldsWhileTheSettingChanges(Integer from, Integer to) {
    try (SimulatedCluster cluster = running(1, from == null ? null : ofSeconds(from), FENCED)) {
      String lost = member(cluster, false);
      cluster.network().deafen(lost);
      Duration next = to == null ? null : ofSeconds(to);
      cluster.join(
          cluster.submit(
              tx -> tx.put(tx.cluster().withSpec(tx.cluster().spec().withFailover(next)))));

      assertAllRunWithin(cluster, Duration.ofMinutes(2), lost);
    }
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aMemberThatClosesHandsItsTasksOverAtOnce(boolean leader) {
    try (SimulatedCluster cluster = running(1, ofSeconds(30), withImage("web"))) {
      String closing = member(cluster, leader);
      cluster.power().shutDown(cluster.machine(closing), () -> {});

      assertAllRunWithin(cluster, ofMillis(20), closing);
    }
  }

  @Test
  void aTaskKeepsItsGracePeriodAndItsFenceWhileItsMemberCloses() {
    try (SimulatedCluster cluster = running(1, FAILOVER, FENCED)) {
      String closing = member(cluster, false);
      cluster.power().shutDown(cluster.machine(closing), () -> {});
      cluster.pass(ofMillis(9_900));

      assertThat(cluster.runtime(closing).running()).isEqualTo(2);
      assertAllRunWithin(cluster, ofMillis(200), closing);
    }
  }

  @Test
  void aGracePeriodEndsWithTheLease() {
    try (SimulatedCluster cluster = running(1, FAILOVER, FENCED)) {
      String closing = member(cluster, false);
      cluster.power().shutDown(cluster.machine(closing), () -> {});
      cluster.pass(ofSeconds(1));
      Loss.PARTITION.strike.accept(cluster, closing);

      assertAllRunWithin(cluster, FAILOVER, closing);
    }
  }

  @Test
  void aJobFinishesBeforeItsMemberCloses() {
    ServiceSpec job = ServiceSpec.of("report", "job").withMode(new ServiceMode.ReplicatedJob(1, 1));
    try (SimulatedCluster cluster = running(1, FAILOVER, job)) {
      Task task = cluster.view().tasks().iterator().next();
      cluster.power().shutDown(cluster.machine(cluster.machineOf(task.nodeId())), () -> {});
      cluster.pass(ofSeconds(10));

      assertThat(cluster.view().tasks())
          .extracting(Task::state)
          .containsExactly(TaskState.COMPLETE);
    }
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void allMembersMayCloseAtOnceAndWithoutAQuorum(boolean quorum) {
    try (SimulatedCluster cluster = running(1, FAILOVER, withImage("web"))) {
      if (!quorum) {
        cluster.machines().forEach(cluster.network()::mute);
      }
      cluster.machines().forEach(name -> cluster.power().shutDown(cluster.machine(name), () -> {}));
      assertThat(cluster.await(() -> cluster.running().isEmpty(), ofMillis(2_100))).isTrue();

      cluster.heal();
      assertAllRunWithin(cluster, ofSeconds(10));
    }
  }

  @ParameterizedTest
  @CsvSource({"web", "slow"})
  void membersThatComeLateGetTheirShare(String image) {
    try (SimulatedCluster cluster = start(1, 3, FAILOVER)) {
      String late = member(cluster, false);
      cluster.powerOff(late, false);
      cluster.pass(FAILOVER);
      Users.create(cluster, withImage(image));
      for (int i = 0; i < 3; i++) {
        Users.create(
            cluster, ServiceSpec.of("singleton" + i, image).withDisconnect(FENCED.disconnect()));
      }
      cluster.pass(ofSeconds(1));
      cluster.powerOn(late);
      cluster.pass(ofSeconds(20));

      assertThat(cluster.machines())
          .extracting(name -> cluster.runtime(name).running())
          .containsOnly(3);
    }
  }

  @Test
  void aStandInDoesNotMoveWhenTheOriginalReturns() {
    DisconnectPolicy keepsOriginal =
        new DisconnectPolicy.ReplaceAfter(Duration.ZERO, DisconnectPolicy.Survivor.ORIGINAL);
    try (SimulatedCluster cluster = start(1, 3, FAILOVER)) {
      String away = member(cluster, false);
      Users.create(
          cluster,
          ServiceSpec.of("shards", "web").withReplicas(SHARDS).withDisconnect(keepsOriginal));
      cluster.pass(ofSeconds(1));
      List<TaskId> originals = runningBeside(cluster);
      Loss.PARTITION.strike.accept(cluster, away);
      cluster.pass(FAILOVER);
      Users.create(cluster, ServiceSpec.of("other", "web").withReplicas(12));
      cluster.pass(ofSeconds(1));
      cluster.heal();
      cluster.pass(ofSeconds(30));

      assertThat(runningBeside(cluster)).containsAll(originals).hasSize(SHARDS + 12);
    }
  }

  @Test
  void aTimeThatCannotBeKeptIsRefusedWithBothValues() {
    assertThatThrownBy(() -> ClusterSpec.DEFAULT.withFailover(ofMillis(1500)))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("failover", "1500ms", "2s");
  }
}
