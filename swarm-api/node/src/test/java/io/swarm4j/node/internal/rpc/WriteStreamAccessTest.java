package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Authority;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Payload;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.TestNodes;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.SwarmAuthority;
import io.swarm4j.node.internal.rpc.NodeProtocol.BatchedWrite;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteBatch;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteReplies;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks on real nodes that only a current manager can use the stream of writes. */
@Tag("slow")
@Timeout(180)
class WriteStreamAccessTest {
  private static final WriteBatch UNREADABLE =
      new WriteBatch(List.of(new BatchedWrite(1, Payload.of(""))));

  private final Time time = new RealTime();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  @Test
  void openStreamSurvivesAnUnreadableWriteButNotTheDemotionOfItsManager(@TempDir Path root)
      throws InterruptedException {
    try (TestNodes nodes = new TestNodes(root)) {
      SwarmNode first = nodes.manager();
      SwarmNode second = nodes.manager(first, "m2");
      NodeCredentials credentials = credentialsOf(second, first);
      GrpcEventLoops loops = nodes.own(new GrpcEventLoops("test-net", time));
      ManagerClient client =
          nodes.own(new ManagerClient(NodeTls.client(() -> credentials, time), loops, "x"));
      ClientCall<WriteBatch, WriteReplies> stream = open(client, first);
      for (int i = 0; i < 2; i++) {
        stream.sendMessage(UNREADABLE);
        assertThat(events.take()).isEqualTo("reply INVALID_ARGUMENT");
      }

      first.swarm().nodes().update("m2", spec -> spec.withRole(NodeRole.WORKER));
      assertThat(
              first
                  .swarm()
                  .await(
                      view -> view.node(credentials.identity().node()).role() == NodeRole.WORKER,
                      TestNodes.LIMIT))
          .isTrue();

      stream.sendMessage(UNREADABLE);
      assertThat(events.take()).isEqualTo("closed PERMISSION_DENIED");
      open(client, first);
      assertThat(events.take()).isEqualTo("closed PERMISSION_DENIED");
    }
  }

  private NodeCredentials credentialsOf(SwarmNode node, SwarmNode manager) {
    Authority authority = manager.swarm().view().cluster().authority();
    KeyPair key = CertificateAuthority.newKey();
    return new NodeCredentials(
        key.getPrivate(),
        SwarmAuthority.signer(authority, time)
            .issue(
                CertificateAuthority.request(key),
                node.identity().orElseThrow(),
                Duration.ofDays(1)),
        SwarmAuthority.trust(authority));
  }

  private ClientCall<WriteBatch, WriteReplies> open(ManagerClient client, SwarmNode manager) {
    ClientCall<WriteBatch, WriteReplies> call =
        client
            .open(HostPort.parse(manager.address()))
            .newCall(NodeProtocol.WRITES, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WriteReplies message) {
            events.add(
                "reply " + Status.fromCodeValue(message.replies().get(0).status()).getCode());
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            events.add("closed " + status.getCode());
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    return call;
  }
}
