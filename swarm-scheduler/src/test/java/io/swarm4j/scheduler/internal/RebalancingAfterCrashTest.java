package io.swarm4j.scheduler.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeDescription.Images;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.orchestrator.internal.RestartSupervisor;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.store.internal.StoreTransaction;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks which tasks the automatic rebalancing moves to a node that has crashed and returns. */
class RebalancingAfterCrashTest {
  private static final NodeDescription KERNEL =
      NodeDescription.UNKNOWN
          .withDataPathAddress("10.0.0.1")
          .withImages(new Images(List.of("java-code"), true));

  private final World world = new World();

  /** Returns the services whose tasks move when an empty node returns from the given state. */
  private Set<String> movedAtReturnFrom(NodeState state) {
    world.node("w1", Map.of(), KERNEL.withHostname("w1"));
    world.run(ServiceSpec.of("container", "nginx").withReplicas(4), 4);
    world.run(ServiceSpec.of("java", "java-code").withReplicas(4), 4);
    world.view.tasks().forEach(task -> world.setState(task, TaskState.RUNNING));
    NodeId id = world.node("w2", Map.of(), CrashNotice.add(KERNEL.withHostname("w2")));
    world.state("w2", state);
    world.change(tx -> tx.put(tx.cluster().withSpec(tx.cluster().spec().withRebalance(true))));

    StoreTransaction tx = new StoreTransaction(world.view, world.now, 1000);
    RestartSupervisor restarts = new RestartSupervisor();
    world.ignoresTimers = true;
    restarts.begin(world, tx);
    Rebalancer rebalancer = new Rebalancer(restarts, PlacementOptions.DEFAULT);
    Node node = tx.node(id);
    tx.put(
        node.withDescription(KERNEL.withHostname("w2"))
            .withStatus(node.status().to(NodeState.READY, "", world.now)));
    rebalancer.reconcile(List.copyOf(tx.journal()), tx);
    rebalancer.reconcile(List.of(), tx);
    return tx.tasks().stream()
        .filter(task -> restarts.isMoving(tx, task))
        .map(task -> tx.specOf(task).name())
        .collect(Collectors.toSet());
  }

  @Test
  void aNodeThatReturnsInTimeGetsOnlyJavaTasks() {
    assertThat(movedAtReturnFrom(NodeState.DISCONNECTED)).containsExactly("java");
  }

  @Test
  void aNodeThatWasDownGetsContainersToo() {
    assertThat(movedAtReturnFrom(NodeState.DOWN)).containsExactlyInAnyOrder("java", "container");
  }
}
