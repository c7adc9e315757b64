package io.swarm4j.node.internal.pki;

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
import io.swarm4j.time.VirtualTime;
import java.util.List;
import org.junit.jupiter.api.Test;

class RootChangeTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Cluster upgraded =
      new Cluster(new ClusterId(1, 1), Meta.NEW, ClusterSpec.DEFAULT).withFeatureLevel(2);

  private List<Node> managerOf(int level) {
    return List.of(
        new Node(
            new NodeId(1, 1),
            Meta.NEW,
            NodeSpec.of(NodeRole.MANAGER),
            NodeDescription.UNKNOWN.withHostname("m2").withFeatureLevel(level),
            new NodeStatus(NodeState.READY, "", "", time.now()),
            NodeRole.MANAGER,
            null));
  }

  @Test
  void anRsaRootWaitsUntilAllManagersCanSignWithIt() {
    TestRoot own = TestRoot.of("RSA", 2048);
    CertificateAuthority rsa = CertificateAuthority.of(own.certificate(), own.pkcs8(), time);

    assertThatThrownBy(() -> RootChange.fitFor(rsa, upgraded, managerOf(2)))
        .isInstanceOf(ConflictException.class)
        .hasMessageContainingAll("RSA", "m2", "upgrade");
    assertThat(RootChange.fitFor(rsa, upgraded, managerOf(3)).featureLevel()).isEqualTo(3);
  }

  @Test
  void anEcRootLeavesTheFeatureLevelAlone() {
    assertThat(RootChange.fitFor(CertificateAuthority.create(time), upgraded, managerOf(2)))
        .isEqualTo(upgraded);
  }
}
