package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.model.Authority;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.TestNodes;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.SwarmAuthority;
import io.swarm4j.node.internal.pki.WrongNodeException;
import io.swarm4j.node.internal.rpc.ManagerClient.Refusal;
import io.swarm4j.node.internal.rpc.NodeProtocol.AuditRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteRequest;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Failures;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends each kind of call between nodes to the wrong node. The caller and the receiver are tested
 * separately, because the other side may run a version that checks nothing.
 */
@Tag("slow")
@Timeout(120)
class WrongPeerTest {
  private static final NodeId ABSENT = new NodeId(7, 7);
  private static final Time TIME = new RealTime();

  @TempDir static Path root;
  private static TestNodes nodes;
  private static GrpcEventLoops loops;
  private static SwarmNode leader;
  private static SwarmNode follower;
  private static SwarmNode stranger;
  private static NodeCredentials caller;

  @BeforeAll
  static void start() {
    nodes = new TestNodes(root);
    loops = nodes.own(new GrpcEventLoops("test-net", TIME));
    leader = startNode("leader");
    leader.init();
    follower = startNode("follower");
    follower.join(leader.joinToken(NodeRole.MANAGER), leader.address());
    TestNodes.awaitState(follower, follower.id(), NodeState.READY);
    stranger = nodes.manager();
    Authority authority = leader.swarm().view().cluster().authority();
    KeyPair key = CertificateAuthority.newKey();
    caller =
        new NodeCredentials(
            key.getPrivate(),
            SwarmAuthority.signer(authority, TIME)
                .issue(
                    CertificateAuthority.request(key),
                    leader.identity().orElseThrow(),
                    Duration.ofDays(1)),
            SwarmAuthority.trust(authority));
  }

  /** Starts a node whose long election timeout keeps the leader in office on a busy machine. */
  private static SwarmNode startNode(String name) {
    return nodes.own(nodes.builder(name).electionTimeout(Duration.ofSeconds(10)).start());
  }

  @AfterAll
  static void close() {
    nodes.close();
  }

  /**
   * Returns the methods of Raft and of the node protocol. The check of a read's quorum uses {@code
   * requestVote}, clocks are compared in {@code Session}, and the search for peers uses {@code
   * Locate}. {@code RelayTest} covers the relay.
   */
  static List<String> methods() throws IllegalAccessException {
    List<MethodDescriptor<?, ?>> methods =
        new ArrayList<>(RaftServerProtocolServiceGrpc.getServiceDescriptor().getMethods());
    for (Field field : NodeProtocol.class.getDeclaredFields()) {
      if (field.getType() == MethodDescriptor.class) {
        methods.add((MethodDescriptor<?, ?>) field.get(null));
      }
    }
    // Members that meet prove a shared secret, because they may have no identity yet.
    methods.remove(NodeProtocol.MEET);
    return methods.stream().map(MethodDescriptor::getFullMethodName).toList();
  }

  private static boolean isRaft(String method) {
    return method.startsWith(RaftServerProtocolServiceGrpc.SERVICE_NAME);
  }

  private static HostPort addressFor(String method, SwarmNode node) {
    Node.ManagerStatus status = node.swarm().view().node(node.id()).manager();
    return HostPort.parse(isRaft(method) ? status.raft() : status.address());
  }

  /** Returns the TLS settings with which a node makes the call. */
  private static SslContext verifying(String method) throws SSLException {
    return isRaft(method)
        ? trusting(NodeTls.raft(() -> caller, TIME, certificate -> () -> true).trust())
        : NodeTls.client(() -> caller, TIME).get();
  }

  private static SslContext trusting(TrustManager trust) throws SSLException {
    return GrpcSslContexts.configure(SslContextBuilder.forClient(), TlsProvider.available())
        .keyManager(caller.key(), caller.chain())
        .trustManager(trust)
        .build();
  }

  /** Makes a call without a message, and returns the status with which it ends. */
  private static Status call(String method, SwarmNode at, NodeId named, SslContext tls) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(addressFor(method, at).resolve())
            .overrideAuthority(named.toString())
            .sslContext(tls)
            .eventLoopGroup(loops.group())
            .channelType(loops.connecting())
            .directExecutor()
            .build();
    try {
      CompletableFuture<Status> end = new CompletableFuture<>();
      ClientCall<byte[], byte[]> call =
          channel.newCall(
              RelayProtocol.CONNECT.toBuilder().setFullMethodName(method).build(),
              CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              end.complete(status);
            }
          },
          new Metadata());
      call.halfClose();
      call.request(1);
      return end.join();
    } finally {
      channel.shutdownNow();
    }
  }

  private static String message(Status status) {
    return GrpcErrors.toException(status, "there").getMessage();
  }

  @ParameterizedTest
  @MethodSource("methods")
  void callerEndsTheHandshakeWithAnotherNodeThanItNamed(String method) throws Exception {
    for (SwarmNode wrong : List.of(follower, stranger)) {
      assertThat(message(call(method, wrong, ABSENT, verifying(method))))
          .contains("node " + wrong.id(), "answers at the address of node " + ABSENT);
    }
  }

  @ParameterizedTest
  @MethodSource("methods")
  void receiverRejectsACallThatIsMeantForAnotherNode(String method) throws Exception {
    SslContext credulous = trusting(InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0]);

    assertThat(message(call(method, follower, ABSENT, credulous)))
        .contains("meant for node " + ABSENT + ", but node " + follower.id());
  }

  @ParameterizedTest
  @MethodSource("methods")
  void callReachesTheNodeThatItNames(String method) throws Exception {
    assertThat(call(method, follower, follower.id(), verifying(method)).getCode())
        .isNotEqualTo(Status.Code.UNAVAILABLE);
  }

  private static ManagerClient client() {
    return nodes.own(new ManagerClient(NodeTls.client(() -> caller, TIME), loops, "x"));
  }

  @Test
  void forwardedWriteIsCommittedByNoOtherManagerThanTheLeader() {
    long base = follower.swarm().view().revision();
    WriteRequest write =
        new WriteRequest(
            base,
            new LogEntry(0, base + 1, Instant.EPOCH, List.of(), List.of()),
            List.of(),
            1,
            null,
            null,
            null,
            null);

    assertThat(refusalOf(write, follower).leader()).isEqualTo(leader.address());
    assertThat(refusalOf(write, stranger).toException()).hasMessageContaining("is not trusted");
  }

  private static Refusal refusalOf(WriteRequest write, SwarmNode at) {
    return (Refusal)
        client()
            .call(HostPort.parse(at.address()), NodeProtocol.WRITE, write, TestNodes.LIMIT)
            .handle((outcome, failure) -> Failures.cause(failure))
            .toCompletableFuture()
            .join();
  }

  @Test
  void sessionWithItsClockReadingIsAcceptedByNoOtherManagerThanTheLeader() {
    for (SwarmNode wrong : List.of(follower, stranger)) {
      List<Object> received = new CopyOnWriteArrayList<>();
      CompletableFuture<Void> closed = new CompletableFuture<>();
      KnownManagers known = new KnownManagers(List.of(wrong.address()), changed -> {});

      new RemoteManagers(client(), known, TIME.newChance(), received::add)
          .connect(received::add, () -> closed.complete(null))
          .send(
              new ToManager.Register(
                  leader.id(),
                  NodeDescription.UNKNOWN,
                  "127.0.0.1",
                  null,
                  List.of(),
                  null,
                  null,
                  null));

      assertThat(closed).succeedsWithin(TestNodes.LIMIT);
      assertThat(received).isEmpty();
    }
  }

  @Test
  void namedCallIsNotSentOverTheConnectionOfAnUnnamedCall() {
    ManagerClient client = client();
    HostPort address = HostPort.parse(follower.address());
    AuditRequest request = new AuditRequest();

    assertThat(client.call(address, NodeProtocol.AUDIT, request, TestNodes.LIMIT))
        .succeedsWithin(TestNodes.LIMIT);
    assertThat(client.call(ABSENT, address, NodeProtocol.AUDIT, request, TestNodes.LIMIT))
        .failsWithin(TestNodes.LIMIT)
        .withThrowableThat()
        .withRootCauseInstanceOf(WrongNodeException.class);
  }
}
