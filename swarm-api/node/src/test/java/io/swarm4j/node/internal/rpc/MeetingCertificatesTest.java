package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.formation.internal.Standing;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.TestCluster;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.ClusterSecret;
import io.swarm4j.node.internal.pki.TlsTrial;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.time.AdjustableTime;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member can meet the others with any certificate that it has saved. */
@Tag("slow")
class MeetingCertificatesTest {
  @Test
  void anExpiredFutureOrForeignCertificatePassesTheTrialAndTheMeeting(@TempDir Path directory) {
    List<String> addresses = TestCluster.freeAddresses(1);
    ClusterSecret secret = new ClusterSecret(List.of(TestCluster.SECRET));
    Standing caller =
        new Standing(
            0,
            new MemberList(addresses, 1, false),
            Standing.Phase.EMPTY,
            "",
            Standing.Activity.STOPPED,
            false,
            "",
            0);
    try (SwarmNode member =
            SwarmNode.builder(directory)
                .members(addresses)
                .listen(addresses.get(0))
                .secret(TestCluster.SECRET)
                .start();
        GrpcEventLoops loops = new GrpcEventLoops("test-net", new RealTime())) {
      TestCluster.await(() -> member.troubles().isEmpty(), member::troubles);
      for (int days : List.of(-100, 0, 100)) {
        NodeCredentials saved = ofAnotherSwarm(Duration.ofDays(days));
        TlsTrial.require(saved);
        try (MeetClient client = new MeetClient(secret, saved, loops)) {
          NodeProtocol.Reply reply =
              client
                  .meet(
                      HostPort.parse(addresses.get(0)),
                      new NodeProtocol.Greeting(caller, null, null))
                  .toCompletableFuture()
                  .join();
          assertThat(reply.standing().phase()).isEqualTo(Standing.Phase.FORMED);
        }
      }
    }
  }

  private static NodeCredentials ofAnotherSwarm(Duration issuedIn) {
    CertificateAuthority authority =
        CertificateAuthority.create(new AdjustableTime().setSkew(issuedIn));
    KeyPair key = CertificateAuthority.newKey();
    Ids ids = new Ids(Chance.seeded(1));
    NodeIdentity identity = new NodeIdentity(ids.node(), NodeRole.MANAGER, ids.cluster());
    return new NodeCredentials(
        key.getPrivate(),
        authority.certify(key.getPublic(), identity, Duration.ofDays(1)),
        new Trust(List.of(authority.root())));
  }
}
