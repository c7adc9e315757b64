package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Endpoint;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.RecordMarshaller;
import io.swarm4j.node.internal.rpc.StateChecksums;
import io.swarm4j.store.internal.FollowedState;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.store.internal.Store;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;

/**
 * Base class that provides a leader's store and its {@link NetworkStatePublisher}, under virtual
 * time.
 */
public abstract class PublishedStore {
  private static final RecordMarshaller<FromManager> WIRE =
      new RecordMarshaller<>(FromManager.class);

  public final VirtualTime time = new VirtualTime(1);
  final Loop loop = time.newLoop("manager");
  public final Store store = new Store(loop, MemoryLog.single());
  public final Ids ids = new Ids(Chance.seeded(1));
  public final NetworkStatePublisher publisher = new NetworkStatePublisher(loop, store::view);
  private int lastAddress;

  @BeforeEach
  void open() {
    store.onCommit(publisher::follow);
    store.open();
    time.settle();
  }

  /** A fake worker that subscribes to the publisher and applies the messages that it receives. */
  public final class Worker {
    final NodeId id;
    public final FollowedState state = new FollowedState();
    public final List<FromManager> heard = new ArrayList<>();
    public final NetworkStateReceiver receiver = new NetworkStateReceiver(state);
    private @Nullable StateChecksums checksums;

    /** Whether both ends support the current protocol, which can resume a subscription. */
    public boolean resumable = true;

    /** The number of messages that are delivered before the connection breaks. */
    public int arriving = Integer.MAX_VALUE;

    public Worker(Node node) {
      id = node.id();
    }

    public void connect() {
      StateChecksums known = checksums == null ? null : StateChecksums.parse(checksums.toBytes());
      publisher.subscribe(new NetworkSubscription(id, resumable, known, this::handle));
    }

    private void handle(FromManager sent) {
      if (arriving-- <= 0) {
        return;
      }
      FromManager message = WIRE.parse(WIRE.stream(sent));
      heard.add(message);
      checksums = StateChecksums.after(checksums, message);
      receiver.handle(message);
    }
  }

  Node node(String name, String address) {
    return new Node(
        ids.node(),
        null,
        NodeSpec.of(NodeRole.WORKER),
        NodeDescription.UNKNOWN.withHostname(name).withFeatureLevel(FeatureLevel.LATEST),
        new NodeStatus(NodeState.READY, "", address, Instant.EPOCH),
        NodeRole.WORKER,
        null);
  }

  Network network(String name) {
    return Network.create(
        ids.network(),
        NetworkSpecBuilder.builder().name(name).ingress(name.equals("ingress")).build());
  }

  void write(Consumer<StoreTransaction> change) {
    loop.execute(() -> {
      StoreTransaction tx = store.begin();
      change.accept(tx);
      store.commit(tx);
    });
    time.settle();
  }

  Service service(String name, Network on, int published) {
    ServiceSpec spec = ServiceSpec.of(name, "shop/" + name);
    Service service =
        Service.create(
            ids.service(),
            spec.withLabels(Map.of("swarm4j.lb.algorithm", "source-hash", "owner", "somebody"))
                .withTask(
                    spec.task()
                        .withContainer(
                            spec.task().container().withEnv(Map.of("PASSWORD", "of " + name)))
                        .withNetworks(List.of(NetworkAttachmentSpec.of(on.name()))))
                .withEndpoint(
                    published == 0
                        ? EndpointSpec.NONE
                        : EndpointSpec.publish(PortSpec.ingress(published, 80))));
    Service given =
        service.withEndpoint(new Endpoint(service.spec().endpoint().ports(), List.of()));
    write(tx -> tx.put(given));
    return given;
  }

  Task task(Service service, Node node, Network on) {
    return task(service, node, on, TaskState.RUNNING);
  }

  Task task(Service service, Node node, Network on, TaskState state) {
    Task task =
        TaskBuilder.builder()
            .id(ids.task())
            .serviceId(service.id())
            .specVersion(service.specVersion())
            .slot(new SlotKey.Numbered(++lastAddress))
            .nodeId(node.id())
            .desiredState(TaskState.RUNNING)
            .status(TaskStatus.of(state, time.now(), "started"))
            .attachments(List.of(new Attachment(on.id(), Ip.v4(10, 0, 9, lastAddress), List.of())))
            .build();
    write(tx -> tx.put(task));
    return task;
  }

  void end(Task task) {
    write(tx ->
        tx.put(
            tx.task(task.id())
                .withStatus(TaskStatus.of(TaskState.COMPLETE, time.now(), "finished"))));
  }
}
