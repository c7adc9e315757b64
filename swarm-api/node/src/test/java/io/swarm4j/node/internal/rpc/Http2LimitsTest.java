package io.swarm4j.node.internal.rpc;

import static io.swarm4j.node.internal.rpc.Http2Limits.MAX_STREAMS;
import static io.swarm4j.node.internal.rpc.SmallFrameLimit.MAX_FRAMES;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ClusterId;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.TestNodes;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.SwarmAuthority;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManager;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the limits that a manager's port applies to a client without a certificate. */
@Tag("slow")
class Http2LimitsTest {
  private static final int TOO_MANY = MAX_STREAMS + 5;
  private static final int LARGE_TABLE = 1 << 20;

  @TempDir static Path home;

  private static TestNodes nodes;
  private static SwarmNode manager;
  private static int port;

  @BeforeAll
  static void startManager() {
    nodes = new TestNodes(home);
    manager = nodes.manager();
    port = HostPort.parse(manager.address()).port();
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

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void managerClosesAConnectionThatSplitsARequestIntoTooManyFrames(int size) throws Exception {
    try (RawHttp2Client client = new RawHttp2Client(port)) {
      client.sendInPieces(NodeProtocol.JOIN, MAX_FRAMES, size);
      client.sendInPieces(NodeProtocol.JOIN, MAX_FRAMES, size);
      assertThat(client.open(NodeProtocol.JOIN, 1)).isOne();

      client.sendInPieces(NodeProtocol.JOIN, MAX_FRAMES + 1, size);

      assertThat(client.awaitGoAway()).contains("at most 256 small data frames");
    }
  }

  @Test
  void certificateOfAnotherSwarmDoesNotLiftTheLimitOfSmallFrames() throws Exception {
    try (RawHttp2Client client = new RawHttp2Client(port, keys(credentials(new RealTime())))) {
      client.sendInPieces(NodeProtocol.RENEW, MAX_FRAMES + 1, 1);

      assertThat(client.awaitGoAway()).contains("at most 256 small data frames");
    }
  }

  @Test
  void memberCanSendAnyNumberOfSmallFrames() throws Exception {
    CertificateAuthority authority =
        SwarmAuthority.signer(manager.swarm().view().cluster().authority(), new RealTime());
    NodeCredentials member = credentials(authority, manager.identity().orElseThrow());
    try (RawHttp2Client client = new RawHttp2Client(port, keys(member))) {
      client.sendInPieces(NodeProtocol.RENEW, 2 * MAX_FRAMES, 1);

      assertThat(client.open(NodeProtocol.JOIN, 1)).isOne();
    }
  }

  /** Starts a server of its own, whose small socket buffers fill quickly. */
  @Test
  void serverWithTheTlsOfTheJdkDisconnectsAClientThatDoesNotReadItsKeyUpdates() throws Exception {
    Time time = new RealTime();
    SslContext tls =
        GrpcSslContexts.configure(
                SslContextBuilder.forServer(keys(credentials(time))), SslProvider.JDK)
            .build();
    try (GrpcEventLoops loops = new GrpcEventLoops("jdk-tls", time)) {
      Server server =
          new Http2Limits()
              .serverBuilder(new InetSocketAddress("127.0.0.1", 0), tls)
              .bossEventLoopGroup(loops.group())
              .workerEventLoopGroup(loops.group())
              .channelType(loops.listening())
              .withChildOption(ChannelOption.SO_SNDBUF, RawHttp2Client.SOCKET_BUFFER)
              .withChildOption(ChannelOption.SO_RCVBUF, RawHttp2Client.SOCKET_BUFFER)
              .directExecutor()
              .build()
              .start();
      try (RawHttp2Client client = new RawHttp2Client(server.getPort())) {
        assertThat(client.requestKeyUpdates(10)).isEqualTo(10);
        assertThat(client.open(NodeProtocol.JOIN, 1)).isOne();

        assertThat(client.requestKeyUpdates(100_000)).isStrictlyBetween(1_000, 100_000);
      } finally {
        server.shutdownNow().awaitTermination();
      }
    }
  }

  /**
   * Fails when a new version of Ratis brings a fix. Then remove the corresponding limit from the
   * manager's port, and update the tables in .github/ADVISORIES.md. The relay's port announces no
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

  private static KeyManager keys(NodeCredentials credentials) {
    return NodeTls.raft(() -> credentials, new RealTime(), certificate -> () -> true).keys();
  }

  private static NodeCredentials credentials(Time time) {
    NodeIdentity node = new NodeIdentity(new NodeId(1, 1), NodeRole.MANAGER, new ClusterId(1, 1));
    return credentials(CertificateAuthority.create(time), node);
  }

  private static NodeCredentials credentials(CertificateAuthority authority, NodeIdentity node) {
    KeyPair pair = CertificateAuthority.newKey();
    return new NodeCredentials(
        pair.getPrivate(),
        authority.issue(CertificateAuthority.request(pair), node, Duration.ofDays(1)),
        new Trust(List.of(authority.root())));
  }
}
