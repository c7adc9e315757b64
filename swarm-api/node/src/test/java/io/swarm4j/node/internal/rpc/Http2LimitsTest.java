package io.swarm4j.node.internal.rpc;

import static io.swarm4j.node.internal.rpc.Http2Limits.MAX_STREAMS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ClusterId;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.node.TestNodes;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.security.NodeCredentials;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.Trust;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the limits that a manager's port applies to a client without a certificate. */
class Http2LimitsTest {
  private static final int TOO_MANY = MAX_STREAMS + 5;
  private static final int LARGE_TABLE = 1 << 20;

  @TempDir static Path home;

  private static TestNodes nodes;
  private static int port;

  @BeforeAll
  static void startManager() {
    nodes = new TestNodes(home);
    port = HostPort.parse(nodes.manager().address()).port();
  }

  @AfterAll
  static void stopManager() {
    nodes.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void managerRefusesExcessStreamsWhetherOrNotTheClientAcknowledgesTheLimit(boolean acknowledges)
      throws Exception {
    try (RawHttp2Client client = new RawHttp2Client(port)) {
      if (acknowledges) {
        client.acknowledgeSettings();
      }

      assertThat(client.open(NodeProtocol.JOIN, TOO_MANY)).isEqualTo(MAX_STREAMS);
    }
  }

  @Test
  void rejectedCallsThatTheClientLeavesOpenCountAgainstTheLimitOfTheirConnection()
      throws Exception {
    try (RawHttp2Client client = new RawHttp2Client(port)) {
      assertThat(client.open(NodeProtocol.WRITE, TOO_MANY)).isEqualTo(MAX_STREAMS);

      try (RawHttp2Client other = new RawHttp2Client(port)) {
        assertThat(other.open(NodeProtocol.JOIN, 1)).isOne();
      }
    }
  }

  @Test
  void managerKeepsItsHeaderTableSmallWheneverTheClientOffersALargeOne() throws Exception {
    try (RawHttp2Client client = new RawHttp2Client(port)) {
      client.offerHeaderTable(LARGE_TABLE);
      assertThat(client.headerTableOfResponse()).isEqualTo(4096);

      client.offerHeaderTable(LARGE_TABLE);
      assertThat(client.headerTableOfResponse()).isEqualTo(4096);
    }
  }

  @Test
  void managerClosesAConnectionThatKeepsChangingTheHeaderTable() throws Exception {
    try (RawHttp2Client client = new RawHttp2Client(port)) {
      for (int i = 0; i < Http2Limits.MAX_TABLE_CHANGES; i++) {
        client.offerHeaderTable(1000 + i);
      }
      assertThat(client.open(NodeProtocol.JOIN, 1)).isOne();

      client.offerHeaderTable(2000);

      assertThat(client.awaitGoAway()).contains("header table at most 10 times");
    }
  }

  /**
   * If Netty took one of these names for a format, the missing argument would end the connection.
   */
  @ParameterizedTest
  @ValueSource(strings = {"Upper-%s", ":unknown-%s", "lower-%s", "with space %s"})
  void managerRejectsAHeaderNameThatLooksLikeAFormatAndKeepsTheConnection(String name)
      throws Exception {
    try (RawHttp2Client client = new RawHttp2Client(port)) {
      assertThat(client.resetsOnlyTheStreamFor(name, "value")).isTrue();
      assertThat(client.open(NodeProtocol.JOIN, 1)).isOne();
    }
  }

  /**
   * Fails when a new version of Ratis brings a fix. Then remove the corresponding limit from the
   * manager's port, and update the advisories in docs/security.md. The relay's port announces no
   * limit of streams, so it needs its own limit in any case.
   */
  @Test
  void grpcOfRatisStillNeedsTheseGuards() throws Exception {
    Time time = new RealTime();
    try (GrpcEventLoops loops = new GrpcEventLoops("plain", time)) {
      Server server =
          NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
              .sslContext(NodeTls.server(NodeTls.Source.of(credentials(time))))
              .bossEventLoopGroup(loops.group())
              .workerEventLoopGroup(loops.group())
              .channelType(loops.listening())
              .directExecutor()
              .maxConcurrentCallsPerConnection(MAX_STREAMS)
              .build()
              .start();
      try (RawHttp2Client client = new RawHttp2Client(server.getPort())) {
        client.offerHeaderTable(LARGE_TABLE);

        assertThat(client.headerTableOfResponse()).isEqualTo(LARGE_TABLE);
        assertThat(client.open(NodeProtocol.JOIN, TOO_MANY)).isEqualTo(TOO_MANY);
        assertThat(client.resetsOnlyTheStreamFor("Upper-%s", "value")).isFalse();
      } finally {
        server.shutdownNow().awaitTermination();
      }
    }
  }

  private static NodeCredentials credentials(Time time) {
    CertificateAuthority authority = CertificateAuthority.create(time);
    KeyPair pair = CertificateAuthority.newKey();
    NodeIdentity node = new NodeIdentity(new NodeId(1, 1), NodeRole.MANAGER, new ClusterId(1, 1));
    return new NodeCredentials(
        pair.getPrivate(),
        authority.issue(CertificateAuthority.request(pair), node, Duration.ofDays(1)),
        new Trust(List.of(authority.root())));
  }
}
