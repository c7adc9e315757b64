package io.swarm4j.node.internal.pki;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.EndpointGate;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.model.Authority;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Payload;
import io.swarm4j.security.Certificates;
import io.swarm4j.store.MemoryLog;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class RootChangeTest {
  private final VirtualTime time = new VirtualTime(3);
  private final List<NodeId> asked = new ArrayList<>();
  private final Manager leader =
      new Manager(
          time.newLoop("leader"),
          time.newChance(),
          MemoryLog.single(),
          EndpointGate.OPEN,
          List.of(new RootChange(asked::add)));

  private <T> T write(Function<Transaction, T> work) {
    var done = leader.control().submit(work).toCompletableFuture();
    time.settle();
    return done.join();
  }

  private Node node(NodeState state) {
    return new Node(
        leader.control().ids().node(),
        Meta.NEW,
        NodeSpec.of(NodeRole.WORKER),
        NodeDescription.UNKNOWN,
        new NodeStatus(state, "", "", time.now()),
        NodeRole.WORKER,
        null);
  }

  private Authority changing() {
    CertificateAuthority present = CertificateAuthority.create(time);
    Authority authority =
        new Authority(
            Certificates.pem(List.of(present.root())),
            new Payload(present.key().getEncoded()),
            RootChange.newSecrets(),
            null);
    return RootChange.begin(authority, CertificateAuthority.create(time), time);
  }

  @Test
  void manyNodesThatAreDownDoNotKeepOthersFromRenewing() {
    leader.open();
    time.settle();
    for (int i = 0; i < 40; i++) {
      write(tx -> tx.put(node(NodeState.DOWN)));
    }
    List<Node> nodes = List.copyOf(leader.store().view().nodes());
    Node last = nodes.get(nodes.size() - 1);
    write(tx -> tx.put(last.withStatus(last.status().to(NodeState.READY, "", time.now()))));

    write(tx -> tx.put(tx.cluster().withAuthority(changing())));
    time.advance(Duration.ofSeconds(4));

    assertThat(asked).contains(last.id()).doesNotContain(nodes.get(0).id());
  }
}
