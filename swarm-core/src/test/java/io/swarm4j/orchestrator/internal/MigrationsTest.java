package io.swarm4j.orchestrator.internal;

import static io.swarm4j.model.FeatureLevel.LATEST;
import static io.swarm4j.model.FeatureLevel.OLDEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.Store;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.testing.HeldLog;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.volume.internal.VolumeCopies;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Checks when and how a state below the oldest level is migrated. {@code ReleasedMigrationsTest}
 * checks each conversion on data that a release has written.
 */
class MigrationsTest {
  private static final int SLOTS = 30;
  private static final int WRITES_PER_ENTRY = 10;

  private final VirtualTime time = new VirtualTime(1);
  private final Node former = node("former", 2);
  private final Node current = node("current", 2);

  @Test
  void noReconcilerOrRequestRunsBeforeTheLastOfSeveralEntriesIsCommitted() {
    Leader leader = new Leader(movedDatabase());
    CompletableFuture<Integer> levelOfRequest = leader.request();

    int entries = 0;
    while (leader.level() < OLDEST) {
      assertThat(leader.levelsAtBegin).isEmpty();
      assertThat(levelOfRequest).isNotDone();
      assertThat(leader.log.waiting()).isOne();
      leader.commitOneEntry();
      entries++;
    }

    assertThat(entries).isGreaterThan(SLOTS / WRITES_PER_ENTRY);
    assertThat(leader.levelsAtBegin).containsExactly(OLDEST);
    assertThat(levelOfRequest).isCompletedWithValue(OLDEST);
    assertEachSlotIsAtHome(leader.store.view());
  }

  @Test
  void aNewLeaderCompletesAMigrationThatWasInterruptedAfterAnyEntry() {
    Leader first = new Leader(movedDatabase());

    while (first.level() < OLDEST) {
      Leader successor = new Leader(first.store.view());
      successor.commitAll();
      assertThat(successor.level()).isEqualTo(OLDEST);
      assertEachSlotIsAtHome(successor.store.view());
      first.commitOneEntry();
    }
  }

  @Test
  void aLeaderThatIsElectedAgainRepeatsTheEntryThatItHasLost() {
    Leader leader = new Leader(movedDatabase());
    leader.commitOneEntry();

    leader.log.loseLeadership();
    time.settle();
    leader.log.gainLeadership();
    leader.commitAll();

    assertEachSlotIsAtHome(leader.store.view());
  }

  @Test
  void aFailedMigrationRefusesRequestsChangesNothingAndIsRepeated() {
    StoredRecord damaged = StoredRecord.of("", "swarm4j.single-writer", "no id", Payload.of(""));
    View stored = View.of(7, List.of(cluster(8), damaged));
    Leader leader = new Leader(stored);

    CompletableFuture<Integer> request = leader.request();
    leader.commitAll();
    time.advance(Duration.ofSeconds(5));

    assertThatThrownBy(request::join)
        .hasMessageContainingAll("could not be migrated from feature level 8", "no id");
    assertThat(leader.log.committed()).isEmpty();
    assertThat(leader.levelsAtBegin).isEmpty();

    StoreTransaction repair = leader.store.begin();
    repair.delete(damaged.id());
    var _ = leader.store.commit(repair);
    time.advance(Duration.ofSeconds(5));
    assertThat(leader.levelsAtBegin).containsExactly(OLDEST);
  }

  @Test
  void aFollowersRequestWaitsForTheMigration() {
    Follower follower = new Follower(View.of(7, List.of(cluster(11), current)));
    CompletableFuture<Integer> levelOfRequest = follower.request();
    assertThat(levelOfRequest).isNotDone();

    follower.receive(8, former);
    assertThat(levelOfRequest).isNotDone();
    follower.receive(9, cluster(OLDEST));

    assertThat(levelOfRequest).isCompletedWithValue(OLDEST);
  }

  @Test
  void aFollowerOfThePreviousReleaseRefusesAtOnceUntilTheUpgradeIsFinished() {
    Follower follower = new Follower(View.of(7, List.of(cluster(11), node("upgraded", LATEST))));

    CompletableFuture<Integer> refused = follower.request();
    assertThat(refused).isDone();
    assertThatThrownBy(refused::join).hasMessageContainingAll("level 11", "finish-upgrade");

    follower.receive(8, cluster(OLDEST));
    assertThat(follower.request()).isCompletedWithValue(OLDEST);
  }

  @Test
  void aFollowerNamesTheRemedyIfNoLeaderMigratesInTime() {
    CompletableFuture<Integer> request = new Follower(View.of(7, List.of(cluster(9)))).request();

    time.advance(RequestContext.TIMEOUT.plusSeconds(1));

    assertThat(request).isDone();
    assertThatThrownBy(request::join).hasMessageContainingAll("level 9", "stop all nodes");
  }

  /** Returns a state of level 2 in which each slot has failed on one node, and runs on another. */
  private View movedDatabase() {
    ServiceSpec spec =
        ServiceSpec.of("db", "db").withVolume("data-{{.Task.Slot}}", "/data").withReplicas(SLOTS);
    Service db = Service.create(new ServiceId(1, 1), spec);
    List<StoreObject> objects = new ArrayList<>(List.of(cluster(2), former, current, db));
    for (int slot = 1; slot <= SLOTS; slot++) {
      objects.add(task(db, slot, 1, former, TaskState.FAILED));
      objects.add(task(db, slot, 2, current, TaskState.RUNNING));
    }
    return View.of(7, objects);
  }

  private static void assertEachSlotIsAtHome(View view) {
    assertThat(view.volumes())
        .map(Volume::qualifiedName)
        .containsExactlyInAnyOrderElementsOf(
            IntStream.rangeClosed(1, SLOTS).mapToObj(slot -> "data-" + slot + "@current").toList());
    assertThat(view.volumes())
        .allSatisfy(volume -> {
          assertThat(volume.claims()).hasSize(1);
          assertThat(VolumeCopies.of(view, volume).users()).containsOnlyKeys("db");
        });
  }

  private static Cluster cluster(int level) {
    return new Cluster(new ClusterId(1, 1), Meta.NEW, ClusterSpec.DEFAULT).withFeatureLevel(level);
  }

  private Node node(String name, int level) {
    return new Node(
        new NodeId(1, name.hashCode()),
        Meta.NEW,
        NodeSpec.of(NodeRole.WORKER),
        NodeDescription.UNKNOWN.withHostname(name).withFeatureLevel(level),
        new NodeStatus(NodeState.READY, "", "", time.now()),
        NodeRole.WORKER,
        null);
  }

  private Task task(Service service, int slot, long generation, Node node, TaskState state) {
    return TaskBuilder.builder()
        .id(new TaskId(generation, slot))
        .serviceId(service.id())
        .specVersion(service.specVersion())
        .slot(new SlotKey.Numbered(slot))
        .nodeId(node.id())
        .desiredState(state.isTerminal() ? TaskState.SHUTDOWN : TaskState.RUNNING)
        .status(TaskStatus.of(state, time.now(), ""))
        .generation(generation)
        .build();
  }

  /**
   * A leader that begins with a stored state, and whose entries wait until the test commits them.
   */
  private final class Leader implements Reconciler {
    final HeldLog log;
    final Store store;
    final List<Integer> levelsAtBegin = new ArrayList<>();
    private final ControlLoop control;

    Leader(View stored) {
      Loop loop = time.newLoop("leader");
      log = new HeldLog(WRITES_PER_ENTRY, stored);
      store = new Store(loop, log);
      control = new ControlLoop(store, loop, time.newChance(), List.of(this));
      log.hold();
      store.open();
      time.settle();
    }

    int level() {
      return store.view().cluster().featureLevel();
    }

    CompletableFuture<Integer> request() {
      CompletionStage<Integer> level = control.submit(tx -> tx.cluster().featureLevel());
      time.settle();
      return level.toCompletableFuture();
    }

    void commitOneEntry() {
      log.release();
      log.hold();
      time.settle();
    }

    void commitAll() {
      log.release();
      time.settle();
    }

    @Override
    public void begin(Control newControl, Transaction tx) {
      levelsAtBegin.add(level());
    }

    @Override
    public void reconcile(List<Change> changes, Transaction tx) {}

    @Override
    public void end() {}
  }

  /** A follower that is up to date, and that receives its leader's entries from the test. */
  private final class Follower implements Log {
    private final View stored;
    private final Forwarder forwarder;
    private Replica replica;

    Follower(View stored) {
      this.stored = stored;
      ManagerAssembly assembly =
          new ManagerAssembly(
              time,
              time.newLoop("follower"),
              time.newChance(),
              this,
              EndpointGate.OPEN,
              (state, object) -> true,
              List.of());
      forwarder =
          assembly.forwardOver(
              (write, limit) -> CompletableFuture.failedFuture(new AssertionError(write)),
              () -> CompletableFuture.completedFuture(null),
              time.newChance());
      assembly.manager().open();
      time.settle();
    }

    CompletableFuture<Integer> request() {
      CompletionStage<Integer> level =
          forwarder.submit(RequestContext.capture(time), tx -> tx.cluster().featureLevel());
      time.settle();
      return level.toCompletableFuture();
    }

    void receive(long revision, StoreObject object) {
      replica.committed(new LogEntry(1, revision, time.now(), List.of(object), List.of()));
      time.settle();
    }

    @Override
    public void open(Replica newReplica) {
      replica = newReplica;
      replica.restore(stored);
    }

    @Override
    public CompletionStage<Void> propose(LogEntry entry) {
      throw new AssertionError("a follower proposes nothing");
    }

    @Override
    public int fullEntrySize(State head) {
      return WRITES_PER_ENTRY;
    }

    @Override
    public void close() {}
  }
}
