package io.swarm4j.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Diagnosis;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.View;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PeerCheckTest {
  private final List<StoreObject> nodes = new ArrayList<>();

  private NodeId add(String name, String machine, int port, NodeState state) {
    NodeId id = new NodeId(1, nodes.size() + 1L);
    NodeDescription.Relay relay = new NodeDescription.Relay("127.0.0.1:" + port, machine);
    nodes.add(
        new Node(
            id,
            null,
            NodeSpec.of(NodeRole.WORKER),
            NodeDescription.UNKNOWN.withHostname(name).withRelay(relay),
            new NodeStatus(state, "", "", Instant.EPOCH),
            NodeRole.WORKER,
            null));
    return id;
  }

  private List<Diagnosis> check(NodeId self) {
    return new PeerCheck(self, () -> View.of(1, nodes), new RealTime())
        .run()
        .toCompletableFuture()
        .join();
  }

  @Test
  void aReadyNodeOfAnotherMachineThatTakesNoConnectionIsNamed() throws IOException {
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    try (ServerSocket open = new ServerSocket(0, 5, loopback);
        Socket closed = new Socket()) {
      closed.bind(new InetSocketAddress(loopback, 0));
      NodeId self = add("m1", "a", closed.getLocalPort(), NodeState.READY);
      assertThat(check(self)).as("an only node tries its own address").hasSize(1);

      add("w1", "b", open.getLocalPort(), NodeState.READY);
      add("w2", "c", closed.getLocalPort(), NodeState.DOWN);
      assertThat(check(self)).isEmpty();

      add("w3", "d", closed.getLocalPort(), NodeState.READY);
      assertThat(check(self))
          .flatExtracting(Diagnosis::differences)
          .singleElement()
          .asString()
          .contains("node w3 at 127.0.0.1:" + closed.getLocalPort(), "open that TCP port");
    }
  }
}
