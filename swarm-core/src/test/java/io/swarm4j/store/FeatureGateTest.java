package io.swarm4j.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.HealthTimes;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.codec.RecordCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that nothing is written that some node of the swarm could not read. */
class FeatureGateTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final Cluster NEW =
      new Cluster(new ClusterId(1, 1), Meta.NEW, ClusterSpec.DEFAULT);

  /** A service with a field that version 0.1.0 does not know. */
  private static final Service NEWER =
      service("newer", new HealthTimes(Duration.ofSeconds(3), null, 0, null, null));

  private static Service service(String name, HealthTimes times) {
    ServiceSpec spec = ServiceSpec.of(name, "nginx");
    ContainerSpec container = spec.task().container().withHealthTimes(times);
    return Service.create(
        new ServiceId(1, name.hashCode()), spec.withTask(spec.task().withContainer(container)));
  }

  private static Node node(String name, NodeRole role, NodeState state, int level) {
    return new Node(
        new NodeId(1, name.hashCode()),
        Meta.NEW,
        NodeSpec.of(role),
        NodeDescription.UNKNOWN.withHostname(name).withFeatureLevel(level),
        new NodeStatus(state, "", "", NOW),
        role,
        null);
  }

  /** Returns a transaction on a swarm that still has the feature level of version 0.1.0. */
  private static StoreTransaction upgraded(Node... nodes) {
    List<StoreObject> objects = new ArrayList<>(List.of(nodes));
    objects.add(NEW.withFeatureLevel(FeatureLevel.FIRST));
    return new StoreTransaction(View.of(7, objects), NOW, 100);
  }

  @Test
  void aNodeOfAnEarlierVersionKeepsNewThingsOut() {
    StoreTransaction tx =
        upgraded(
            node("m1", NodeRole.MANAGER, NodeState.READY, 2),
            node("m2", NodeRole.MANAGER, NodeState.DOWN, 1),
            node("w1", NodeRole.WORKER, NodeState.READY, 1));

    assertThatThrownBy(() -> tx.put(NEWER))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("healthTimes needs feature level 2")
        .hasMessageContaining("m2 (down), w1; upgrade them");
    assertThatThrownBy(() -> FeatureGate.finishUpgrade(tx)).hasMessageContaining("m2 (down), w1");
    assertThat(tx.size()).isZero();
    tx.put(service("plain", null));
    assertThat(tx.cluster().featureLevel()).isEqualTo(1);
  }

  @Test
  void downManagerBlocksRaisingTheFeatureLevel() {
    StoreTransaction tx =
        upgraded(
            node("m1", NodeRole.MANAGER, NodeState.READY, 2),
            node("m2", NodeRole.MANAGER, NodeState.DOWN, 2));

    assertThatThrownBy(() -> tx.put(NEWER))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("m2 (down); upgrade them, or start those that are down");
    assertThat(tx.cluster().featureLevel()).isEqualTo(1);
  }

  @Test
  void aVariableWithoutAValueIsTakenAsItWasBefore() {
    StoreTransaction tx = upgraded(node("w1", NodeRole.WORKER, NodeState.READY, 1));
    ServiceSpec spec = ServiceSpec.of("web", "nginx");
    ContainerSpec container = spec.task().container().withHiddenEnv(List.of("DEBUG"));

    tx.put(
        Service.create(new ServiceId(1, 1), spec.withTask(spec.task().withContainer(container))));

    assertThat(tx.cluster().featureLevel()).isEqualTo(1);
  }

  @Test
  void aNewThingRaisesTheLevelWhereAllNodesKnowIt() {
    StoreTransaction tx =
        upgraded(
            node("m1", NodeRole.MANAGER, NodeState.READY, 2),
            node("w1", NodeRole.WORKER, NodeState.DOWN, 1));

    assertThat(tx.put(NEWER).spec()).isEqualTo(NEWER.spec());

    assertThat(tx.cluster().featureLevel()).isEqualTo(2);
    assertThat(tx.netChanges().get(0).after()).as("read first").isInstanceOf(Cluster.class);
  }

  @Test
  void aNewSwarmHasTheNewestLevel() {
    StoreTransaction tx = new StoreTransaction(View.EMPTY, NOW, 100);

    assertThat(tx.put(NEW).featureLevel()).isEqualTo(FeatureLevel.LATEST);
  }

  @Test
  void aStateOfALaterVersionIsRefusedWithBothLevels() {
    RecordCodec codec = RecordCodec.create();
    byte[] bytes = codec.encode(StoreObject.class, NEW);
    assertThat(bytes[bytes.length - 1]).isEqualTo((byte) (2 * FeatureLevel.LATEST));
    bytes[bytes.length - 1] = (byte) (bytes[bytes.length - 1] + 2);

    assertThatThrownBy(() -> codec.decode(StoreObject.class, bytes))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("feature level " + (FeatureLevel.LATEST + 1))
        .hasMessageContaining("levels up to " + FeatureLevel.LATEST);
  }
}
