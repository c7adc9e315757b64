package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.internal.ReplicatedLink;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToManager.TaskReport;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Payload;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.TestNodes;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.NetworkDelta;
import io.swarm4j.node.internal.rpc.NodeProtocol.JoinRequest;
import io.swarm4j.security.JoinToken;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.time.Ids;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a worker's sessions with a manager over real connections. */
@Timeout(120)
@Tag("slow")
class RemoteManagersTest {
  private final Time time = new RealTime();
  private final BlockingQueue<NetworkDelta> deltas = new LinkedBlockingQueue<>();
  private TestNodes nodes;
  private SwarmNode manager;
  private GrpcEventLoops loops;
  private NodeCredentials own;
  private ToManager register;

  @BeforeEach
  void join(@TempDir Path root) {
    nodes = new TestNodes(root);
    manager = nodes.manager();
    loops = nodes.own(new GrpcEventLoops("test-net", time));
    JoinToken token = JoinToken.parse(manager.joinToken(NodeRole.WORKER));
    KeyPair key = CertificateAuthority.newKey();
    JoinRequest request =
        new JoinRequest(
            token.secret(),
            new Payload(CertificateAuthority.request(key)),
            "w1",
            null,
            Availability.ACTIVE);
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
    own = joined.credentials();
    NodeDescription elsewhere =
        NodeDescription.UNKNOWN
            .withHostname("w1")
            .withRelay(new NodeDescription.Relay("127.0.0.1:1", "another machine"));
    register =
        new ToManager.Register(
            joined.credentials().identity().node(),
            elsewhere,
            joined.address(),
            null,
            List.of(),
            null,
            null,
            null);
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  private RemoteManagers over(Supplier<SslContext> tls) {
    return new RemoteManagers(
        nodes.own(new ManagerClient(tls, loops, "x")),
        new KnownManagers(List.of(manager.address()), news -> {}),
        time.newChance(),
        news -> {
          if (news instanceof NetworkDelta delta) {
            deltas.add(delta);
          }
        });
  }

  private NetworkDelta firstOfSession(RemoteManagers remote) throws InterruptedException {
    try (Managers.Link link = remote.connect(said -> {}, () -> {})) {
      link.send(register);
      NetworkDelta delta = deltas.take();
      while (!delta.restart()) {
        delta = deltas.take();
      }
      return delta;
    }
  }

  /**
   * Also runs with the JDK's TLS, which earlier releases use. It resumes a session without
   * presenting the certificate again.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSecondSessionBuildsOnTheStateOfTheFirst(boolean jdk) throws Exception {
    TestNodes.awaitState(manager, manager.id(), NodeState.READY);
    SslContext tls =
        jdk
            ? GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .keyManager(own.key(), own.chain())
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .build()
            : NodeTls.client(() -> own, time).get();
    RemoteManagers remote = over(() -> tls);

    assertThat(firstOfSession(remote).cleared()).hasSize(StateChecksums.BUCKETS);
    assertThat(firstOfSession(remote).cleared())
        .as("at most that of its own node")
        .hasSizeLessThan(2);
  }

  @Test
  void aCallThatTheSessionHasOvertakenDoesNotEndItsNetworkState() throws InterruptedException {
    Supplier<SslContext> tls = NodeTls.client(() -> own, time);
    nodes.own(over(tls).connect(said -> {}, () -> {})).send(register);
    deltas.take();
    BlockingQueue<ToNode> answers = new LinkedBlockingQueue<>();
    try (Managers.Link late = over(tls).connect(answers::add, () -> {})) {
      late.send(
          new ToManager.Unfit(own.identity().node(), "no engine", List.of(), List.of(), false));
      assertThat(answers.take()).isEqualTo(new ToNode.Refused("no engine"));
    }
    assertThat(deltas).noneMatch(NetworkDelta::restart);
    deltas.clear();

    nodes.worker(manager, "w2");

    assertThat(deltas.take().puts()).isNotEmpty();
  }

  @Test
  void aNodeThatWaitsForASilentManagerTurnsToTheLeader() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      KnownManagers known =
          new KnownManagers(
              List.of("127.0.0.1:" + silent.getLocalPort(), manager.address()), news -> {});
      RemoteManagers remote =
          new RemoteManagers(
              nodes.own(new ManagerClient(NodeTls.client(() -> own, time), loops, "x")),
              known,
              time.newChance(),
              news -> {});
      CountDownLatch closed = new CountDownLatch(1);
      ReplicatedLink link = (ReplicatedLink) remote.connect(said -> {}, closed::countDown);
      link.send(register);

      link.seekOtherLeader();

      closed.await();
      assertThat(known.all().get(0)).isEqualTo(HostPort.parse(manager.address()));
    }
  }

  @Test
  void aNodeWithFencedTasksAndWithoutItsEngineGetsTheNetworkState() throws InterruptedException {
    TaskReport fenced =
        new TaskReport(
            new Ids(time.newChance()).task(), TaskStatus.of(TaskState.NEW, time.now(), ""));

    Supplier<SslContext> tls = NodeTls.client(() -> own, time);
    firstOfSession(over(tls));
    TestNodes.awaitState(manager, own.identity().node(), NodeState.DISCONNECTED);
    deltas.clear();

    try (Managers.Link link = over(tls).connect(said -> {}, () -> {})) {
      link.send(
          new ToManager.Unfit(
              own.identity().node(), "no engine", List.of(fenced), List.of(), false));

      assertThat(deltas.take().restart()).isTrue();
    }
  }
}
