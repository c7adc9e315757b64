package io.swarm4j.scheduler.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Meta;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.volume.internal.Home;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a task waits for the node that has its cache, and when that wait ends. */
class HomeGateTest {
  private static final SlotKey SLOT = new SlotKey.Numbered(1);
  private static final ServiceSpec WEB = ServiceSpec.of("web", "nginx");
  private static final ServiceSpec DB =
      WEB.withName("db")
          .withLabel("swarm4j.moves.local-data", "prefers")
          .withTask(
              WEB.task()
                  .withContainer(
                      WEB.task().container().withMounts(List.of(Mount.volume("data", "/data")))));

  private final Ids ids = new Ids(Chance.seeded(1));
  private final NodeId home = ids.node();
  private final StoreTransaction tx = new StoreTransaction(View.EMPTY, Instant.EPOCH, 100);
  private final HomeGate gate = newGate();
  private final Service db = tx.put(Service.create(ids.service(), DB));
  private final Task pending = task(db, null, TaskState.PENDING, TaskState.RUNNING);

  @BeforeEach
  void setUp() {
    setHome(NodeState.UNKNOWN);
    List<Volume.Claim> claims = List.of(new Volume.Claim("db", SLOT, "data", null, ""));
    tx.put(new Volume(VolumeId.of("data", home), Meta.NEW, "data", home, "w1", claims, false));
  }

  private Node setHome(NodeState state) {
    return tx.put(
        new Node(
            home,
            Meta.NEW,
            NodeSpec.of(NodeRole.WORKER),
            NodeDescription.UNKNOWN,
            new NodeStatus(state, "", "", Instant.EPOCH),
            NodeRole.WORKER,
            null));
  }

  private Task task(Service service, NodeId node, TaskState state, TaskState desired) {
    return tx.put(
        TaskBuilder.builder()
            .id(ids.task())
            .serviceId(service.id())
            .specVersion(service.specVersion())
            .slot(SLOT)
            .nodeId(node)
            .desiredState(desired)
            .status(TaskStatus.of(state, Instant.EPOCH, ""))
            .build());
  }

  private boolean waitsAfterRelease(HomeGate releasing) {
    assertThat(releasing.release(tx)).isTrue();
    return TaskWaits.isWaitingForHome(tx.task(pending.id()));
  }

  private HomeGate newGate() {
    return new HomeGate(
        PlacementOptions.DEFAULT,
        PlacementEngine.newModel(tx, PlacementOptions.DEFAULT, new Backlog()),
        tx);
  }

  private boolean admits(Task task) {
    return gate.admits(task, Home.of(tx, task), tx);
  }

  private String explanation() {
    return tx.task(pending.id()).status().err();
  }

  @Test
  void taskIsAdmittedIfItsHomeIsReadyOrDownOrCannotRunIt() {
    for (NodeState state : List.of(NodeState.READY, NodeState.DOWN)) {
      setHome(state);
      assertThat(admits(pending)).isTrue();
    }
    setHome(NodeState.UNKNOWN);
    Service elsewhere =
        tx.put(
            Service.create(ids.service(), DB.withName("b").withConstraint("node.role==manager")));

    assertThat(admits(task(elsewhere, null, TaskState.PENDING, TaskState.RUNNING))).isTrue();
  }

  @Test
  void explanationFollowsTheHomeAndIsWrittenOnlyWhenItChanges() {
    assertThat(admits(pending)).isFalse();
    assertThat(explanation()).endsWith("has not reported to the new leader yet");
    int writes = tx.journal().size();
    assertThat(waitsAfterRelease(gate)).isTrue();
    assertThat(tx.journal()).hasSize(writes);

    NodeDescription notice = RestartNotice.add(NodeDescription.UNKNOWN, Duration.ofMinutes(1));
    tx.put(setHome(NodeState.READY).withDescription(notice));

    assertThat(waitsAfterRelease(gate)).isTrue();
    assertThat(explanation()).endsWith("is restarting");
  }

  @Test
  void taskWaitsUntilTheReturnedHomeHasStoppedEarlierTasksWithData() {
    assertThat(admits(pending)).isFalse();
    Task earlier = task(db, home, TaskState.RUNNING, TaskState.SHUTDOWN);
    task(db, home, TaskState.RUNNING, TaskState.RUNNING);
    task(tx.put(Service.create(ids.service(), WEB)), home, TaskState.RUNNING, TaskState.SHUTDOWN);
    setHome(NodeState.READY);

    assertThat(waitsAfterRelease(gate)).isTrue();
    assertThat(explanation()).endsWith("is stopping earlier tasks");

    tx.put(earlier.withStatus(earlier.status().withState(TaskState.SHUTDOWN)));
    assertThat(waitsAfterRelease(gate)).isFalse();
  }

  @Test
  void containerWaitsForItsCrashedHome() {
    NodeDescription kernel = NodeDescription.UNKNOWN.withDataPathAddress("10.0.0.1");
    tx.put(setHome(NodeState.DISCONNECTED).withDescription(CrashNotice.add(kernel)));

    assertThat(admits(pending)).isFalse();
    assertThat(explanation()).endsWith("has lost its connection");
  }

  @Test
  void newLeaderEndsTheWaitThatItsPredecessorBegan() {
    assertThat(admits(pending)).isFalse();
    HomeGate next = newGate();
    setHome(NodeState.DOWN);

    assertThat(waitsAfterRelease(next)).isFalse();
  }

  @Test
  void workRemainsForAFullTransactionOnlyWhileATaskWaits() {
    StoreTransaction full = new StoreTransaction(View.EMPTY, Instant.EPOCH, 1);
    full.put(db);
    assertThat(admits(pending)).isFalse();
    assertThat(gate.release(full)).isFalse();

    setHome(NodeState.DOWN);
    assertThat(waitsAfterRelease(gate)).isFalse();
    assertThat(gate.release(full)).isTrue();

    setHome(NodeState.UNKNOWN);
    assertThat(admits(pending)).isFalse();
    tx.delete(pending.id());
    assertThat(gate.release(tx)).isTrue();
    assertThat(gate.release(full)).isTrue();
  }
}
