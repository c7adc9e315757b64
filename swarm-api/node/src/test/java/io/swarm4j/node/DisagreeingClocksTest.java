package io.swarm4j.node;

import static io.swarm4j.node.TestCluster.await;

import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.AdjustableTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the leader reports about its health when no majority agrees on the time. */
@Timeout(240)
@Tag("slow")
class DisagreeingClocksTest {
  private static final Duration AHEAD = Duration.ofHours(1);
  private static final String NO_AGREEMENT = "no majority agrees on the time, so schedules wait";

  @Test
  void theLeaderExplainsWhySchedulesWaitAsLongAsThereIsOne(@TempDir Path root) {
    try (TestNodes nodes = new TestNodes(root)) {
      SwarmNode leader = nodes.manager();
      SwarmNode fast =
          nodes.own(nodes.builder("m2").time(new AdjustableTime().setSkew(AHEAD)).start());
      fast.join(leader.joinToken(NodeRole.MANAGER), leader.address(), NodeRole.MANAGER);
      TestNodes.awaitState(leader, fast.id(), NodeState.READY);
      JobSchedule yearly =
          new JobSchedule(
              "0 0 1 1 *", "UTC", JobSchedule.MissedRuns.RUN_ONCE, JobSchedule.Concurrency.ALLOW);

      leader
          .swarm()
          .services()
          .create(
              ServiceSpec.of("report", "idle")
                  .withMode(new ServiceMode.ReplicatedJob(1, 1))
                  .withJob(JobPolicy.builder().schedule(yearly).build()));

      // Asks both managers, because the leadership can change on a busy machine.
      Supplier<Object> troubles = () -> List.of(leader.troubles(), fast.troubles());
      await(() -> troubles.get().toString().contains(NO_AGREEMENT), troubles);
      leader.swarm().services().remove("report");
      await(() -> !troubles.get().toString().contains(NO_AGREEMENT), troubles);
    }
  }
}
