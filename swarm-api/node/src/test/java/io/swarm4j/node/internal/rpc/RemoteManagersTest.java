package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Payload;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.TestNodes;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.NetworkDelta;
import io.swarm4j.node.internal.rpc.NodeProtocol.JoinRequest;
import io.swarm4j.security.JoinToken;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A worker's sessions over real connections. */
@Timeout(120)
class RemoteManagersTest {
  private final Time time = new RealTime();
  private final BlockingQueue<NetworkDelta> deltas = new LinkedBlockingQueue<>();
  private TestNodes nodes;
  private SwarmNode manager;
  private ManagerClient client;
  private ToManager register;

  @BeforeEach
  void join(@TempDir Path root) {
    nodes = new TestNodes(root);
    manager = nodes.manager();
    GrpcEventLoops loops = nodes.own(new GrpcEventLoops("test-net", time));
    JoinToken token = JoinToken.parse(manager.joinToken(NodeRole.WORKER));
    KeyPair key = CertificateAuthority.newKey();
    JoinRequest request =
        new JoinRequest(token.secret(), new Payload(CertificateAuthority.request(key)), "w1", null);
    ManagerClient joining = nodes.own(new ManagerClient(NodeTls.joining(token, time), loops, ""));
    Joining.Result joined =
        Joining.Result.of(
            key,
            Joining.await(
                joining.call(
                    HostPort.parse(manager.address()),
                    NodeProtocol.JOIN,
                    request,
                    TestNodes.LIMIT)));
    client = nodes.own(new ManagerClient(NodeTls.client(joined::credentials, time), loops, "x"));
    NodeDescription elsewhere =
        NodeDescription.UNKNOWN
            .withHostname("w1")
            .withRelay(new NodeDescription.Relay("127.0.0.1:1", "another machine"));
    register =
        new ToManager.Register(joined.credentials().identity().node(), elsewhere, joined.address());
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  private RemoteManagers at(String address) {
    return new RemoteManagers(
        client,
        new KnownManagers(List.of(address), news -> {}),
        time.newChance(),
        news -> {
          if (news instanceof NetworkDelta delta && delta.restart()) {
            deltas.add(delta);
          }
        });
  }

  private NetworkDelta firstOfSession(RemoteManagers remote) throws InterruptedException {
    try (Managers.Link link = remote.connect(said -> {}, () -> {})) {
      link.send(register);
      return deltas.take();
    }
  }

  @Test
  void aSecondSessionBuildsOnTheStateOfTheFirst() throws InterruptedException {
    TestNodes.awaitState(manager, manager.id(), NodeState.READY);
    RemoteManagers remote = at(manager.address());

    assertThat(firstOfSession(remote).cleared()).hasSize(StateChecksums.BUCKETS);
    assertThat(firstOfSession(remote).cleared())
        .as("at most that of its own node")
        .hasSizeLessThan(2);
  }
}
