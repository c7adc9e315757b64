package io.swarm4j.node.internal.networkstate;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.internal.network.ManagerNetwork;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Endpoint;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.OverlayKey;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.NetworkDelta;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how much of the network state each worker is sent, and that the updates add up to the
 * correct state.
 */
class NetworkSubscriptionTest extends PublishedStore {
  private final Network ingress = network("ingress");
  private final Network back = network("back");

  private List<Node> nodes(int count) {
    List<Node> nodes = IntStream.range(0, count).mapToObj(i -> node("w" + i, "10.0.0.1")).toList();
    write(tx -> {
      List.of(ingress, back).forEach(tx::put);
      nodes.forEach(tx::put);
    });
    return nodes;
  }

  private List<Worker> connect(List<Node> nodes) {
    List<Worker> workers = nodes.stream().map(Worker::new).toList();
    workers.forEach(Worker::connect);
    workers.forEach(worker -> worker.heard.clear());
    return workers;
  }

  private void attach(Node node, List<Network> networks) {
    List<Attachment> addresses =
        networks.stream()
            .map(each -> new Attachment(each.id(), Ip.v4(10, 0, 8, 1), List.of()))
            .toList();
    write(tx -> tx.put(tx.node(node.id()).with().attachments(addresses).build()));
  }

  private void mark(Node node, NodeState state) {
    write(tx -> tx.put(tx.node(node.id()).withStatus(node.status().to(state, "", time.now()))));
  }

  private void assertUpToDate(Worker worker) {
    assertThat(new HashSet<>(objectsOf(worker)))
        .isEqualTo(new HashSet<>(NetworkInterest.of(worker.id, store.view()).select(store.view())));
  }

  private static List<StoreObject> objectsOf(Worker worker) {
    List<StoreObject> objects = new ArrayList<>();
    worker.state.view().objects().forEach(objects::add);
    return objects;
  }

  private static int objectsSentTo(Worker worker) {
    List<StoreObject> whole = new ArrayList<>();
    for (FromManager each : worker.heard) {
      NetworkDelta delta = (NetworkDelta) each;
      assertThat(delta.bases()).isEmpty();
      delta
          .puts()
          .forEach(
              puts -> ObjectBatch.unpack(puts, List.of(), (object, bytes) -> whole.add(object)));
    }
    return whole.size();
  }

  /** Replaces the tasks of a service one by one, and commits each of their steps. */
  private void update(ServiceId id, List<Node> nodes) {
    Service before = store.view().service(id);
    Service next = before.withNewSpec(before.spec().withLabels(Map.of()), 10, Set.of());
    write(tx -> tx.put(next));
    for (Task old : store.view().tasksOf(id)) {
      Task fresh = task(next, nodes.get(1), back, TaskState.ASSIGNED);
      for (TaskState state : List.of(TaskState.STARTING, TaskState.RUNNING)) {
        write(tx -> tx.put(tx.task(fresh.id()).withStatus(fresh.status().withState(state))));
      }
      write(tx -> tx.put(tx.task(old.id()).withDesiredState(TaskState.SHUTDOWN)));
      write(tx -> tx.delete(old.id()));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void updateOfAPublishedServiceSendsOnlyTaskDeltas(boolean resumable) {
    List<Node> nodes = nodes(2);
    Service shop = service("shop", back, 8080);
    IntStream.range(0, 10).forEach(slot -> task(shop, nodes.get(1), back));
    Worker worker = new Worker(nodes.get(0));
    worker.resumable = resumable;
    worker.connect();
    IntStream.range(0, 10).forEach(earlier -> update(shop.id(), nodes));
    worker.heard.clear();

    update(shop.id(), nodes);

    assertUpToDate(worker);
    if (resumable) {
      assertThat(worker.heard)
          .map(NetworkDelta.class::cast)
          .filteredOn(delta -> !delta.bases().isEmpty())
          .as("the service, and three steps for each slot")
          .hasSize(31)
          .allMatch(delta -> delta.puts().get(0).size() < 64);
    } else {
      assertThat(worker.heard).allMatch(FromManager.Reachable.class::isInstance);
    }
  }

  @Test
  void moreTasksThanADictionaryOrAMessageHoldsChangeAtOnce() {
    List<Node> nodes = nodes(2);
    Task first = task(service("shop", back, 8080), nodes.get(1), back);
    write(tx -> {
      for (int i = 0; i < 2 * NetworkMessages.OBJECTS_PER_MESSAGE; i++) {
        tx.put(first.with().id(ids.task()).slot(new SlotKey.Numbered(i + 2)).build());
      }
    });
    Worker worker = connect(nodes.subList(0, 1)).get(0);

    write(tx ->
        List.copyOf(tx.tasks()).forEach(each -> tx.put(each.withDesiredState(TaskState.SHUTDOWN))));

    assertThat(worker.heard).hasSize(3);
    assertUpToDate(worker);
  }

  @Test
  void aTaskOnAnOverlayCostsMessagesToTheNodesOfThatOverlayAlone() {
    List<Node> nodes = nodes(40);
    Service stock = service("stock", back, 0);
    task(stock, nodes.get(0), back);
    List<Worker> workers = connect(nodes);

    task(stock, nodes.get(1), back);
    attach(nodes.get(1), List.of(back));

    assertThat(workers.subList(2, 40)).allMatch(worker -> worker.heard.isEmpty());
    assertThat(objectsSentTo(workers.get(0))).as("the task and its node").isEqualTo(2);
    assertThat(objectsSentTo(workers.get(1)))
        .as("also network, service and first task")
        .isEqualTo(5);
    assertThat(workers.get(0).state.view().node(nodes.get(1).id()).attachments()).hasSize(1);
    workers.forEach(this::assertUpToDate);
  }

  @Test
  void noObjectsAreResentToWorkersAfterAnElection() {
    List<Node> nodes = nodes(20);
    task(service("shop", back, 8080), nodes.get(0), back);
    List<Worker> workers = connect(nodes);

    publisher.reset();
    nodes.forEach(node -> mark(node, NodeState.UNKNOWN));
    for (int i = 0; i < nodes.size(); i++) {
      mark(nodes.get(i), NodeState.READY);
      workers.get(i).connect();
    }

    assertThat(workers).allMatch(worker -> worker.heard.size() == 1 && objectsSentTo(worker) == 0);
    workers.forEach(this::assertUpToDate);
  }

  @Test
  void aWorkerThatReturnsGetsLittleMoreThanItHasMissed() {
    List<Node> nodes = nodes(1000);
    Worker worker = connect(nodes.subList(0, 1)).get(0);

    publisher.reset();
    mark(nodes.get(1), NodeState.DOWN);
    write(tx -> tx.delete(nodes.get(2).id()));
    worker.connect();

    assertUpToDate(worker);
    assertThat(objectsSentTo(worker)).isBetween(1, 20);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aStateThatHasArrivedInPartIsNotUsedAndIsCompletedByTheNextLeader(
      boolean first, boolean next) {
    List<Node> nodes = nodes(2 * NetworkMessages.OBJECTS_PER_MESSAGE);
    Worker worker = new Worker(nodes.get(0));
    worker.resumable = first;
    worker.arriving = 1;
    worker.connect();
    assertThat(worker.state.view().nodes()).isEmpty();

    publisher.reset();
    write(tx -> nodes.subList(1, 50).forEach(node -> tx.delete(node.id())));
    worker.resumable = next;
    worker.arriving = Integer.MAX_VALUE;
    worker.connect();

    assertUpToDate(worker);
  }

  @ParameterizedTest
  @CsvSource({"stop, 1", "address, 1", "states, 10"})
  void changesForManyWorkersAreGatheredLongerUnlessTrafficDependsOnThem(String change, int pauses) {
    List<Node> nodes = nodes(2 * NetworkStatePublisher.MAX_WORKERS_WITHOUT_PAUSE);
    Task task = task(service("shop", back, 8080), nodes.get(0), back);
    List<Worker> workers = connect(nodes);

    nodes.forEach(node -> mark(node, NodeState.DISCONNECTED));
    if (change.equals("stop")) {
      write(tx -> tx.put(task.withDesiredState(TaskState.SHUTDOWN)));
    } else if (change.equals("address")) {
      Node moved = nodes.get(0);
      write(
          tx -> tx.put(moved.withDescription(moved.description().withDataPathAddress("10.0.0.2"))));
    }
    time.advance(ManagerNetwork.PAUSE_PER_NODE.multipliedBy((long) nodes.size() * pauses));

    assertThat(workers).allMatch(worker -> worker.heard.size() == 2);
    workers.forEach(this::assertUpToDate);
  }

  @Test
  void onlyTheNodesOfAnEncryptedOverlayHaveTheKeys() {
    List<Node> nodes = nodes(2);
    Network secure =
        Network.create(ids.network(), NetworkSpec.overlay("secure").withEncrypted(true));
    write(tx -> {
      tx.put(secure);
      tx.put(
          tx.cluster().withOverlayKeys(List.of(new OverlayKey(1, Payload.of("key"), time.now()))));
    });
    List<Worker> workers = connect(nodes);

    Task task = task(service("vault", secure, 0), nodes.get(0), secure);
    assertThat(workers)
        .map(each -> each.state.view().cluster().overlayKeys().size())
        .containsExactly(1, 0);
    end(task);
    assertThat(workers).allMatch(each -> each.state.view().cluster().overlayKeys().isEmpty());
  }

  /** With more than a few workers, the publisher batches commits. */
  @ParameterizedTest
  @CsvSource({"1, 4", "2, 4", "3, 8", "4, 60", "5, 60"})
  @Tag("slow")
  void whateverHappensEachWorkerEndsUpWithItsPartOfTheState(long seed, int count) {
    Chance chance = Chance.seeded(seed);
    List<Worker> workers = connect(nodes(count));
    service("first", back, 0);
    for (int round = 0; round < 60; round++) {
      Worker away = any(workers, chance);
      away.arriving = chance.nextInt(3);
      for (int step = 0; step < 8; step++) {
        changeSomething(chance, "s" + round + "-" + step);
      }
      away.arriving = Integer.MAX_VALUE;
      away.resumable = chance.nextInt(4) > 0;
      away.connect();
      time.advance(Duration.ofSeconds(1));
      workers.forEach(this::assertUpToDate);
    }

    publisher.reset();
    for (Worker worker : workers.stream().filter(each -> each.resumable).toList()) {
      worker.heard.clear();
      worker.connect();
      assertThat(objectsSentTo(worker)).as("its checksums have followed").isZero();
    }
  }

  private void changeSomething(Chance chance, String name) {
    View view = store.view();
    Node node = any(view.nodes(), chance);
    Network network = any(view.networks(), chance);
    Service service = any(view.services(), chance);
    List<Task> tasks = view.tasksOf(service.id());
    switch (chance.nextInt(11)) {
      case 0 -> service(name, network, chance.nextInt(4) == 0 ? 8080 : 0);
      case 1 -> tasks.stream().limit(2).forEach(this::end);
      case 2 ->
          attach(node, view.networks().stream().filter(each -> chance.nextInt(2) == 0).toList());
      case 3 -> mark(node, any(List.of(NodeState.values()), chance));
      case 4 -> {
        Endpoint open = new Endpoint(List.of(PortSpec.ingress(8080, 80)), List.of());
        write(tx ->
            tx.put(
                service.withEndpoint(service.endpoint().ports().isEmpty() ? open : Endpoint.NONE)));
      }
      case 5 -> {
        String anew = any(List.of("ingress", "back", "front", "side"), chance);
        write(tx -> {
          Stream.ofNullable(tx.networkNamed(anew)).forEach(old -> tx.delete(old.id()));
          tx.put(network(anew));
        });
      }
      case 6 -> {
        write(tx -> {
          tasks.forEach(task -> tx.delete(task.id()));
          tx.delete(service.id());
        });
        service(service.name(), network, 0);
      }
      case 7 ->
          write(tx ->
              tasks.stream()
                  .limit(3)
                  .forEach(task -> tx.put(task.withDesiredState(TaskState.SHUTDOWN))));
      default -> task(service, node, network);
    }
  }

  private static <T> T any(List<T> choice, Chance chance) {
    return choice.get(chance.nextInt(choice.size()));
  }

  @Test
  void workersLearnWhichNodesAreAwaited() {
    List<Node> nodes = nodes(3);
    Worker worker = connect(nodes).get(0);
    NodeDescription kernel = nodes.get(1).description().withDataPathAddress("10.0.0.2");
    NodeDescription away = RestartNotice.add(kernel, Duration.ofMinutes(2));
    NodeId restarting = nodes.get(1).id();
    NodeId crashed = nodes.get(2).id();

    write(tx -> tx.put(tx.node(restarting).withDescription(away)));

    mark(nodes.get(1), NodeState.DISCONNECTED);
    write(tx -> tx.put(tx.node(crashed).withDescription(CrashNotice.add(kernel))));
    mark(nodes.get(2), NodeState.UNKNOWN);

    assertThat(RestartNotice.isAway(worker.state.view().node(restarting))).isTrue();
    assertThat(CrashNotice.isAwaited(worker.state.view().node(crashed))).isTrue();
    assertUpToDate(worker);
  }
}
