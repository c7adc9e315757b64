package io.swarm4j.node.internal.membership;

import static io.swarm4j.node.TestNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.TestNodes;
import io.swarm4j.store.View;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a node moves its tasks to other nodes before it stops. */
@Timeout(120)
@Tag("slow")
class DrainTest {
  @TempDir Path folder;
  private TestNodes nodes;
  private SwarmNode manager;
  private Swarm swarm;
  private SwarmNode worker;

  @BeforeEach
  void start() {
    nodes = new TestNodes(folder);
    manager = nodes.manager();
    swarm = manager.swarm();
    worker = nodes.worker(manager, "w1");
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  /** Returns the nodes of the running tasks. */
  private static List<NodeId> places(View view) {
    return view.tasks().stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .map(Task::nodeId)
        .toList();
  }

  private boolean isSoon(Availability availability) {
    return swarm.await(view -> view.node(worker.id()).spec().availability() == availability, LIMIT);
  }

  @Test
  void theTasksRunElsewhereBeforeItStopsAndItIsActiveWhenItIsBack() {
    swarm.services().create(TestNodes.idle("web", 4));
    swarm.services().awaitConverged("web", LIMIT);
    assertThat(places(swarm.view())).contains(worker.id());

    worker.drain(LIMIT);

    assertThat(swarm.nodes().get("w1").spec().availability()).isEqualTo(Availability.DRAIN);
    assertThat(
            swarm.await(view -> places(view).equals(Collections.nCopies(4, manager.id())), LIMIT))
        .isTrue();

    worker.close();
    worker = nodes.start("w1");

    assertThat(isSoon(Availability.ACTIVE)).isTrue();
  }

  @Test
  @Timeout(120)
  void drainDoesNotWaitForTasksThatNoOtherNodeMayRun() {
    swarm.services().create(TestNodes.idle("db", 2).withConstraint("node.hostname==w1"));
    swarm.services().create(TestNodes.idle("web", 4));
    swarm.services().awaitConverged("db", LIMIT);
    swarm.services().awaitConverged("web", LIMIT);

    worker.drain(Duration.ofHours(1));

    assertThat(TestNodes.running(manager, "db")).isEqualTo(2);
    assertThat(swarm.services().tasks("web"))
        .filteredOn(Task::isDesiredAlive)
        .allMatch(task -> manager.id().equals(task.nodeId()));
  }

  @Test
  void nodeThatDrainedItselfTwiceIsActiveAfterARestart() {
    worker.drain(LIMIT);
    worker.drain(LIMIT);
    assertThat(swarm.nodes().get("w1").spec().labels()).containsKey(Departures.STOPPED);

    worker.close();
    worker = nodes.start("w1");

    assertThat(isSoon(Availability.ACTIVE)).isTrue();
    assertThat(swarm.nodes().get("w1").spec().labels()).isEmpty();
  }

  @Test
  void nodeIsActiveAfterARestartEvenIfTheDrainResponseWasLost() {
    String address = manager.address();
    manager.close();
    assertThatThrownBy(() -> worker.drain(LIMIT)).isInstanceOf(UnavailableException.class);
    worker.close();
    manager = nodes.own(nodes.builder(manager.hostname()).listen(address).start());
    swarm = manager.swarm();
    // Apply the drain request by hand, as if only its response had been lost.
    swarm.nodes().update("w1", spec -> spec.withLabels(Map.of(Departures.STOPPED, "true")));
    swarm.nodes().availability("w1", Availability.DRAIN);

    worker = nodes.start("w1");

    assertThat(isSoon(Availability.ACTIVE)).isTrue();
  }

  @Test
  void nodeDrainedByAnOperatorStaysDrainedAfterARestart() {
    swarm.nodes().availability("w1", Availability.DRAIN);

    worker.drain(LIMIT);
    worker.close();
    assertThat(
            swarm.await(
                view -> view.nodes().stream().anyMatch(node -> !node.trouble().isEmpty()), LIMIT))
        .isTrue();
    worker = nodes.start("w1");

    TestNodes.awaitState(manager, worker.id(), NodeState.READY);
    assertThat(swarm.nodes().get("w1").spec().availability()).isEqualTo(Availability.DRAIN);
  }

  @Test
  void nodeKeepsItsTasksAndStaysActiveIfNoOtherNodeCanTakeThem() {
    swarm.nodes().availability("w1", Availability.PAUSE);
    swarm.services().create(TestNodes.idle("web", 1));
    swarm.services().awaitConverged("web", LIMIT);

    manager.drain(LIMIT);

    assertThat(swarm.nodes().get(manager.hostname()).spec().availability())
        .isEqualTo(Availability.ACTIVE);
    assertThat(places(swarm.view())).containsExactly(manager.id());
  }
}
