package io.swarm4j.store.internal;

import static io.swarm4j.model.FeatureLevel.LATEST;
import static io.swarm4j.model.FeatureLevel.OLDEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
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
import io.swarm4j.store.View;
import io.swarm4j.store.internal.codec.RecordCodec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that a swarm reaches a feature level only when all its nodes support that level. */
class FeatureGateTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final Cluster NEW =
      new Cluster(new ClusterId(1, 1), Meta.NEW, ClusterSpec.DEFAULT);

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

  /** Returns a transaction on a swarm that still has the feature level of the previous release. */
  private static StoreTransaction upgraded(Node... nodes) {
    List<StoreObject> objects = new ArrayList<>(List.of(nodes));
    objects.add(NEW.withFeatureLevel(OLDEST));
    return new StoreTransaction(View.of(7, objects), NOW, 100);
  }

  @Test
  void olderNodesAndDownManagersKeepTheUpgradeFromFinishing() {
    StoreTransaction tx =
        upgraded(
            node("m1", NodeRole.MANAGER, NodeState.READY, LATEST),
            node("m2", NodeRole.MANAGER, NodeState.DOWN, LATEST),
            node("w1", NodeRole.WORKER, NodeState.READY, OLDEST));

    assertThatThrownBy(() -> FeatureGate.finishUpgrade(tx))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("m2 (down), w1; upgrade them, or start those that are down");
    assertThat(tx.size()).isZero();
  }

  @Test
  void anOlderWorkerThatIsDownDoesNotKeepTheUpgradeFromFinishing() {
    StoreTransaction tx =
        upgraded(
            node("m1", NodeRole.MANAGER, NodeState.READY, LATEST),
            node("w1", NodeRole.WORKER, NodeState.DOWN, OLDEST));

    FeatureGate.finishUpgrade(tx);

    assertThat(tx.cluster().featureLevel()).isEqualTo(LATEST);
  }

  @Test
  void anOrdinaryWriteLeavesTheLevelAlone() {
    StoreTransaction tx = upgraded(node("m1", NodeRole.MANAGER, NodeState.READY, LATEST));

    tx.put(Service.create(new ServiceId(1, 1), ServiceSpec.of("web", "nginx")));

    assertThat(tx.cluster().featureLevel()).isEqualTo(OLDEST);
  }

  @Test
  void aNewSwarmHasTheNewestLevel() {
    StoreTransaction tx = new StoreTransaction(View.EMPTY, NOW, 100);

    assertThat(tx.put(NEW).featureLevel()).isEqualTo(LATEST);
  }

  @Test
  void aStateOfALaterVersionIsRefusedWithBothLevels() {
    RecordCodec codec = RecordCodec.create();
    byte[] bytes = codec.encode(StoreObject.class, NEW);
    assertThat(bytes[bytes.length - 1]).isEqualTo((byte) (2 * LATEST));
    bytes[bytes.length - 1] = (byte) (bytes[bytes.length - 1] + 2);

    assertThatThrownBy(() -> codec.decode(StoreObject.class, bytes))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("feature level " + (LATEST + 1))
        .hasMessageContaining("levels up to " + LATEST);
  }
}
